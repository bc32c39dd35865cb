# In a box: one installation on a Postfix that has its domains in main.cf, a plain file and a table.
#
#   hosting-postfix.sh FOLDER NODE cjs|sh SIZE-OF-A-LONG-LIST
form=$3 many=$4
. "$1/hosting.sh"
# A reply is written before the test message leaves the queue, but may not be listed yet.
is_idle() {
  [ -z "$(cd /var/spool/postfix && find active maildrop incoming -type f)$(postqueue -j)" ]
}

# add TABLE LINE…
add() {
  table=/etc/postfix/$1
  shift
  printf '%s\n' "$@" >>"$table"
  postmap "$table"
}
reload() {
  postfix reload
  until [ -z "$(pgrep -x smtpd)$(pgrep -x cleanup)" ]; do sleep 0.1; done
}
cp /usr/share/postfix/main.cf.debian /etc/postfix/main.cf
for name in plain caught real aliased boxed matched; do add domains "$name.test ok"; done
add mailboxes 'owner@plain.test owner' 'scout@real.test real' '@boxed.test boxed' 'info@real.test info'
add virtual '@caught.test owner@plain.test' 'scout@aliased.test owner@plain.test' 'parked.test ok' \
  '@parked.test @plain.test'
# Like the SQL queries of control panels, this catch-all matches the whole address.
echo '/@matched[.]test$/ owner@plain.test' >/etc/postfix/patterns
echo filed.test >/etc/postfix/vhosts
postconf -e mydestination=acme.test myorigin=acme.test inet_protocols=ipv4 inet_interfaces=loopback-only \
  mynetworks=127.0.0.1 alias_maps=hash:/etc/aliases "maillog_file=$folder/mail.log" recipient_delimiter=+ \
  'virtual_mailbox_domains=hash:/etc/postfix/domains, /etc/postfix/vhosts, named.test' \
  virtual_mailbox_maps=proxy:hash:/etc/postfix/mailboxes virtual_mailbox_base=/var/mail \
  'virtual_alias_maps=hash:/etc/postfix/virtual, regexp:/etc/postfix/patterns' \
  "virtual_uid_maps=static:$(id -u rt)" "virtual_gid_maps=static:$(id -g mail)" default_transport=outside
postconf -M 'outside/unix=outside unix - n n - - pipe user=rt argv=/usr/bin/tee -a /var/mail/outside'
newaliases
postfix start

snapshot /etc/postfix >before
install_with --address scout@plain.test --address scout@foreign.test
tell "a foreign address in a list: status $status, $(changes before /etc/postfix)"
# Everything is in place when this fails.
cat >/usr/local/sbin/postmap <<'END'
#!/bin/sh
case "$*" in *mailscout/verdict*) echo fatal: broken >&2 && exit 1 ;; esac
exec /usr/sbin/postmap "$@"
END
chmod 755 /usr/local/sbin/postmap
install_with --local-part scout
rm /usr/local/sbin/postmap
tell "a run that fails at its end: status $status, $(changes before /etc/postfix)," \
  "$(getent passwd mailscout | wc -l) users"

postconf -e authorized_submit_users=root
install_with --local-part scout
tell "if it may not send replies: status $status"
postconf -X authorized_submit_users

install_with --local-part scout
tell "installed: status $status"
snapshot /etc/postfix >installed
install_with --local-part scout
tell "again: status $status, $(changes installed /etc/postfix)"
reload
for name in acme plain filed named caught matched boxed parked real aliased foreign; do
  try "scout@$name.test"
done
try other@plain.test
tell "smtpd runs as $(ps -o user= -C smtpd | sort -u)"
sendmail -f rt@acme.test scout@foreign.test <letter
settle
tell "our own letter to scout@foreign.test goes to $(having '^.Hello!')"
report

tell '-- later, without the installer'
add domains 'later.test ok'
echo filed-later.test >>/etc/postfix/vhosts
add mailboxes 'scout@named.test named'
add virtual 'scout@caught.test info@real.test'
useradd scout
reload
for name in later filed-later named caught acme; do try "scout@$name.test"; done

tell '-- listed addresses'
install_with --address scout@real.test --address probe@plain.test --address probe@boxed.test
tell "status $status, warned of copies for: $(sed -n '/also gets each/,/To keep them out/s/^  //p' said)"
reload
for address in scout@real.test probe@plain.test probe@boxed.test; do try $address; done
setup --address scout@real.test,scout@acme.test,scout@aliased.test --drop-tests
postconf -e always_bcc=info@real.test
reload
try scout@real.test
tell "the archive has it $(grep -c '^.Hello!' /var/mail/info) time," \
  "the mailbox $(grep ^X-Original-To /var/mail/real)"
postconf -X always_bcc
reload
try scout@acme.test
try scout@aliased.test
setup --uninstall --address probe@plain.test
setup --uninstall --local-part scout
reload
for address in probe@plain.test probe@boxed.test scout@plain.test; do try $address; done

tell '-- a local user, by .forward or through the tables'
useradd --create-home kept
setup --address kept@acme.test
try kept@acme.test
add virtual '@acme.test owner@plain.test' 'rt@acme.test rt@acme.test'
setup --address probe@acme.test
reload
try probe@acme.test
setup --local-part kept
setup --uninstall --address kept@acme.test

tell "-- $many from a file"
seq "$many" | sed 's/.*/many&.test ok/' >>/etc/postfix/domains
add domains
seq "$many" | sed 's/.*/Scout@many&.test\r/' | iconv -t utf-16 >list
# Each address takes dozens of look-ups.
cat >/usr/local/sbin/postmap <<'END'
#!/bin/sh
case "$*" in *mailscout/verdict*) tee -a /tmp/asked | /usr/sbin/postmap "$@" ;; *) exec /usr/sbin/postmap "$@" ;; esac
END
chmod 755 /usr/local/sbin/postmap
setup --addresses-from list
rm /usr/local/sbin/postmap
tell "verdicts for one address: $(grep -cx scout@many99.test /tmp/asked)"
tell "status $status: $(tail -n 1 said); $(grep -o '"replies_per_hour.*[0-9]' /etc/mailscout/responder.json)"
reload
try scout@many99.test

postconf -e "virtual_mailbox_maps=$(postconf -h virtual_mailbox_maps), inline:{ kept@plain.test=new }"
reload
try kept@plain.test
postconf -e "virtual_alias_maps=$(postconf -h virtual_alias_maps), inline:{ new@plain.test=rt }"
tell "with another table: $(mailscout-responder domains | cut -c 1-37 | head -n 1)"
setup
tell "after a run without options: $(mailscout-responder domains | grep -c ^FAULT || true) faults"

postconf -e default_database_type=btree
setup
tell "after a change of the table type: status $status"
reload
try scout@many99.test

setup --uninstall
tell "uninstalled: status $status," \
  "$(cat /etc/postfix/ma*.cf /home/*/.forward | grep -v ^maillog_file | grep -c mailscout) traces"
