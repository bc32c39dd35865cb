# ---- privileges: a user of its own, who may read but not write -------------------------------------------
#
# No group would do: responder.log is private to the responder, and on Red Hat the mail log to root. The
# groups postdrop and Debian-exim could also change the queue.

# Under cron, or by hand, it takes the rights that systemd gives it. Without setpriv it stays root.
leave_root() {
  [ -z "$prefix" ] && [ "$(id -u)" = 0 ] || return 0
  reader='--reuid mailscout-reporter --regid mailscout-reporter --clear-groups --no-new-privs
    --inh-caps -all,+dac_read_search --ambient-caps +dac_read_search'
  # shellcheck disable=SC2086 # A list of words.
  if setpriv $reader true 2>/dev/null; then exec setpriv $reader /bin/sh "$0" "$@"; fi
}

# What talks to the network need not read anybody's files.
unprivileged() {
  if [ -z "$prefix" ] && setpriv --inh-caps -all true 2>/dev/null; then
    setpriv --inh-caps -all "$@"
  else
    "$@"
  fi
}
