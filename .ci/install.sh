# Puts the test programs that Debian 12 lacks on the PATH. test/tools/run/main.ts installs Debian's packages.

# Usage: from_conda_forge FOLDER PACKAGE PROGRAM
from_conda_forge() {
  if [ ! -x "$1/bin/$3" ] && command -v micromamba >/dev/null; then
    timeout 300 micromamba create -y -q -p "$1" -c conda-forge "$2" >/dev/null ||
      echo "ci: could not install $2 from conda-forge" >&2
  fi
  # Last, because the folder holds other programs too.
  export PATH="$PATH:$1/bin"
}

# Without it, the tests use the copy from npm.
from_conda_forge /opt/mailscout-postgresql postgresql=18 postgres
from_conda_forge /opt/mailscout-ntfy ntfy ntfy
