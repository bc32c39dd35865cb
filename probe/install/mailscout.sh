#!/bin/sh
# The command `mailscout` of the probe's archive.

# The installer's link must not hide a Debian package that was installed later.
if [ "$0" = /usr/local/bin/mailscout ] && [ -x /usr/bin/mailscout ]; then exec /usr/bin/mailscout "$@"; fi

release=$(dirname "$(dirname "$(readlink -f "$0")")")
node=$release/bin/node
[ -e "$node" ] || node=node
if [ "$*" = probe ]; then
  exec env NODE_USE_SYSTEM_CA="${NODE_USE_SYSTEM_CA-1}" @ALLOCATOR@ "$node" @FLAGS@ "$release/lib/main.js"
fi
[ "${1-}" != uninstall ] || { shift; exec "$release/bin/uninstall" "$@"; }
exec "$node" "$release/lib/cli.js" "$@"
