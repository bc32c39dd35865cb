# Virtual domains of Postfix: an alias leads to an address of ours, and that to a transport.

own_address=responder@mailscout.invalid
tables=$prefix/etc/postfix/mailscout

# postfix_has SETTING KEY: whether this list of Postfix has it, or a file or a table of others in the list.
postfix_has() {
  # Tables like inline:{a=1, b=2} must stay one word.
  for item in $(postconf -x -h "$1" | awk -F '[{}]' -v OFS= '
    { for (at = 2; at < NF; at += 2) { gsub(/[ ,]+/, ";", $at); $at = "{" $at "}" } }
    { gsub(/,/, " "); print }'); do
    case $item in
      *"$tables"*) false ;;
      /*) tr ', \t' '\n\n\n' <"$item" | grep -Fixq -- "$2" ;;
      *:*)
        said=$(postmap -q "$2" "$(say "${item#proxy:}" | tr ';' ',')" 2>&1) && return
        # To take a mailbox for absent would take its mail away.
        case $said in *fatal:* | *error*) fail "$1 of Postfix cannot be read: $said" ;; *) false ;; esac
        ;;
      *) [ "$(say "$item" | lower)" = "$2" ] ;;
    esac && return
  done
  return 1
}

# set_table SETTING [TABLE]: puts ours before those that are there, or takes it out.
set_table() {
  old=$(postconf -h "$1")
  rest=$(say "$old" | sed "s#texthash:$tables/[a-z]*[, ]*##")
  new=${2:+texthash:$tables/$2${rest:+, }}$rest
  [ "$new" = "$old" ] || do_it "set $1 = $new" postconf -e "$1=$new"
}

install_transport() {
  # Whoever has a mailbox goes on getting mail in it. Without a table of mailboxes, anybody may have one.
  targets=$own_address
  if postfix_has virtual_mailbox_maps "$address" ||
    { postfix_has virtual_mailbox_domains "$domain" && [ -z "$(postconf -h virtual_mailbox_maps)" ]; }; then
    targets="$address, $targets"
  fi
  if postfix_has virtual_alias_maps "$address"; then
    say "note: $address is an alias in virtual_alias_maps. Add $own_address to its addresses there"
    targets=''
  fi
  {
    [ ! -f "$tables/aliases" ] || awk -v address="$address" '$1 != address' "$tables/aliases"
    [ -z "$targets" ] || say "$address $targets"
  } | sort | put "$tables/aliases" 644
  say "$own_address mailscout:" | put "$tables/transport" 644
  # Without a shell in between, Postfix lets mail wait if the command is missing.
  [ -n "$(postconf -M mailscout/unix 2>/dev/null)" ] || do_it 'add the service mailscout to master.cf' \
    postconf -M "mailscout/unix=mailscout unix - n n - 4 pipe flags=R user=$user argv=$command"
  set_table transport_maps transport
  set_table virtual_alias_maps aliases
  reload postfix
}

remove_transport() {
  set_table virtual_alias_maps
  set_table transport_maps
  do_it 'remove the service mailscout from master.cf' postconf -MX mailscout/unix
  reload postfix
  remove "$tables"
}

reload() { do_it "run $1 reload" "$1" reload || say 'note: the server is not running; start it'; }
