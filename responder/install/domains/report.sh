# ---- the report, in the format of the doctor -------------------------------------------------------------

status=0
fault() {
  say "FAULT  $1"
  say "       → ${2:-Run install.sh again; it needs no options.}"
  status=1
}

list_domains() {
  "${system}_domains" >"$work/keys"
  lower <"$work/keys" | grep -E '^[a-z0-9-]+([.][a-z0-9-]+)+$' | grep -v '^localhost[.]' | sort -u
}

unanswered() {
  while read -r address verdict _; do
    case $verdict in
      free | copy | shared | own-pipe) ;;
      user) has_own_pipe "${address%@*}" || say "$address: a user or local alias has this name" ;;
      mailbox) say "$address: a mailbox has this name" ;;
      alias) say "$address: an alias has this name" ;;
      alias-domain) say "$address: leads to another domain, and is answered only if that one is" ;;
      deferred) say "$address: the server cannot route it at the moment" ;;
      foreign) say "$address: this server does not host the domain" ;;
      *) say "$address: it is missing from the responder's tables" ;;
    esac
  done
}

report() {
  [ -f "$lists/addresses" ] || fail 'this installation has no local part and no list of addresses'
  [ "$(id -u)" = 0 ] || fail "run this as root, to read the mail server's tables"
  "check_$system"
  if [ -f "$service_unit" ] && ! systemctl is-active --quiet "$service_name"; then
    fault "The service $service_name is not running." "See journalctl -u $service_name"
  fi
  [ "$status" != 0 ] || report_addresses "$1" "$2"
  return "$status"
}

report_addresses() {
  : >"$work/hosted"
  if [ -s "$lists/local-parts" ]; then
    list_domains >"$work/hosted" 2>"$work/unlisted"
    tr -d '\000' <"$1" | tr -cs 'A-Za-z0-9.-' '\n' | lower | grep . >>"$work/hosted" || true
    if [ -s "$work/unlisted" ]; then
      say "note   The domains in $(tr '\n' ' ' <"$work/unlisted")cannot be listed."
      say '       → To check them, put them in a file and run: mailscout-responder domains FILE'
    fi
  fi
  {
    keys "$lists/addresses"
    for name in $(keys "$lists/local-parts"); do sed "s/^/$name@/" "$work/hosted"; done
  } | sort -u >"$work/addresses"
  # A verdict takes Postfix about thirty look-ups.
  except "$2" <"$work/addresses" | "${system}_verdicts" >"$work/further"
  among "$work/addresses" <"$2" | sort - "$work/further" >"$work/verdicts"
  unanswered <"$work/verdicts" >"$work/unanswered"
  total=$(count "$work/verdicts") missing=$(count "$work/unanswered")
  if [ "$missing" -gt 0 ] && [ "$missing" = "$total" ]; then
    fault 'No test address is delivered to the responder.' 'Choose another local part, or see below.'
  else
    say "ok     $((total - missing)) of $total test addresses are delivered to the responder."
  fi
  [ "$missing" -gt 0 ] || return 0
  say "note   These $missing would get no reply:"
  sed 's/^/         /' "$work/unanswered"
  say '       → Test another address there, or run install.sh with --address and --drop-tests.'
}
