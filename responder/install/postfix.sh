# ---- Postfix: the first of its alias tables leads to an address of ours, and that to a transport ---------

# Whether a single address can be led to the responder by its user's .forward.
postfix_forwards() {
  address=$(cat "$work/addresses")
  class=$(say "${address##*@}" | domains classes) || exit 1
  case $class in *' <mailboxes>' | *' <aliases>') return 1 ;; esac
  case " $(postconf -h allow_mail_to_commands | tr ',' ' ') " in
    *' forward '*) ;;
    *) fail 'Postfix does not allow commands in .forward: postconf -e allow_mail_to_commands=alias,forward' ;;
  esac
  [ -n "$class" ] ||
    say "note: ${address##*@} is not in mydestination of Postfix. If its mail is not for users of this" \
      "server, add to virtual_alias_maps: $address ${address%%[+@]*}@localhost"
}

# Writes $work/addresses.list and $work/local-parts.list: the installed lists, with what was asked for.
extend_postfix_lists() {
  [ "$copies" != --drop-tests ] || [ -n "$(postconf -h recipient_delimiter)" ] ||
    fail '--drop-tests passes other mail on as NAME+kept@DOMAIN, so set: postconf -e recipient_delimiter=+'
  # Versions up to 0.4 had a table `aliases` instead.
  keys "$postfix_lists/aliases" | cat - "$work/addresses" | sort -u >"$work/listed"
  sed 's/.*@//' "$work/listed" | sort -u | domains classes >"$work/classes"
  awk -v file="$work/classes" 'BEGIN { while ((getline < file) > 0) class[$1] = $2 }
    { domain = $0; sub(/.*@/, "", domain); print $0, "<listed>" class[domain] }' "$work/listed" \
    >"$work/classed"
  sed -n 's/ <listed>$//p' "$work/classed" | among "$work/addresses" >"$work/foreign"
  refuse_foreign
  case $copies in
    --drop-tests) cat "$work/addresses" ;;
    '') grep -s '<drop>' "$postfix_lists/addresses" || true ;;
  esac >"$work/dropping"
  {
    among "$work/dropping" <"$work/classed" | sed 's/$/<drop>/'
    except "$work/dropping" <"$work/classed" | without_own_pipes
  } | merged_list addresses >"$work/addresses.list"
  sed 's/$/ <chosen>/' "$work/local-parts" | merged_list local-parts >"$work/local-parts.list"
}

# Leaves out local addresses whose user runs the responder already: they would get two replies.
without_own_pipes() {
  cat >"$work/candidates"
  getent passwd | cut -d : -f 1 >"$work/users"
  sed -n 's/[+@].*<local>$//p' "$work/candidates" | sort -u | among "$work/users" | while read -r name; do
    if has_own_pipe "$name"; then grep "^${name}[+@].*<local>$" "$work/candidates"; fi
  done >"$work/piped"
  except "$work/piped" <"$work/candidates"
}

# Makes Postfix use the lists in $work. What others refer to is set up first.
install_postfix() {
  postconf -m | grep -q pipemap || fail 'virtual domains and lists need Postfix 3.0 or later'
  back_up_postfix
  before=$(changes)
  put_postfix_tables
  filter_program | put "$library/filter" 755
  if [ "$service" = yes ]; then
    # A catch-all's message must not bounce because the responder lacks an extension of SMTP.
    set_service mailscout lmtp '- - n - 10 lmtp -o smtputf8_enable=no -o lmtp_tls_security_level=none'
    transport=mailscout:unix:$socket
  else
    # Without a shell in between, Postfix lets mail wait if the command is missing.
    set_service mailscout pipe "- n n - 4 pipe flags=R user=$alias_user argv=$command"
    transport=mailscout:
  fi
  set_service mailscout-filter pipe \
    "- n n - 10 pipe null_sender= user=$alias_user argv=$library/filter \${sender} \${recipient}"
  [ ! -s "$work/local-parts.list" ] ||
    set_service mailscout-domains spawn "- n n - 0 spawn user=$alias_user argv=$library/domains serve"
  printf '%s\n' "responder@mailscout.invalid $transport" 'filter.mailscout.invalid mailscout-filter:' \
    '.filter.mailscout.invalid mailscout-filter:' | put "$postfix_lists/transport" 644
  put_first transport_maps "texthash:$postfix_lists/transport"
  domains postfix-settings "$work/local-parts.list" >"$work/main.cf"
  set_parameters "virtual_alias_maps=$(first_in virtual_alias_maps "\$mailscout_maps")"
  [ "$(changes)" = "$before" ] || reload postfix
  remove "$postfix_lists/aliases"
}

back_up_postfix() {
  undo_by quietly postfix reload
  folder=$(postconf -h config_directory)
  for file in main.cf master.cf; do back_up "$(readlink -f "$folder/$file")"; done
  back_up "$postfix_lists"
}

# change_postfix WORDS ARGUMENT…: runs postconf. It only counts as a change: `back_up_postfix` undoes it.
change_postfix() {
  words=$1
  shift
  undo_by true
  do_it "$words" postconf "$@"
}

# set_service NAME COMMAND REST: one that runs this command already may have been tuned, and stays.
set_service() {
  [ "$(postconf -M "$1/unix" 2>/dev/null | awk '{ print $8 }')" = "$2" ] ||
    change_postfix "add the service $1 to master.cf" -M "$1/unix=$1 unix $3"
}

# first_in SETTING [TABLE]: its value with our table before the others, or without ours.
first_in() {
  rest=$(postconf -h "$1" | sed -e "s#texthash:$postfix_lists/[a-z]*[, ]*##" -e 's/[$]mailscout_maps[, ]*//')
  say "${2:+$2${rest:+, }}$rest"
}
put_first() {
  new=$(first_in "$@")
  [ "$new" = "$(postconf -h "$1")" ] || change_postfix "set $1 = $new" -e "$1=$new"
}

# Sets the lines of $work/main.cf and its argument in one step, because they refer to each other.
set_parameters() {
  say "$1" >>"$work/main.cf"
  ! domains postfix-has <"$work/main.cf" || return 0
  words="set ${1%%=*} = ${1#*=}, and the mailscout_ parameters"
  set --
  while read -r line; do set -- "$@" "$line"; done <"$work/main.cf"
  change_postfix "$words" -e "$@"
}

remove_from_postfix() {
  back_up_postfix
  for list in addresses aliases local-parts; do shorten_list "$postfix_lists/$list"; done
  [ ! -f "$postfix_lists/addresses" ] || index_addresses
  reload postfix
}

remove_postfix() {
  put_first transport_maps
  put_first virtual_alias_maps
  do_it 'remove the mailscout_ parameters' postconf -X mailscout_facts mailscout_verdict mailscout_maps
  do_it 'remove the mailscout services from master.cf' \
    postconf -MX mailscout/unix mailscout-filter/unix mailscout-domains/unix
  reload postfix
  remove "$postfix_lists"
}

filter_program() {
  cat <<'END_OF_PROGRAM'
#INCLUDE programs/filter.sh
END_OF_PROGRAM
}
