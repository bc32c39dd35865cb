# ---- Postfix: the first of its alias tables leads to an address of ours, and that to a transport ---------

# Whether a single address is led to the responder by its user's .forward.
postfix_forwards() {
  address=$(cat "$work/addresses")
  class=$(say "${address##*@}" | domains classes) || exit 1
  aliased=$(printf '%s\n' "$address" "${address%@*}" "@${address##*@}" | domains aliased) || exit 1
  case $class in
    *' <local>') [ -z "$aliased" ] && ! postconf -h local_transport | grep -qv '^local' || return 1 ;;
    ?*) return 1 ;;
  esac
  case " $(postconf -h allow_mail_to_commands | tr ',' ' ') " in
    *' forward '*) ;;
    *) fail 'Postfix does not allow commands in .forward: postconf -e allow_mail_to_commands=alias,forward' ;;
  esac
  [ -z "$class$aliased" ] || return 0
  say "$address" >"$work/unanswered"
  say "note: Postfix does not host ${address##*@}. Add it to mydestination, or add to virtual_alias_maps:" \
    "$address ${address%%[+@]*}@localhost"
}

# Replies are sent with sendmail. This asks it for a session, and sends nothing.
check_postfix_user() {
  [ "$dry_run" = no ] && postconf -h authorized_submit_users | grep -qvx static:anyone || return 0
  ! as_user "$user" '"$1" -bs' "$(command -v sendmail)" 2>&1 </dev/null | grep -q 'not allowed' ||
    fail "$user may not send replies: add that user to authorized_submit_users of Postfix"
}

# Writes $work/addresses.list and $work/local-parts.list: the installed lists, with what was asked for.
extend_postfix_lists() {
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
  with_own_pipes <"$work/classed" >>"$work/dropping"
  {
    among "$work/dropping" <"$work/classed" | sed 's/$/<drop>/'
    except "$work/dropping" <"$work/classed"
  } | merged_list addresses >"$work/addresses.list"
  sed 's/$/ <chosen>/' "$work/local-parts" | merged_list local-parts >"$work/local-parts.list"
}

# The local addresses whose user runs the responder already. A copy for the user would get a second reply.
with_own_pipes() {
  cat >"$work/candidates"
  getent passwd | cut -d : -f 1 >"$work/users"
  sed -n 's/[+@].*<local>$//p' "$work/candidates" | sort -u | among "$work/users" | while read -r name; do
    if has_own_pipe "$name"; then grep "^${name}[+@].*<local>$" "$work/candidates"; fi
  done
}

# Makes Postfix use the lists in $work. Until the reload, mail for a new service waits in the queue.
install_postfix() {
  postconf -m | grep -q pipemap || fail 'virtual domains and lists need Postfix 3.0 or later'
  back_up_postfix
  before=$(changes)
  put_postfix_tables
  if [ "$service" = yes ]; then
    set_service mailscout lmtp "- - n - 10 lmtp $plain_lmtp"
    transport=mailscout:unix:$socket
  else
    # Without a shell in between, Postfix lets mail wait if the command is missing.
    set_service mailscout pipe "- n n - 4 pipe flags=R user=$alias_user argv=$command"
    transport=mailscout:
  fi
  if [ -s "$work/local-parts.list" ]; then
    set_service mailscout-domains spawn "- n n - 0 spawn user=$user argv=$library/domains serve"
    [ "$dry_run" = yes ] || as_user "$user" '"$1" serve' "$library/domains" </dev/null ||
      fail "Postfix's files of domains must be readable by $user"
  fi
  filter=mailscout-filter:unix:private/mailscout-return
  printf '%s\n' "responder@mailscout.invalid $transport" "filter.mailscout.invalid $filter" \
    ".filter.mailscout.invalid $filter" | put "$postfix_lists/transport" 644
  put_first transport_maps "texthash:$postfix_lists/transport"
  domains postfix-settings "$work/local-parts.list" >"$work/main.cf"
  say mailscout-filter_destination_recipient_limit=1 >>"$work/main.cf"
  set_parameters "virtual_alias_maps=$(first_in virtual_alias_maps "\$mailscout_maps")"
  set_filter_services
  [ "$(changes)" = "$before" ] || reload postfix
  remove "$postfix_lists/aliases"
  say 'note: run this again, without options, when you add or remove a lookup table in main.cf'
}

plain_lmtp='-o lmtp_tls_security_level=none -o lmtp_sasl_auth_enable=no'

# Where the test address shares its mail with a mailbox, alias or catch-all, Postfix passes the message to
# itself. This time it redirects a test to the responder, and routes all else as if we were not there.
# Only LMTP can use a private socket. For one recipient, it differs from SMTP only in the greeting.
set_filter_services() {
  set_service mailscout-filter lmtp \
    "- - n - 10 lmtp $plain_lmtp -o lmtp_generic_maps=regexp:$postfix_lists/unfilter"
  set_service mailscout-return smtpd "- - n - - smtpd$(printf ' -o %s' \
    "smtpd_command_filter=regexp:$postfix_lists/greeting" cleanup_service_name=mailscout-cleanup \
    receive_override_options=no_unknown_recipient_checks,no_milters message_size_limit=0 \
    smtpd_relay_restrictions=check_client_access,static:OK,reject smtpd_tls_security_level=none \
    smtpd_sasl_auth_enable=no smtpd_reject_unlisted_sender=no smtpd_client_event_limit_exceptions=static:all
    printf ' -o smtpd_%s_restrictions=' client helo sender recipient data end_of_data
    printf ' -o %s=' content_filter smtpd_proxy_filter smtpd_upstream_proxy_protocol \
      local_header_rewrite_clients)"
  # What the first pass has done must not happen twice.
  set_service mailscout-cleanup cleanup "n - n - 0 cleanup$(printf ' -o %s' \
    "header_checks=regexp:$postfix_lists/tests" message_size_limit=0
    printf ' -o %s=' mailscout_maps mime_header_checks nested_header_checks body_checks always_bcc \
      sender_bcc_maps recipient_bcc_maps canonical_maps sender_canonical_maps recipient_canonical_maps \
      masquerade_domains)"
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
  ! postqueue -p 2>/dev/null | grep -q 'filter[.]mailscout[.]invalid' ||
    fail 'the queue has mail for filter.mailscout.invalid, which would bounce: release or flush it first'
  put_first transport_maps
  put_first virtual_alias_maps
  do_it 'remove the mailscout_ parameters' \
    postconf -X mailscout_facts mailscout_verdict mailscout_maps mailscout-filter_destination_recipient_limit
  do_it 'remove the mailscout services from master.cf' postconf -MX mailscout/unix mailscout-filter/unix \
    mailscout-return/unix mailscout-cleanup/unix mailscout-domains/unix
  reload postfix
  remove "$postfix_lists"
}
