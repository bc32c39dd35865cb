#!/bin/sh -e
# Boots a Debian system with systemd as process 1 and no network but its own loopback.
#
#   boot.sh BASE FOLDER NSPAWN_OPTION …
#
# With NETWORK_NAMESPACE, it is instead the host that a lab has made under that name.
# BASE is its root file system, whose changes are kept in FOLDER. It ends with status 133 after a reboot.
if [ "${IN_OWN_NAMESPACES-}" != yes ]; then
  set -- env IN_OWN_NAMESPACES=yes unshare --mount --propagation private sh -e "$0" "$@"
  [ -z "${NETWORK_NAMESPACE-}" ] || set -- nsenter --net="/run/netns/$NETWORK_NAMESPACE" "$@"
  exec "$@"
fi
base=$1
folder=$2
shift 2
[ -n "${NETWORK_NAMESPACE-}" ] || set -- --private-network "$@"

# Nothing is registered with a systemd of this machine.
mount -t tmpfs tmpfs /run
# Debian 13 needs cgroup v2, so a machine that has both versions shows only that.
[ ! -d /sys/fs/cgroup/unified ] || mount --bind /sys/fs/cgroup/unified /sys/fs/cgroup

mkdir -p "$folder/upper" "$folder/work" "$folder/root"
mount -t overlay -o "lowerdir=$base,upperdir=$folder/upper,workdir=$folder/work" overlay "$folder/root"
exec systemd-nspawn --directory="$folder/root" --boot --register=no --keep-unit --quiet \
  --resolv-conf=off --timezone=off --link-journal=no --console=read-only "$@"
