#!/bin/sh
# Installs or upgrades a Mailscout probe. Copy the command from the dashboard: it checks this script, which
# checks everything else before it runs.
set -eu

version=@VERSION@
archive_sha256=@ARCHIVE_SHA256@
node_version=@NODE_VERSION@
node_x64_sha256=@NODE_X64_SHA256@
node_arm64_sha256=@NODE_ARM64_SHA256@

usage='Usage: MAILSCOUT_ENROLMENT_TOKEN=TOKEN sh install.sh URL install PROBE_ID [OPTION...]
       sh install.sh URL upgrade [OPTION...]

  NAME=VALUE               a setting of the probe, such as MAILSCOUT_ALLOW_TARGETS=10.0.0.0/8
  --container              use Docker instead of systemd
  --base-image IMAGE       build the container on this instead of node:26-bookworm-slim
  --node-package URL|FILE  take Node.js from this copy of its .tar.gz release or npm package
  --node PATH              use this installed Node.js 26 or later'

#INCLUDE common.sh
#INCLUDE host.sh
#INCLUDE ../../common/http/answer.sh
#INCLUDE download.sh
#INCLUDE container.sh

newline='
'
proxy_variables='https_proxy HTTPS_PROXY http_proxy HTTP_PROXY no_proxy NO_PROXY'

# Sets `settings` to one NAME=VALUE a line. `probe_id` is empty for an upgrade.
read_arguments() {
  url=${1-} probe_id='' settings='' form=service base_image=node:26-bookworm-slim node_package='' own_node=''
  case ${2-} in
    install)
      [ -n "${3-}" ] && [ -n "${MAILSCOUT_ENROLMENT_TOKEN-}" ] || fail 'The command is incomplete. Copy all of it.'
      probe_id=$3
      [ ${#probe_id} = 36 ] || fail "The probe's id is damaged. Copy all of the command, and put a space before each option."
      shift 3
      for name in $proxy_variables; do
        if value=$(printenv "$name"); then settings=$settings$name=$value$newline; fi
      done
      ;;
    upgrade) shift 2 ;;
    *) fail "$usage" ;;
  esac
  while [ $# -gt 0 ]; do
    case $1 in
      --container) form=container ;;
      --base-image) base_image=${2:?--base-image needs a value} && shift ;;
      --node-package) node_package=${2:?--node-package needs a value} && shift ;;
      --node) own_node=${2:?--node needs a value} && shift ;;
      --base-image=*) base_image=${1#*=} ;;
      --node-package=*) node_package=${1#*=} ;;
      --node=*) own_node=${1#*=} ;;
      *"$newline"*) fail 'A setting must be on one line.' ;;
      DATA_DIR=* | MAILSCOUT_ENROLMENT_TOKEN=*) fail "${1%%=*} cannot be set this way." ;;
      [A-Za-z]*=*) settings=$settings$1$newline ;;
      *) fail "There is no option ${1%%=*}.$newline$usage" ;;
    esac
    shift
  done
}

quoted() { printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\''/g")"; }

# Everything goes through a pipe, because sudo logs its arguments and drops the proxy variables.
run_as_root() {
  has sudo || fail 'Run this command as root: this host has no sudo.'
  {
    for name in MAILSCOUT_ENROLMENT_TOKEN $proxy_variables; do
      if value=$(printenv "$name"); then printf 'export %s=%s\n' "$name" "$(quoted "$value")"; fi
    done
    printf 'set --'
    for word in "$@"; do printf ' %s' "$(quoted "$word")"; done
    # The pasted command has this script in a variable.
    printf '\n%s\n' "${installer:-$(cat "$0")}"
  } | sudo sh -s
}

# make_stage FOLDER: `stage` is a new folder in it, which is deleted at the end.
make_stage() {
  require_space "$1"
  stage=$(mktemp -d "$1/.mailscout-probe.XXXXXX") || fail "$1 cannot be written."
  trap 'rm -rf "$stage"' EXIT
  trap 'exit 1' HUP INT PIPE TERM
  release=$stage/release
}

# Node needs this library, which small systems lack. If it cannot be installed, require_working_node says so.
provide_libatomic() {
  ldd "$1" 2>/dev/null | grep -q 'libatomic.*not found' || return 0
  echo 'Installing libatomic, which Node.js needs.'
  if has apt-get; then
    apt-get update -qq || true
    # On a new host, automatic updates may hold the lock.
    DEBIAN_FRONTEND=noninteractive apt-get install -qq -o DPkg::Lock::Timeout=300 libatomic1 >/dev/null || true
  elif has dnf; then
    dnf install -qy libatomic || true
  fi
}

set_up_service() {
  take_lock
  [ -z "$probe_id" ] || ! exists container $container ||
    fail "This host already has a probe in the container $container. Remove it, or add --container to the command."
  # What a killed run has left.
  rm -rf /opt/.mailscout-probe.*
  # Not /tmp, which may be small or forbid programs.
  mkdir -p /opt
  make_stage /opt
  chmod 755 "$stage"
  get_archive
  if [ -n "$own_node" ]; then ln -s "$own_node" "$release/bin/node"; else get_node; fi
  provide_libatomic "$release/bin/node"
  require_working_node "$release/bin/node"
  # A token works once, so a closed terminal must not end this between enrolling and saving the identity.
  printf %s "$settings" | setsid --wait "$release/bin/mailscout" install "$link" "$probe_id"
}

main() {
  umask 022
  read_arguments "$@"
  link=ws${url#http}/probe
  require_tools
  if [ $form = service ]; then require_service_host; else require_container_host; fi
  if [ $form = container ] && { is_root || docker info >/dev/null 2>&1; }; then
    set_up_container
  elif is_root; then
    set_up_service
  else
    run_as_root "$@"
  fi
}

main "$@" </dev/null
