# ---- proof that the mail server reaches the responder ----------------------------------------------------

trial_wait_s=30

is_selinux_enforcing() { [ "$(cat "$prefix/sys/fs/selinux/enforce" 2>/dev/null)" = 1 ]; }

# Tables show where mail would go, but not that the mail server may use a socket or that SELinux lets a pipe
# work. The message is unsigned and has no sender, so it causes no reply and no bounce.
try_route() {
  [ "$dry_run" = no ] || return 0
  [ "$service" = yes ] || is_selinux_enforcing || return 0
  recipient=$(trial_recipient)
  if [ -z "$recipient" ]; then
    say 'note: the route to the responder was not tried, because the mail server is stopped or has no domain'
    return
  fi
  logged >"$work/logged"
  printf '%s\n' "To: $recipient" 'Subject: Mailscout installation' 'X-Mailscout-Token: trial~trial' '' |
    sendmail -i -f '<>' -- "$recipient"
  until logged | grep '"msg":"ignored"' | grep -Fvx -f "$work/logged" >"$work/trial"; do
    [ "$trial_wait_s" -gt 0 ] || fail "a trial message did not reach the responder. $(why_trial_waits)"
    sleep 1
    trial_wait_s=$((trial_wait_s - 1))
  done
  say "checked: $system delivered a trial message to the responder"
}

trial_recipient() {
  if [ "$system" = exim ]; then
    {
      keys "$exim_lists/addresses"
      for name in $(keys "$exim_lists/local-parts"); do sed "s/^/$name@/" "$work/hosted"; done
    } | domains verdicts | awk '$2 == "free" || $2 == "shared" { if (!seen++) print $1 }'
  elif postfix status 2>/dev/null; then
    say responder@mailscout.invalid
  fi
}

why_trial_waits() {
  reason=$(postqueue -p 2>/dev/null | grep -B 1 ' responder@mailscout[.]invalid$' |
    sed -n 's/^ *(\(.*\))$/\1/p' | tail -n 1)
  say "${reason:+Postfix says: }${reason:-See the log of the mail server.}"
}

# For a run that fails after it has changed something. A denial often shows only as "Permission denied".
name_selinux() {
  [ -s "$work/undo" ] && is_selinux_enforcing || return 0
  say 'SELinux is enforcing, and may have denied this. To see its denials, run: ausearch -m avc -ts recent'
  say 'Allow what it shows with audit2allow, or use a monitor of the type Forward, which installs nothing.'
}
