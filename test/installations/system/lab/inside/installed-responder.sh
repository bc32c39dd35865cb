# In a box: installs a mail system from the packages beside this script, and the responder by the commands of
# its page. Then it breaks one thing after the other, and says how many mails came back once it was mended.
#
#   installed-responder.sh FOLDER NODE KIND PACKAGE…
set -eu
folder=$1 node=$2 kind=$3
shift 3
packages=$*
cd "$folder"
exec 3>story >log 2>&1

# ---- the mail server, set up for acme.test ---------------------------------------------------------------

echo '127.0.0.1 mail.acme.test acme.test localhost' >/etc/hosts
echo acme.test >/etc/mailname
echo 'postmaster: root' >/etc/aliases
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod 755 /usr/sbin/policy-rc.d
add_package() {
  apt-get install -q -y --no-download --no-install-recommends -o "Dir::Cache::archives=$folder" $packages
}
start_postfix() {
  cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
  postconf -e mydestination=acme.test,mail.acme.test,localhost myorigin=acme.test inet_protocols=ipv4 \
    inet_interfaces=loopback-only alias_maps=hash:/etc/aliases "maillog_file=$folder/mail.log"
  for setting; do postconf -e "$setting"; done
  newaliases
  postfix start
}
retry() { postqueue -f; }
# `rt` gets the answers, and would get the bounces. `kept` has a mailbox already.
for user in rt kept; do useradd --create-home "$user"; done
[ "$node" -ef /usr/local/bin/node ] || ln -sf "$node" /usr/local/bin/node

case $kind in
  postfix) start_postfix ;;
  postfix-without-node)
    for bin in /usr/local/bin /usr/bin; do rm -f $bin/node $bin/nodejs; done
    start_postfix
    ;;
  postfix-virtual)
    start_postfix mydestination=localhost virtual_mailbox_domains=acme.test virtual_mailbox_base=/var/mail \
      'virtual_mailbox_maps=inline:{ rt@acme.test=rt, kept@acme.test=kept }' \
      "virtual_uid_maps=static:$(id -u rt)" "virtual_gid_maps=static:$(id -g mail)"
    ;;
  procmail | maildrop)
    add_package
    start_postfix "mailbox_command=/usr/bin/$kind"
    ;;
  sieve)
    add_package
    useradd --create-home scout
    echo 'ssl = no' >/etc/dovecot/conf.d/10-ssl.conf
    printf '%s\n' 'protocols = lmtp' 'auth_username_format = %Ln' 'mail_location = maildir:~/Maildir' \
      "log_path = $folder/dovecot.log" 'protocol lmtp {' 'mail_plugins = sieve' '}' 'service lmtp {' \
      'unix_listener /var/spool/postfix/private/dovecot {' 'mode = 0666' '}' '}' >/etc/dovecot/local.conf
    start_postfix mailbox_transport=lmtp:unix:private/dovecot
    dovecot
    # What waits is tried with the next mail that looks like a test.
    retry() {
      for user in scout kept; do
        printf 'To: %s@acme.test\nSubject: Mailscout test\n\n' $user | sendmail -t -f rt@acme.test
      done
    }
    ;;
  exim)
    cat <<END | debconf-set-selections
exim4-config exim4/dc_eximconfig_configtype select internet site; mail is sent and received directly using SMTP
exim4-config exim4/dc_other_hostnames string acme.test
END
    add_package
    retry() { exim4 -qff; }
    ;;
  sendmail)
    add_package
    cp /etc/mail/service.switch-nodns /etc/mail/service.switch
    echo acme.test >>/etc/mail/local-host-names
    sed -i "/^MAILER_DEFINITIONS/i FEATURE(\`smrsh')dnl" /etc/mail/sendmail.mc
    (cd /etc/mail && m4 sendmail.mc >sendmail.cf)
    grep -q '^Mprog.*smrsh' /etc/mail/sendmail.cf
    # Sendmail stops running its queue at a load average of 8 for each core, which the other tests can cause.
    printf 'O QueueLA=999\nO RefuseLA=999\n' | tee -a /etc/mail/submit.cf >>/etc/mail/sendmail.cf
    sendmail -bd
    retry() { sendmail -Ac -q || true; sendmail -Am -q || true; }
    ;;
  opensmtpd)
    add_package
    sed -i 's/^match for local .*/match from any for domain "acme.test" action "local"/' /etc/smtpd.conf
    smtpd -d &
    retry() { smtpctl schedule all; }
    ;;
esac

# ---- the responder ---------------------------------------------------------------------------------------

python3 -m http.server --bind 127.0.0.1 8080 &
until curl -fs -o /dev/null http://127.0.0.1:8080/; do sleep 0.1; done
# install_responder USER OPTION…: the commands of the page, without their wait for a mail.
install_responder() { sh -ec "$(cat "install-$1") --wait 0 ${2-}"; }

mails() { cat "/var/mail/$1" "/home/$1"/Maildir/new/* 2>/dev/null || true; }
count() { mails "$1" | grep -c "$2" || true; }
send() { sendmail -f rt@acme.test "$1@acme.test" <"$2"; }
# reach USER PATTERN COUNT: until the user has as many such mails, or half a minute is over.
reach() {
  tries=0
  while [ "$(count "$1" "$2")" -lt "$3" ] && [ $tries -lt 60 ]; do
    retry
    sleep 0.5
    tries=$((tries + 1))
  done
}
answers=0
# await WHAT SENT: says how many more answers have come than the last time.
await() {
  before=$answers
  reach rt '^X-Mailscout-Stamp:' $((before + $2))
  answers=$(count rt '^X-Mailscout-Stamp:')
  echo "$1: $2 sent, $((answers - before)) back" >&3
}

launchers='/usr/local/bin/mailscout-responder /etc/mail/smrsh/mailscout-responder'
run_instead() {
  printf '#!/bin/sh\n%s\n' "$1" >/usr/local/bin/instead
  chmod 755 /usr/local/bin/instead
  for launcher in $launchers; do
    if [ -f "$launcher" ]; then sed -i "s#^node=.*#node=/usr/local/bin/instead#" "$launcher"; fi
  done
}
# insist TIMES [SECONDS]: lets the mail server try again, which may bounce a mail or copy it twice.
insist() {
  for _ in $(seq "$1"); do
    retry
    sleep "${2:-0.5}"
  done
}

sh -e install-scout >installing &
until grep -q '^waiting up to .* for a test message' installing; do kill -0 $! && sleep 0.1 || exit; done
send scout genuine
wait $!
await 'all is well' 1
grep '^checked: .* delivered a trial message' installing
install_responder kept --keep-copies
# The copy of the installer's trial message does not count below.
reach kept '^Subject: Mailscout installation' 1
rm -f /home/kept/Maildir/new/*
truncate -cs 0 /var/mail/kept

mv /usr/local/lib/mailscout /usr/local/lib/away
send scout genuine
insist 3
mv /usr/local/lib/away /usr/local/lib/mailscout
await 'the program was missing' 1

mv /usr/local/bin/mailscout-responder /usr/local/bin/away
send scout genuine
insist 3
mv /usr/local/bin/away /usr/local/bin/mailscout-responder
await 'the command was missing' 1

run_instead 'kill -SEGV $$'
send scout genuine
send kept genuine-kept
send kept letter
reach kept '^Subject: hello' 1
insist 10
echo "while Node crashes: $(count kept '^Subject: hello') letter" >&3
install_responder scout
await 'Node crashed' 2

run_instead 'exec sleep 60'
send scout genuine
insist 3 4
install_responder scout
await 'Node hung' 1

mount -t tmpfs -o size=4k tmpfs /var/lib/mailscout-responder
head -c 4096 /dev/zero >/var/lib/mailscout-responder/full
send scout genuine
await 'the disk was full' 1

insist 3
echo "in the mailbox in use: $(count kept '^X-Mailscout-Token:') test mail, $(count kept '^Subject: hello') letter" >&3
echo "bounces: $(($(count rt '^Message-I[Dd]:') - answers))" >&3

umount /var/lib/mailscout-responder
sh install.sh --uninstall
send kept genuine-kept
reach kept '^X-Mailscout-Token:' 2
echo "uninstalled: $(count kept '^X-Mailscout-Token:') test mails in the mailbox" >&3
