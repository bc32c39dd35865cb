# ---- procmail and maildrop -------------------------------------------------------------------------------

# Other mail never meets the responder. The subject is for gateways that drop our header.
procmail_rules() {
  printf '%s\n' ':0' '* ^(X-Mailscout-Token:|Subject:.*Mailscout test)' '{' '  :0 wc' "  | $command" '' \
    '  :0 e' '  { EXITCODE=75 HOST }' '}'
  [ "$copies" = --keep-copies ] || printf '%s\n' ':0' '* ^X-Mailscout-Token:' /dev/null
}
maildrop_rules() {
  printf '%s\n' 'if (/^X-Mailscout-Token:/ || /^Subject:.*Mailscout test/)' '{' '  SHELL=/bin/sh' \
    "  cc \"|$command || exit 75\"" '  if ($EXITCODE != 0)' '    exit' '}'
  [ "$copies" = --keep-copies ] || printf '%s\n' 'if (/^X-Mailscout-Token:/)' '  exit'
}

# set_rules FILE [RULES]: puts ours before those of the user, or takes them out.
set_rules() {
  old=''
  if [ -n "$home" ] && [ -f "$home/$1" ]; then old=$(in_home "cat $1"); fi
  new=$(
    [ $# -eq 1 ] || printf '%s\n' '# Mailscout: begin' "$2" '# Mailscout: end'
    say "$old" | sed '/^# Mailscout: begin$/,/^# Mailscout: end$/d'
  )
  case $new in
    "$old") ;;
    '') do_it "remove $home/$1" set_home_file "$1" 600 ;;
    *) do_it "write $1 of $user" set_home_file "$1" 600 "$new" ;;
  esac
}
