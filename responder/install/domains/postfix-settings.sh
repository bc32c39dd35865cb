# ---- Postfix: our entry in virtual_alias_maps ------------------------------------------------------------
#
# For each message to a test address, it asks the server's own tables for facts. So it follows new domains,
# mailboxes and aliases without a copy that could be stale:
#
#   address → only if listed or of a chosen local part → facts → verdict → recipients

# tables_of SETTING…: their tables as one, or nothing if they have none.
tables_of() {
  for setting; do
    read_list "$setting"
    cat "$work/tables"
  done >"$work/all"
  awk '!seen[$0]++ { gsub(/[$]/, "$$"); all = all (all == "" ? "" : ", ") $0 }
    END { if (all != "") print "unionmap:{" all "}" }' "$work/all"
}

# fact KEY TABLES RESULT: looks up the part of the address that our table to-KEY makes.
fact() { [ -z "$2" ] || printf ', pipemap:{%s, %s, %s}' "$(ours "to-$1")" "$2" "$3"; }
ours() { say "regexp:$postfix_lists/$1"; }

domain_facts() {
  for list in $domain_lists; do
    tables=$(tables_of "${list%:*}")
    ! grep -q '^!' "$work/items" ||
      fail "${list%:*} of Postfix has an exception with \"!\", which --local-part cannot follow"
    fact domain "$tables" "static:${list#*:}"
  done
  printf ', pipemap:{%s, %s}' "$(ours to-domain)" "$names_service"
}

# postfix_settings LOCAL-PARTS. The table `verdict` depends on the order of the facts.
postfix_settings() {
  listed=$(postconf -h default_database_type):$postfix_lists/addresses
  aliases=$(tables_of virtual_alias_maps)
  mailboxes=$(tables_of virtual_mailbox_maps)
  users=$(tables_of local_recipient_maps)
  any=''
  [ -n "$users" ] || any=', static:<any-user>'
  [ -n "$mailboxes" ] || any="$any, static:<any-mailbox>"
  # A reference follows later changes, but one that leads back to us would stop Postfix.
  postconf -o virtual_alias_maps=mailscout:loop -x -h virtual_mailbox_maps 2>/dev/null |
    grep -q mailscout:loop || mailboxes="unionmap:{$(ours nothing), \$virtual_mailbox_maps}"
  {
    printf 'mailscout_facts=unionmap:{%s, %s' "$(ours to-address)" "$listed"
    [ ! -s "$1" ] || domain_facts
    fact name "$aliases" 'static:<bare-alias>'
    fact name "$users" 'static:<user>'
    fact address "$users" 'static:<user>'
    fact address "$mailboxes" 'static:<mailbox>'
    fact other "$mailboxes" 'static:<any-mailbox>'
    fact at-domain "$aliases" "$(ours as-catch-all)"
    fact at-domain "$mailboxes" 'static:<catch-all:mailbox>'
    fact address "$aliases" "$(ours as-alias)"
    fact other "$aliases" "$(ours as-other)"
    say "$any}"
  }
  by_name="pipemap:{$(ours to-name), texthash:$postfix_lists/local-parts}"
  chosen="unionmap:{$(ours to-address), $listed, $by_name}"
  say "mailscout_verdict=pipemap:{$(ours to-address), $chosen, $(ours if-chosen), \$mailscout_facts," \
    "$(ours verdict)}"
  say "mailscout_maps=pipemap:{\$mailscout_verdict, $(ours route)}"
}

postfix_has() {
  while read -r line; do
    [ "$(postconf -h "${line%%=*}" 2>/dev/null)" = "${line#*=}" ] || return 1
  done
}

check_postfix() {
  case "$(postconf -h virtual_alias_maps) $(postconf -h transport_maps)" in
    "\$mailscout_maps"*"$postfix_lists/transport"*) ;;
    *) fault 'The tables of the responder are not first in virtual_alias_maps and transport_maps.' ;;
  esac
  if [ -s "$lists/local-parts" ] && postfix status 2>/dev/null; then
    (say mailscout.invalid | look_up "$names_service") >/dev/null ||
      fault 'The service mailscout-domains in master.cf does not answer.' "See the mail server's log."
  fi
  postfix_settings "$lists/local-parts" >"$work/settings"
  postfix_has <"$work/settings" ||
    fault 'Postfix has other lookup tables than at the installation, so new mailboxes may be overlooked.'
}
