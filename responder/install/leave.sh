# ---- --leave: one customer goes, and whatever others may use stays ---------------------------------------

check_leave_options() {
  if [ "$leave" = no ]; then
    [ -z "$fingerprints" ] || fail '--reporter-fingerprint needs --leave'
    return 0
  fi
  [ ! -s "$work/local-parts" ] && [ -z "$reporter" ] ||
    fail '--leave takes neither --local-part nor --no-reporter, which affect other customers too'
  has_targets || [ -n "$fingerprints" ] || fail '--leave needs an address or --reporter-fingerprint'
  ! say "$fingerprints" | items | grep -Evq '^[0-9a-f]{16}$' ||
    fail '--reporter-fingerprint takes 16 hexadecimal digits, as the dashboard shows them'
}

run_leave() {
  if has_targets; then leave_responder; fi
  if [ -f "$reporter_settings" ]; then
    leave_reporter
  elif [ -n "$fingerprints" ]; then
    say 'no reporter is installed here'
  fi
  keep_changes
}

leave_responder() {
  find_left
  if answers_any; then
    say "note: the responder stays unchanged: $config lists no addresses, so others may use it." \
      'If nobody does, run this with --uninstall alone'
    return 0
  fi
  # One command serves all of a customer's servers, so most addresses may belong elsewhere.
  among "$work/installed" <"$work/addresses" >"$work/here"
  mv "$work/here" "$work/addresses"
  sed 's/.*/note: &@ is still answered at every domain. If nobody needs that: --uninstall --local-part &/' \
    "$work/left-names" | sort -u
  if ! has_targets; then
    say 'none of these addresses is installed here'
  elif [ -s "$work/left" ] || [ -s "$work/left-names" ]; then
    remove_targets
  else
    remove_responder
  fi
}

# The token tells whose it is. A fingerprint is the start of its SHA-256, and no secret.
leave_reporter() {
  own=$(printf %s "$(assigned "$reporter_settings" token)" |
    if has sha256sum; then sha256sum; else openssl dgst -sha256 -r; fi | cut -c 1-16)
  if [ -n "$own" ] && say "$fingerprints" | items | grep -Fxq "$own"; then
    remove_reporter
  else
    say "the reporter stays: it is not known as this customer's. If nobody needs it, use --no-reporter"
  fi
}
