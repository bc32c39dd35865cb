# In a box with systemd: docs/operation/services.md with the units of the package. Coordinator, proxy and reference
# stand on this machine, and each probe in a network namespace of its own.
#
#   new-operator.sh FOLDER
set -eu
cd "$1"
exec 3>story >log 2>&1
mkdir -p /dev/shm /dev/pts && chmod 1777 /dev/shm
# PrivateDevices wants these.
[ -e /dev/ptmx ] || mknod -m 666 /dev/ptmx c 5 2
[ -e /dev/tty ] || mknod -m 666 /dev/tty c 5 0
cp -a prefix/. /usr/local/
cp /usr/local/lib/node_modules/mailscout/deploy/systemd/*.service /etc/systemd/system/
cp /etc/systemd/system/mailscout-probe.service /etc/systemd/system/mailscout-probe@.service
useradd --system --home-dir /nonexistent --shell /usr/sbin/nologin mailscout
mkdir -p /etc/mailscout /etc/systemd/system/mailscout-.service.d /etc/systemd/system/mailscout-probe@.service.d
printf '%s\n' '[Unit]' DefaultDependencies=no '[Service]' "StandardOutput=append:$1/services" \
  >/etc/systemd/system/mailscout-.service.d/box.conf
printf '%s\n' '[Service]' NetworkNamespacePath=/run/netns/%i EnvironmentFile=/etc/mailscout/%i.env \
  >/etc/systemd/system/mailscout-probe@.service.d/region.conf
systemctl daemon-reload
start() { systemctl start --job-mode=ignore-dependencies "mailscout-$1"; }
await() {
  for _ in $(seq 200); do "$@" && return || sleep 0.3; done
  cat services && systemctl status 'mailscout-*'
  exit 1
}

ip link add lan type bridge && ip address add 10.9.0.1/24 dev lan && ip link set lan up
rm -f /etc/resolv.conf && echo 'nameserver 10.9.0.1' >/etc/resolv.conf
sed -i 's/^hosts:.*/hosts: files dns/' /etc/nsswitch.conf
# Of `us` the reverse name and the SPF record are missing.
dnsmasq --user=root --no-resolv --no-hosts --local=/#/ --host-record=mailscout.local,reference.example,10.9.0.1 \
  --host-record=eu.probe.example,10.9.0.2 '--txt-record=eu.probe.example,v=spf1 a -all' \
  --address=/us.probe.example/10.9.0.3 --mx-host=us.probe.example,us.probe.example --conf-file=/dev/null

bin=$(ls -d /usr/lib/postgresql/*/bin | head -n 1)
as_postgres() { (cd /tmp && PATH=$bin:$PATH setpriv --reuid=postgres --regid=postgres --clear-groups sh -ec "$1"); }
as_postgres "initdb -N -E UTF8 db; pg_ctl -D db -l db.log -o '-k /tmp' -w start
  createuser -h /tmp --createrole mailscout; createdb -h /tmp --owner mailscout mailscout"
key=$(openssl rand -hex 32)
printf '%s\n' HOST=127.0.0.1 DATABASE_URL=postgres://mailscout@127.0.0.1/mailscout "MAILSCOUT_OPERATOR_KEY=$key" \
  PUBLIC_URL=https://mailscout.local MAILSCOUT_REFERENCES=scout@reference.example >/etc/mailscout/coordinator.env
start coordinator
HOME=/root caddy reverse-proxy --from mailscout.local --to 127.0.0.1:8080 >proxy 2>&1 &
export NODE_EXTRA_CA_CERTS=/etc/mailscout/root.crt
await install -m 644 /root/.local/share/caddy/pki/authorities/local/root.crt $NODE_EXTRA_CA_CERTS
api() {
  path=$1
  shift
  curl -fsS --cacert $NODE_EXTRA_CA_CERTS -H "authorization: Bearer $key" "https://mailscout.local/v1/$path" "$@"
}
shows() { [ "$(api "$1" | jq -r "$2")" = "$3" ]; }
await api me
api me | jq '{root_keys: [.root_key], return_domains: ["probe.example"], submit: "mx"}' >/etc/mailscout/responder.json
start reference

printf '%s\n' MAILSCOUT_COORDINATORS=wss://mailscout.local/probe MAILSCOUT_INBOX=smtp://0.0.0.0:25 MAILSCOUT_NTP=off \
  MAILSCOUT_ALLOW_TARGETS=10.9.0.0/24 NODE_EXTRA_CA_CERTS=$NODE_EXTRA_CA_CERTS >/etc/mailscout/probe.env
at() { region=$1 && shift && nsenter "--net=/run/netns/$region" "$@"; }
add_probe() {
  ip netns add "$1" && ip link add "$1" master lan up type veth peer eth0 netns "$1"
  at "$1" sh -c "ip address add $2/24 dev eth0 && ip link set eth0 up && ip link set lo up"
  token=$(api probes --json "{\"name\": \"$1-1\", \"region\": \"$1\"}" | jq -r .enrolment_token)
  printf '%s\n' "MAILSCOUT_ENROLMENT_TOKEN=$token" "MAILSCOUT_RETURN_ADDRESS=rt@$1.probe.example" \
    "DATA_DIR=/var/lib/mailscout/probe/$1" >"/etc/mailscout/$1.env"
  start "probe@$1"
}
add_probe eu 10.9.0.2
add_probe us 10.9.0.3
await shows probes '[.data[] | select(.state == "connected")] | length' 2
echo 'probes connected: 2' >&3

probe_doctor() (set -a && . /etc/mailscout/probe.env && . "/etc/mailscout/$1.env" && at "$1" mailscout doctor probe ${2-})
coordinator_doctor() (set -a && . /etc/mailscout/coordinator.env && mailscout doctor)
found() { tee -a findings | grep -E "^($1)" | sed 's/: .*//; s/  */ /' | sed -n "1,${2-99}p" >&3; }
await probe_doctor eu
probe_doctor eu rt@us.probe.example | found 'ok|FAULT'
coordinator_doctor | found 'ok|FAULT' 6

customer=$(api customers --json '{"name": "Acme", "service_level": "standard"}' | jq .id)
api monitors --json "{\"customer_id\": $customer, \"name\": \"Mail\", \"kind\": \"roundtrip\",
  \"target\": {\"address\": \"acme@reference.example\"}}"
await shows monitors '.data[0].decision' up
echo 'monitor: up' >&3

systemctl stop mailscout-probe@us
at us nft 'add table ip wall; add chain ip wall out { type filter hook output priority 0; }'
at us nft 'add rule ip wall out tcp dport 25 drop'
probe_doctor us | found FAULT
as_postgres 'pg_ctl -D db -w stop'
coordinator_doctor | found FAULT 1
