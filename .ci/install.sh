# Installs what the test suites need, if this is root on Debian. Sourced by .ci/run and .ci/all.
# Without a browser the dashboard's tests would skip, and a broken dashboard would land.
if ! command -v chromium >/dev/null && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
  echo "ci: installing chromium for the dashboard's tests"
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install -y -qq --no-install-recommends chromium fonts-dejavu-core >/dev/null
fi
if ! command -v chromium >/dev/null; then
  echo "ci: chromium is not installed, and the dashboard's tests need it" >&2
  exit 1
fi

if ! command -v shellcheck >/dev/null && [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
  apt-get update -qq
  apt-get -o DPkg::Lock::Timeout=600 install -y -qq --no-install-recommends shellcheck >/dev/null
fi

# The tests' database: conda-forge's build where it can be had, else the copy from npm.
postgresql=/opt/mailscout-postgresql
if command -v micromamba >/dev/null && [ "$(id -u)" = 0 ]; then
  [ -x "$postgresql/bin/postgres" ] || timeout 120 micromamba create -y -q -p "$postgresql" -c conda-forge postgresql=18 \
    >/dev/null 2>&1 || echo "ci: conda-forge has no PostgreSQL 18 to give: the copy from npm is tested"
  # Last, because the folder holds other programs too.
  export PATH="$PATH:$postgresql/bin"
fi

# A real ntfy server for the journey through the dashboard, which says so if it must skip that step.
ntfy=/opt/mailscout-ntfy
if command -v micromamba >/dev/null && [ "$(id -u)" = 0 ]; then
  [ -x "$ntfy/bin/ntfy" ] || timeout 120 micromamba create -y -q -p "$ntfy" -c conda-forge ntfy \
    >/dev/null 2>&1 || echo "ci: could not install ntfy from conda-forge"
  export PATH="$PATH:$ntfy/bin"
fi

# The tests of mailboxes and poolers want the lab's Dovecot and PgBouncer; without them they skip.
node scripts/ensure.mjs
has_lab() { [ "$(id -u)" = 0 ] && [ -f /etc/debian_version ]; }
if has_lab; then node_modules/.bin/node -e 'require("./test/system/lab/install.ts").install()'; fi
