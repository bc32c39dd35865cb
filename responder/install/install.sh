# ---- installing ------------------------------------------------------------------------------------------

find_system() {
  case $(readlink -f "$(command -v sendmail)" || true) in
    *exim*) system=exim ;;
    *smtpctl* | *opensmtpd*) system=opensmtpd ;;
    *sendmail.sendmail) system=sendmail ;;
    *)
      if has postconf; then
        system=postfix
      elif has exim4 || has exim; then
        system=exim
      elif [ -f "$prefix/etc/mail/sendmail.cf" ]; then
        system=sendmail
      else
        fail 'no mail server found: specify it with --system'
      fi
      ;;
  esac
}

# Sets `way` to how mail gets to the responder: by the server's lists, or by what each user has.
choose_way() {
  if ! has_targets && [ -z "$system" ]; then
    way=none
    if [ -d "$postfix_lists" ]; then system=postfix way=lists; fi
    if [ -d "$exim_lists" ]; then system=exim way=lists; fi
    return
  fi
  [ -n "$system" ] || find_system
  case $system in
    postfix | exim) if needs_lists; then way=lists; else way=forward; fi ;;
    sendmail | opensmtpd) way=forward ;;
    sieve | procmail | maildrop) way=$system ;;
    *) fail "unknown system $system: see --help" ;;
  esac
  say "mail server: $system"
  [ "$way" != lists ] || return 0
  [ ! -s "$work/local-parts" ] || fail "--local-part needs Postfix or Exim. For $system, list the addresses"
  [ "$service" != yes ] || fail '--service needs Postfix or Exim'
  # Dovecot runs every script for every message, and each name needs a user.
  if [ "$way" = sieve ]; then
    [ "$({ find "$sieve_scripts" -name '*.sieve' 2>/dev/null | sed 's#.*/##; s/[.]sieve$//'
      cat "$work/addresses"; } | sort -u | count)" -le 100 ] ||
      fail 'Sieve takes at most 100 addresses: install for Postfix or Exim instead'
  else
    [ "$(names <"$work/addresses" | count)" -le 100 ] ||
      fail "$system takes at most 100 different names before the @: use the same name at each domain"
  fi
}

needs_lists() {
  if [ -s "$work/local-parts" ] || [ "$(count "$work/addresses")" != 1 ]; then return 0; fi
  if [ "$copies" = --drop-tests ] || [ "$service" = yes ]; then return 0; fi
  [ -z "$(among "$(lists_folder)/addresses" <"$work/addresses")" ] || return 0
  [ "$system" = postfix ] && ! postfix_forwards
}

# Mail for scout+tests@acme.example is delivered to scout.
names() { sed 's/[+@].*//' | sort -u; }
addresses_of() { awk -F '[+@]' -v name="$1" '$1 == name' "$work/addresses"; }

install_for_users() {
  for name in $(names <"$work/addresses"); do
    if with_alias "$name" >"$work/aliases"; then use_user "$alias_user"; else use_user "$name"; fi
    case $way in
      forward) install_forward ;;
      procmail) set_rules .procmailrc "$(procmail_rules)" ;;
      maildrop) set_rules .mailfilter "$(maildrop_rules)" ;;
    esac
    [ "$user" != "$name" ] || continue
    keeps_tests "$name"
    put_aliases
  done
  if [ "$system" = sendmail ] && [ "$dry_run" = no ]; then check_sendmail_routes; fi
}

# Makes the mail server use the lists in $work.
install_lists() {
  use_user "$alias_user"
  put "$library/domains" 755 <"$work/domains"
  if [ "$system" = exim ]; then
    install_service "$alias_user"
    install_exim
  else
    install_service "$(id -gn "$(postconf -h mail_owner)")"
    install_postfix
  fi
  [ "$service" = yes ] || remove_service
}

# Everything that can be checked first is, and what leads mail to the responder comes last.
install_all() {
  for file in homes keeping trial; do : >"$work/$file"; done
  size=$(setting addresses | count)
  if [ "$way" = lists ]; then
    "extend_${system}_lists"
    measure_server
    choose_service
  fi
  raise_reply_limit "$size"
  if [ -n "$program" ]; then check_settings "$node" "$work/program"; else check_settings "$command"; fi

  undo_by restart_services
  before=$(changes)
  [ -z "$program" ] || install_program
  put "$config" 644 <"$work/config"
  [ "$(changes)" = "$before" ] || restart_services
  case $way in
    none) ;;
    lists)
      install_lists
      check_lists
      ;;
    sieve) install_sieve ;;
    *) install_for_users ;;
  esac
}

run_install() {
  if [ ! -s "$config" ] && { ! has_targets || [ -z "$root_keys" ] || [ -z "$return_domains" ]; }; then
    fail '--address, --root-keys and --return-domains are needed: the dashboard shows them for your monitor'
  fi
  [ -n "$from$given_program" ] || [ -x "$command" ] || fail 'specify the program with --from or --program'
  : >"$work/unanswered"
  check_stack
  choose_way
  [ "$way $service" != 'none yes' ] || fail '--service needs an address or a local part to apply to'
  if [ -n "$from$given_program" ]; then
    choose_form
    fetch_program
  else
    program='' node=$(sed -n "s/^node='\(.*\)'$/\1/p" "$command")
  fi
  merge_settings
  install_all
  if [ "$system $way" = 'exim forward' ] && ! exim_forwards; then
    say 'Exim does not run the pipe in .forward for this address, so it gets a router instead'
    undo_changes
    way=lists
    install_all
  fi
  try_route
  apply_reporter
  keep_changes
  report_copies
  [ "$dry_run" = no ] || return 0
  report_result
  post_first_report
  if [ "$wait_s" -gt 0 ] && has_targets; then await_tests; fi
}

report_copies() {
  [ -s "$work/keeping" ] && [ "$copies" != --keep-copies ] || return 0
  say 'note: the mailbox or alias of these addresses also gets each test message, 288 a day at 5 minutes:'
  sort -u "$work/keeping" | sed 's/^/  /'
  case $system in
    postfix | exim) say 'To keep them out, run this again with --drop-tests. All other mail still arrives.' ;;
    *) say 'To keep them out, test an address that has no mailbox.' ;;
  esac
}

report_result() {
  if [ -s "$work/unanswered" ]; then
    say "installed, but $(count "$work/unanswered") of the addresses will not be answered yet; see above"
  elif [ "$is_trial_missing" = yes ]; then
    say 'installed, but the trial message has not arrived; see above'
  elif has_targets; then
    say "installed for $(targets)"
  else
    say 'the installation is up to date'
  fi
}
