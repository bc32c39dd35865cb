# Sourced by each scenario, which ends at the first command that fails. Postfix is the monitored server.
cd "${0%/*}"
exec >"$0.log" 2>&1
set -eux
export DEBIAN_FRONTEND=noninteractive HOME=/root

# Nothing has booted here, so make what the units expect, and keep them from starting the boot.
mkdir -p /dev/shm /dev/pts /etc/systemd/system/service.d && chmod 1777 /dev/shm
[ -e /dev/ptmx ] || mknod -m 666 /dev/ptmx c 5 2
[ -e /dev/tty ] || mknod -m 666 /dev/tty c 5 0
printf '%s\n' '[Unit]' DefaultDependencies=no '[Service]' StandardOutput=append:/var/log/services \
  >/etc/systemd/system/service.d/box.conf
echo '127.0.0.1 mail.acme.test acme.test localhost' >/etc/hosts
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
echo "deb [trusted=yes] file:$PWD/archive ./" >/etc/apt/sources.list
apt-get update

echo 'postfix postfix/main_mailer_type select No configuration' | debconf-set-selections
apt-get install -y postfix
cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
postconf -e mydestination=acme.test,mail.acme.test inet_protocols=ipv4 alias_maps=hash:/etc/aliases \
  maillog_file=/var/log/postfix
touch /etc/aliases && newaliases
postfix start

await() {
  for _ in $(seq 120); do "$@" && return || sleep 1; done
  tail /var/log/services /var/log/postfix
  exit 1
}

key=the-key-of-the-operator-of-this-test-run
api() {
  path=$1
  shift
  curl -sS --fail-with-body -H "authorization: Bearer $key" "http://127.0.0.1:8080/v1/$path" "$@"
}
shows() { [ "$(api "$1" | jq -r "$2")" = "$3" ]; }
# Without a gateway, an SMS is printed.
alerted() { [ "$(grep -c "\b$1 .*Postfix" /var/log/services)" = 1 ]; }

configure() {
  mkdir -p /etc/mailscout
  printf '%s\n' "MAILSCOUT_OPERATOR_KEY=$key" MAILSCOUT_ALLOW_TARGETS=127.0.0.1 MAILSCOUT_NTP=off \
    >/etc/mailscout/serve.env
}

monitor_and_break() {
  await shows probes '.data[0].state' connected
  of="\"customer_id\": $(api customers | jq '.data[0].id')"
  contact=$(api contacts --json "{$of, \"name\": \"On call\",
    \"methods\": [{\"kind\": \"sms\", \"address\": \"+61491570156\"}]}" | jq .id)
  policy=$(api escalation-policies --json "{$of, \"name\": \"On call\", \"repeat\": 0,
    \"steps\": [{\"after_s\": 0, \"contact_ids\": [$contact]}]}" | jq .id)
  monitor=$(api monitors --json "{$of, \"name\": \"Postfix\", \"kind\": \"smtp\",
    \"escalation_policy_id\": $policy, \"target\": {\"host\": \"127.0.0.1\"}}" | jq -r .id)
  await shows "monitors/$monitor" .decision up
  first_result=$(api "monitors/$monitor/results" | jq -er '.data[-1].id')
  postfix stop
  await alerted DOWN
}

has_history() { await shows "monitors/$monitor/results" "any(.data[]; .id == \"$first_result\")" true; }
