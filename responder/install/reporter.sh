# ---- the optional reporter -------------------------------------------------------------------------------

reporter_name=mailscout-reporter
reporter_command=$prefix/usr/local/bin/$reporter_name
reporter_settings=$prefix/etc/mailscout/reporter.conf
reporter_state=$prefix/var/lib/$reporter_name
is_report_refused=no

reporter_program() {
  cat <<'END_OF_PROGRAM'
#INCLUDE ../reporter/main.sh
END_OF_PROGRAM
}

# No message repeats the value, because it holds the token.
check_reporter_option() {
  [ "$(say "$1" | count)" = 1 ] && say "$1" | grep -Eq \
    '^https?://([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]+)?/[A-Za-z0-9._~%/-]*#[A-Za-z0-9_-]{20,100}$' ||
    fail '--reporter takes the URL that the dashboard shows, in quotes: https://HOST/v1/server-reports#TOKEN'
}

# A server with only mailbox checks has no responder, and one that has it need not be touched.
is_for_reporter_only() {
  ! has_targets && [ -z "$root_keys" ] || return 1
  if [ -z "$reporter" ]; then
    [ ! -s "$config" ] && [ -f "$reporter_settings" ]
  else
    [ ! -x "$command" ] || [ -z "$from$given_program$return_domains$envelope_from$service" ]
  fi
}

# Installs, updates or removes it, as the options say.
apply_reporter() {
  if [ "$reporter" = no ]; then
    remove_reporter
  elif [ -n "$reporter" ] || [ -f "$reporter_settings" ]; then
    install_reporter
  fi
}

install_reporter() {
  has curl || fail 'the reporter needs curl'
  # In a subshell: for the responder, `system` may be the delivery agent.
  (write_reporter_settings) >"$work/reporter.conf" || exit 1
  make_reporter_user
  if [ ! -d "$reporter_state" ]; then do_it "create $reporter_state" make_reporter_state; fi
  reporter_program | put "$reporter_command" 755
  [ "$dry_run" = yes ] || make_folder "${reporter_settings%/*}"
  # The token must not be readable for a moment either.
  (umask 077 && put "$reporter_settings" 600 <"$work/reporter.conf")
  schedule_reporter
  if grep -qs returnMessageId "$library/mailscout-responder.cjs"; then
    say 'note: the reporter cannot follow the replies of this old responder: update it with --from'
  fi
}

make_reporter_user() {
  [ -z "$(user_field "$reporter_name" 1)" ] || return 0
  has useradd || fail "create a user and a group $reporter_name, then run this again"
  do_it "create the user $reporter_name" useradd ${prefix:+--prefix "$prefix"} --system --user-group \
    --shell /usr/sbin/nologin --home-dir /nonexistent --no-create-home "$reporter_name"
  undo_by userdel ${prefix:+--prefix "$prefix"} "$reporter_name"
}

make_reporter_state() {
  make_folder "$reporter_state"
  chown "$reporter_name" "$reporter_state"
}

remove_reporter() {
  unschedule_reporter
  remove "$reporter_command" "$reporter_settings" "$reporter_state"
  [ "$dry_run" = yes ] || rmdir "${reporter_settings%/*}" 2>/dev/null || true
}

# It also gives the reporter an address to fall back on.
post_first_report() {
  [ "$dry_run" = no ] && [ "${reporter:-no}" != no ] || return 0
  rm -f "$reporter_state/status"
  if has_systemd; then quietly systemctl restart "$reporter_name"; else quietly "$reporter_command"; fi
  outcome=$(cut -s -d ' ' -f 2- "$reporter_state/status" 2>/dev/null) ||
    outcome="it did not run: try $reporter_name, and see journalctl -u $reporter_name"
  if [ "$outcome" = accepted ]; then
    say "the first report was accepted. To see what is sent: $reporter_name --print"
  else
    say "the reporter is installed and keeps trying, but its first report was not accepted: $outcome" >&2
    is_report_refused=yes
  fi
}
