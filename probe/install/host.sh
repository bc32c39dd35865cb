# What the host must have. These checks change nothing.

require_tools() {
  [ "$(uname -s)" = Linux ] || fail 'The probe needs Linux.'
  for tool in awk tar gzip sha256sum; do has $tool || fail "Install $tool first."; done
  has curl || has wget || fail 'Install curl or wget first.'
}

choose_architecture() {
  case $(uname -m) in
    x86_64) architecture=x64 node_sha256=$node_x64_sha256 ;;
    aarch64 | arm64) architecture=arm64 node_sha256=$node_arm64_sha256 ;;
    *) fail "The probe comes with Node.js for x86-64 and arm64, but this host is $(uname -m)." \
      'Install Node.js 26, and add --node PATH to the command.' ;;
  esac
  # Raspberry Pi OS can have 32-bit libraries on a 64-bit kernel.
  [ "$(getconf LONG_BIT 2>/dev/null)" != 32 ] ||
    fail 'The probe comes with a 64-bit Node.js, but this host has a 32-bit system.' \
      'Install Node.js 26, and add --node PATH to the command.'
}

require_glibc() {
  instead='Add --container to the command, or install Node.js 26 and add --node PATH.'
  glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null) ||
    fail "The probe needs glibc, but this host has another C library, such as musl. $instead"
  minor=${glibc#*.}
  [ "${minor%%.*}" -ge 28 ] || fail "The probe needs glibc 2.28 or later, but this host has $glibc. $instead"
}

require_own_node() {
  # A Node from nvm is often a link into a home folder.
  for path in "$own_node" "$(readlink -f "$own_node")"; do
    case $path in
      /home/* | /root/* | /tmp/* | /var/tmp/* | [!/]*)
        fail "The service cannot see $path. --node needs a full path outside /home, /root, /tmp and /var/tmp."
        ;;
    esac
  done
  [ -f "$own_node" ] || fail "There is no program $own_node. Name another Node.js with --node or --node-package."
}

require_service_host() {
  # Only --node makes a link, and an upgrade keeps that choice.
  [ -n "$own_node$node_package" ] || own_node=$(readlink $prefix/current/bin/node) || true
  if [ -n "$own_node" ]; then require_own_node; else choose_architecture && require_glibc; fi
  [ -d /run/systemd/system ] ||
    fail 'systemd is not running on this host. With Docker, add --container to the command.'
  for tool in flock setsid useradd; do has $tool || fail "Install $tool first."; done
}

require_container_host() {
  has docker || fail 'Docker is not installed. Install it, or remove --container from the command.'
  # It has no daemon that would start the container after a reboot.
  case $(docker --version 2>/dev/null) in
    podman*) fail 'The command docker is Podman here, which is not supported. Remove --container from the command.' ;;
  esac
  [ ! -e $prefix/current ] ||
    fail "This host already has a probe service. Remove --container from the command, or run $prefix/current/bin/uninstall."
  [ -z "$own_node" ] || fail 'A container cannot use --node.'
  choose_architecture
}

# Node takes 180 MB while it is being unpacked.
require_space() {
  free_mb=$(df -Pk "$1" | awk 'NR == 2 { print int($4 / 1024) }')
  [ "$free_mb" -ge 250 ] || fail "The disk is too full: $1 has $free_mb MB free, and the installer needs 250 MB."
}

require_working_node() {
  found=$("$1" --version 2>&1) ||
    fail "Node.js does not run here. It needs libstdc++ and libatomic, and /opt must not be mounted noexec.$newline$found"
  major=${found%%.*}
  [ "${major#v}" -ge 26 ] || fail "The probe needs Node.js 26 or later, not $found."
}
