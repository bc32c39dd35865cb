# ---- uninstalling: what leads mail to the responder goes first -------------------------------------------

# Writes what is installed, and what would be left, to files in $work.
find_left() {
  if has_targets; then require_json; fi
  { setting addresses && routed addresses; } | items | lower >"$work/installed"
  { setting local_parts && routed local-parts; } | items | lower | tr -d @ >"$work/installed-names"
  if has_targets && ! answers_any; then
    { except "$work/installed" <"$work/addresses" && except "$work/installed-names" <"$work/local-parts"; } |
      sed 's/^/note: not installed for /'
  fi
  except "$work/addresses" <"$work/installed" >"$work/left"
  except "$work/local-parts" <"$work/installed-names" >"$work/left-names"
}

run_uninstall() {
  find_left
  # Empty lists would mean any address.
  if has_targets && { answers_any || [ -s "$work/left" ] || [ -s "$work/left-names" ]; }; then
    remove_targets
    [ "$reporter" != no ] || remove_reporter
  else
    remove_reporter
    remove_responder
  fi
  keep_changes
}

remove_from_user() {
  user=$1 home=$(user_field "$1" 6)
  remove_forward
  set_rules .procmailrc
  set_rules .mailfilter
}

# Of the addresses on standard input, the names that a user or an alias has.
local_names() {
  { cut -d : -f 1 "$prefix/etc/passwd" "$aliases" && getent passwd | cut -d : -f 1; } | lower >"$work/users"
  names | among "$work/users"
}

remove_targets() {
  if [ -d "$postfix_lists" ]; then remove_from_postfix; fi
  for list in addresses local-parts; do shorten_list "$exim_lists/$list"; done
  if [ -d "$sieve_scripts" ]; then
    while read -r address; do
      remove "$sieve_scripts/$address.sieve" "$sieve_scripts/$address.svbin"
    done <"$work/addresses"
  fi
  # A user's pipe serves that name at every local domain.
  cat "$work/left" "$work/left-names" | names >"$work/needed"
  for name in $(cat "$work/addresses" "$work/local-parts" | local_names | except "$work/needed"); do
    remove_alias "$name"
    remove_from_user "$name"
  done
  undo_by restart_services
  if [ -s "$config" ] && ! answers_any; then
    set_list addresses <"$work/left"
    set_list local_parts <"$work/left-names"
    put "$config" <"$work/config"
  fi
  restart_services
  say 'the responder stays installed for the other addresses'
}

remove_responder() {
  remove_alias
  if [ -d "$postfix_lists" ]; then
    back_up_postfix
    remove_postfix
  fi
  if [ -d "$exim_lists" ]; then remove_exim; fi
  if [ -f "$sieve_settings" ]; then remove_sieve; fi
  remove_service
  for name in $(cat "$work/installed" "$work/installed-names" | local_names) "$alias_user"; do
    remove_from_user "$name"
  done
  for folder in $smrsh_folders /usr/local/bin; do remove "$prefix$folder/mailscout-responder"; done
  remove "$library"
  [ "$keep_data" = yes ] || remove "$config" "$state"
  [ "$dry_run" = yes ] || rmdir "${config%/*}" 2>/dev/null || true
}
