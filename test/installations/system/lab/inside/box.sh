#!/bin/sh -e
# Runs a script as root in a copy of this machine: files, users, network and processes of its own, which end
# with it. Only the shared folder is the same.
#
#   box.sh FOLDER SCRIPT ARGUMENT …
#
# With BOX_SYSTEMD=yes, systemd is process 1 there and runs the script, which writes its words into a file.
# With BOX_NETWORK=shared, it stays in the caller's network namespace.
# BOX_ROOT names another root file system to copy.
network=--net
if [ "${BOX_NETWORK-}" = shared ]; then network=; fi
exec unshare --mount $network --pid --fork --uts --ipc --cgroup --kill-child sh -e -c '
  folder=$1
  shift
  mount --make-rprivate /
  mkdir -p "$folder/box"
  mount -t tmpfs tmpfs "$folder/box"
  mkdir "$folder/box/upper" "$folder/box/work" "$folder/box/root"
  mount -t overlay -o "lowerdir=${BOX_ROOT:-/},upperdir=$folder/box/upper,workdir=$folder/box/work" box "$folder/box/root"
  cd "$folder/box/root"
  mount -t proc proc proc
  for own in dev run tmp; do mount -t tmpfs tmpfs "$own"; done
  # No /dev/log: nothing is written into the log of the machine.
  for device in "null 3" "zero 5" "full 7" "random 8" "urandom 9"; do
    mknod -m 666 "dev/${device% *}" c 1 "${device#* }"
  done
  ln -s /proc/self/fd dev/fd
  chmod 1777 tmp
  # Otherwise installing a package would index all manual pages and package lists again, for many seconds.
  rm -f var/lib/man-db/auto-update etc/apt/apt.conf.d/docker-clean
  mkdir -p ".$folder"
  mount --bind "$folder" ".$folder"
  ip link set lo up
  hostname mail.acme.test
  if [ "${BOX_SYSTEMD-}" = yes ]; then
    mount -t sysfs sysfs sys
    mount -t tmpfs tmpfs sys/fs/cgroup
    mkdir sys/fs/cgroup/systemd sys/fs/cgroup/unified
    mount -t cgroup -o none,name=systemd cgroup sys/fs/cgroup/systemd
    mount -t cgroup2 cgroup sys/fs/cgroup/unified
    # Boxes that run at the same time have units of the same names, so each needs trees of its own.
    for hierarchy in sys/fs/cgroup/systemd sys/fs/cgroup/unified; do
      tree=$hierarchy/${folder##*/}
      mkdir -p "$tree"
      echo 0 >"$tree/cgroup.procs"
      mount --bind "$tree" "$hierarchy"
    done
    # The controllers would be shared with them and the machine, so systemd must not find any.
    mount --bind dev/null proc/cgroups
    printf "%s\n" "[Unit]" DefaultDependencies=no SuccessAction=exit-force FailureAction=exit-force \
      "[Service]" Type=oneshot "ExecStart=/bin/sh $*" >etc/systemd/system/story.service
    exec unshare --cgroup chroot . env -i container=lxc /lib/systemd/systemd --unit=story.service \
      --log-target=null
  fi
  exec chroot . env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root \
    DEBIAN_FRONTEND=noninteractive sh "$@"
' sh "$@"
