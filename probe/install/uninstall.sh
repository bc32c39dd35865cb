#!/bin/sh
# Removes the probe service. With --keep-data, its identity, queued results and settings stay.
set -eu
#INCLUDE common.sh

case $* in '' | --keep-data) ;; *) fail 'The only option is --keep-data.' ;; esac
[ -d /run/systemd/system ] || fail 'This removes a service, but systemd is not running here.'
is_root || exec sudo "$0" "$@"
take_lock
cd /

for unit in mailscout-probe-switch.service mailscout-probe.service; do
  [ -e /etc/systemd/system/$unit ] || continue
  systemctl --quiet disable --now $unit
  rm /etc/systemd/system/$unit
done
if [ $# = 0 ]; then
  rm -rf /var/lib/mailscout/probe /etc/mailscout/probe.env /etc/systemd/system/mailscout-probe.service.d
  rmdir /var/lib/mailscout /etc/mailscout 2>/dev/null || true
fi
systemctl daemon-reload
[ "$(readlink /usr/local/bin/mailscout)" != $prefix/current/bin/mailscout ] || rm /usr/local/bin/mailscout
rm -rf $prefix
echo 'The probe is removed. Retire it in the dashboard, or it will be reported as offline.'
[ $# = 0 ] || echo 'Its data and settings are kept, and the upgrade command brings it back.'
