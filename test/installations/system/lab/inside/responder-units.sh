# In a box with systemd: a Postfix that delivers the test address to the responder's own mail server, or into a
# mailbox that its agent reads. Each is installed by the commands of its page.
#
#   responder-units.sh FOLDER NODE sink|mailbox
set -eu
folder=$1 node=$2 system=$3
cd "$folder"
exec >log 2>&1
export HOME=/root PATH="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
[ "$node" -ef /usr/local/bin/node ] || ln -sf "$node" /usr/local/bin/node

echo '127.0.0.1 mail.acme.test acme.test localhost' >/etc/hosts
useradd --create-home rt
cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
postconf -e mydestination=acme.test myorigin=acme.test inet_protocols=ipv4 inet_interfaces=loopback-only \
  alias_maps= local_recipient_maps= transport_maps=hash:/etc/postfix/transport maillog_file="$folder/mail.log"

# table LINE: what Postfix shall do with the test address.
table() {
  echo "$1" >/etc/postfix/transport
  postmap /etc/postfix/transport
}
count() { cat /var/mail/rt 2>/dev/null | grep -c '^X-Mailscout-Stamp:' || true; }
# answered COUNT: sends a test mail, and waits half a minute at most for as many answers.
answered() {
  sendmail -f rt@acme.test scout@acme.test <genuine
  tries=0
  while [ "$(count)" -lt "$1" ] && [ $tries -lt 60 ]; do
    sleep 0.5
    tries=$((tries + 1))
    postqueue -f
  done
  echo "$2: $(count)" >>story
}

python3 -m http.server --bind 127.0.0.1 8080 --directory "$folder" &
until curl -fs -o /dev/null http://127.0.0.1:8080/; do sleep 0.1; done

sink() {
  table "$(cat smtp-line)"
  postfix start
  sh -e install
  answered 1 'by SMTP'

  table "$(sed 's/smtp:\[127.0.0.1\]/lmtp:inet:127.0.0.1/' smtp-line)"
  postfix reload
  answered 2 'by LMTP'
}

mailbox() {
  useradd --create-home scout
  echo scout:secret | chpasswd
  cert=/etc/ssl/acme.pem key=/etc/ssl/acme.key
  openssl req -x509 -nodes -subj /CN=localhost -keyout $key -out $cert
  printf '%s\n' 'listen = 127.0.0.1' "ssl_cert = <$cert" "ssl_key = <$key" 'auth_username_format = %Ln' \
    'service auth {' 'unix_listener /var/spool/postfix/private/auth {' 'mode = 0666' '}' '}' \
    >/etc/dovecot/conf.d/10-ssl.conf
  postconf -e transport_maps= smtpd_tls_cert_file=$cert smtpd_tls_key_file=$key smtpd_sasl_type=dovecot \
    smtpd_sasl_path=private/auth smtpd_sasl_auth_enable=yes smtpd_tls_security_level=encrypt \
    smtpd_relay_restrictions=permit_sasl_authenticated,reject
  postconf -M 'submission/inet=submission inet n - y - - smtpd'
  postfix start
  dovecot
  sh -e install
  sed -i -e 's/"host": ""/"host": "localhost"/' \
    -e "s#\"password\": \"\"#\"password\": \"secret\", \"ca_file\": \"$cert\", \"poll_s\": 1#" \
    /etc/mailscout/agent.json
  sh -e check
  sh -e start
  answered 1 'by the agent'
  systemctl stop mailscout-responder
  echo "left in the mailbox: $(doveadm search -u scout all | wc -l)" >>story
}

"$system"
stat -L -c '%U keeps %n' /var/lib/mailscout-responder/seen >>story
