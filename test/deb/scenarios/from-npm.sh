. "${0%/*}/common.sh"

# As the manual of 0.3 installs it.
cp -a old/. /usr/local/
useradd --system --home-dir /nonexistent --shell /usr/sbin/nologin mailscout
cp /usr/local/lib/node_modules/mailscout/deploy/systemd/mailscout.service /etc/systemd/system/
configure
systemctl enable --now mailscout
monitor_and_break

# "Move from npm" in docs/guides/upgrading.md. This system has no npm to uninstall with.
systemctl disable --now mailscout
mailscout backup /root/mailscout.backup
rm -r /usr/local/bin/mailscout /usr/local/lib/node_modules/mailscout
rm /etc/systemd/system/mailscout.service
apt install -y ./mailscout_*.deb
hash -r
systemctl stop mailscout
mailscout restore /root/mailscout.backup >/tmp/said
systemctl start mailscout

cat /tmp/said
[ "$(grep -c '^{' /tmp/said)" = 0 ]
[ -d /var/lib/mailscout/coordinator/postgres/data.18 ]
systemctl is-enabled mailscout
has_history
postfix start
await alerted UP
alerted DOWN
echo passed
