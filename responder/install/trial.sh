# ---- proof that the mail server reaches the responder ----------------------------------------------------

trial_wait_s=30
is_trial_missing=no

is_selinux_enforcing() { [ "$(cat "$prefix/sys/fs/selinux/enforce" 2>/dev/null)" = 1 ]; }

# Tables show where mail would go, but not what the mail server's systemd unit or SELinux lets it do there.
try_route() {
  [ "$dry_run" = no ] && [ -z "$prefix" ] && [ "$way" != none ] || return 0
  recipient=$(trial_recipient)
  logged >"$work/logged"
  crashes >"$work/crashes"
  if [ -z "$recipient" ] || ! send_trial; then
    say 'note: the route to the responder was not tried, because the mail server is stopped or has no domain'
  elif await_trial; then
    say "checked: $system delivered a trial message to the responder"
    report_fallback
  elif is_route_in_doubt; then
    fail "a trial message did not reach the responder. $(why_trial_waits)"
  else
    is_trial_missing=yes
    say "warning: a trial message has not reached the responder yet. $(why_trial_waits)" >&2
  fi
}

# It has the form of a token, which the pipe needs to log it. Without signature and sender, it causes no reply
# and no bounce.
send_trial() {
  printf '%s\n' "To: $recipient" 'Subject: Mailscout installation' \
    'X-Mailscout-Token: trial.of.installer~trial.of.installer' '' | sendmail -i -f '<>' -- "$recipient" 9<&-
}

await_trial() {
  until logged | grep '"msg":"ignored"' | grep -Fvx -f "$work/logged" >"$work/trial"; do
    [ "$trial_wait_s" -gt 0 ] || return 1
    sleep 1
    trial_wait_s=$((trial_wait_s - 1))
  done
}

# Otherwise the queue or a filter may only be slow, which is no reason to undo the run.
is_route_in_doubt() {
  [ "$service" = yes ] || [ -n "$(trial_crash)" ] || { [ "$way" = lists ] && is_selinux_enforcing; }
}

crashes() { read_logs pipe.log | awk '$2 == "status" && $3 != "75:"'; }
# The status with which the program has crashed since the trial began; nothing if it has not.
trial_crash() {
  crashes | awk -v file="$work/crashes" 'BEGIN { while ((getline < file) > 0) earlier[$0]++ }
    earlier[$0]-- <= 0 { status = $3 + 0 } END { print status }'
}

report_fallback() {
  crash=$(trial_crash)
  [ -n "$crash" ] && [ "$node" != /bin/sh ] || return 0
  say "note: $node ends with status $crash when $system runs it, so the sh version answers instead"
}

trial_recipient() {
  if [ "$system" != exim ] && has postfix && ! postfix status 2>/dev/null; then return; fi
  if [ "$way" != lists ]; then
    except "$work/unanswered" <"$work/addresses" | sed -n 1p
  elif [ "$system" = exim ]; then
    {
      keys "$exim_lists/addresses"
      for name in $(keys "$exim_lists/local-parts"); do sed "s/^/$name@/" "$work/hosted"; done
    } | domains verdicts | awk '$2 == "free" || $2 == "shared" { if (!seen++) print $1 }'
  else
    say responder@mailscout.invalid
  fi
}

why_trial_waits() {
  reason=$(postqueue -p 2>/dev/null | grep -F -B 1 " $recipient" | sed -n 's/^ *(\(.*\))$/\1/p' | tail -n 1)
  say "${reason:+Postfix says: }${reason:-See the log of the mail server.}"
}

# For a run that fails after it has changed something. A denial often shows only as "Permission denied".
name_selinux() {
  [ -s "$work/undo" ] && is_selinux_enforcing || return 0
  say 'SELinux is enforcing, and may have denied this. To see its denials, run: ausearch -m avc -ts recent'
  say 'Allow what it shows with audit2allow, or use a monitor of the type Forward, which installs nothing.'
}
