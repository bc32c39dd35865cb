# What the scenarios of a hosting server share. Every mailbox is a file in /var/mail; `rt` gets the replies.
set -eu
folder=$1 node=$2
cd "$folder"
exec 3>story >log 2>&1

echo '127.0.0.1 mail.acme.test acme.test localhost' >/etc/hosts
echo 'postmaster: root' >/etc/aliases
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod 755 /usr/sbin/policy-rc.d
[ "$node" -ef /usr/local/bin/node ] || ln -sf "$node" /usr/local/bin/node
useradd --create-home rt
rm -rf /var/mail/*
chmod 1777 /var/mail

tell() { echo "$*" >&3; }

# setup OPTION…: runs the installer, with its output in the file `said`.
setup() {
  status=0
  sh responder/install.sh "$@" >said 2>&1 || status=$?
  cat said
}
install_with() {
  setup --program "responder/mailscout-responder.${form:-cjs}" --root-keys "$(cat key)" \
    --return-domains acme.test "$@"
}

# Until the queue is empty, for half a minute at most. The scenario defines `is_idle`.
settle() {
  for _ in $(seq 300); do
    if is_idle; then return; fi
    sleep 0.1
  done
  tell 'the queue does not empty'
}

# send ADDRESS FILE: by SMTP, from an address that may not relay.
send() {
  python3 -c '
import smtplib, sys
with smtplib.SMTP("127.0.0.1", source_address=("127.0.0.9", 0)) as server:
  server.sendmail("rt@acme.test", sys.argv[1], open(sys.argv[2]).read())' "$@" 2>/dev/null
}

# The mailboxes that have a line like this, without the probe's.
having() {
  (cd /var/mail && grep -ls "$1" -- *) | grep -vx rt | tr '\n' ' ' | sed 's/ $//' | grep . || echo nobody
}

# try ADDRESS: sends a test message and a letter, and tells what became of them.
try() {
  for mailbox in /var/mail/*; do [ ! -f "$mailbox" ] || truncate -cs 0 "$mailbox"; done
  if ! send "$1" "genuine-$1"; then
    tell "$1: rejected"
    return
  fi
  printf 'Subject: hello\n\n.Hello!\n' >letter
  send "$1" letter
  settle
  replies=$(cat /var/mail/rt 2>/dev/null | grep -c '^X-Mailscout-Stamp:' || true)
  bounces=$(($(cat /var/mail/rt 2>/dev/null | grep -c '^From ' || true) - replies))
  tell "$1: $replies replies, $bounces bounces;" \
    "test to $(having '^X-Mailscout-Token'), letter to $(having '^.Hello!')"
}

# What the doctor says of the domains, without its advice.
report() { mailscout-responder domains | grep -v '→' >&3; }

# What a failed run or an uninstallation must leave as it was.
snapshot() {
  find "$@" /etc/mailscout /usr/local/lib/mailscout /usr/local/bin -type f 2>/dev/null | sort | xargs md5sum
}
# changes SNAPSHOT FOLDER
changes() { echo "$(snapshot "$2" | diff - "$1" | tee -a changed | grep -c '^[<>]' || true) changes"; }

# Debian's Exim with virtual domains: each is a file of aliases in /etc/exim4/virtual.
add_virtual_router() {
  mkdir /etc/exim4/virtual
  cat >/etc/exim4/conf.d/router/350_virtual <<'END'
virtual:
  driver = redirect
  domains = dsearch;/etc/exim4/virtual
  data = ${lookup{$local_part}lsearch*{/etc/exim4/virtual/$domain_data}}
  no_more
END
}
