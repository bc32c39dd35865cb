. "${0%/*}/common.sh"

apt install -y ./mailscout_*.deb | tee /tmp/said
grep 'sudo mailscout sign-in' /tmp/said
mailscout sign-in | grep http
await curl -fsS -o /dev/null http://127.0.0.1:8080/
grep -x 15 /var/lib/mailscout/coordinator/postgres/data/PG_VERSION
configure
systemctl restart mailscout
monitor_and_break

# These load most of the shipped libraries, also in worker processes.
api readiness | jq -e .items
MAILSCOUT_URL=http://127.0.0.1:8080 MAILSCOUT_KEY=$key mailscout export | grep Postfix
MAILSCOUT_BACKUP_PASSPHRASE='of this test run' mailscout backup /tmp/backup
mailscout check acme.test | grep 'SPF record'

before=$(systemctl show -P MainPID mailscout)
apt install -y --reinstall ./mailscout_*.deb
[ "$(systemctl show -P MainPID mailscout)" != "$before" ]
has_history

apt remove -y mailscout
[ "$(systemctl is-active mailscout)" = inactive ]
apt install -y ./mailscout_*.deb
has_history

apt purge -y mailscout | tee /tmp/said
grep 'Deleting /var/lib/mailscout/coordinator' /tmp/said
[ ! -e /var/lib/mailscout ]
[ ! -e /etc/mailscout ]

# A probe's host gets no dashboard.
mkdir /etc/mailscout && touch /etc/mailscout/probe.env
apt install -y ./mailscout_*.deb
[ "$(systemctl is-active mailscout)" = inactive ]
echo passed
