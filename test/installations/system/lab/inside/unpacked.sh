#!/bin/sh -e
# Runs a command that sees the machine with unpacked packages laid over it, and the /etc, /run and /var of a
# site of its own:
#
#   unpacked.sh SITE PACKAGES command …
#
# `ip netns exec` has given it mounts of its own, which end with it.
site=$1
packages=$2
shift 2
mount -t overlay -o "lowerdir=$packages/usr:/usr" packages /usr
mount -t overlay -o "lowerdir=$site/etc:$packages/etc:/etc" site /etc
for folder in run var/lib var/spool; do
  mount --bind "$site/$folder" "/$folder"
done
exec "$@"
