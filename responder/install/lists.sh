# ---- what Postfix and Exim share: two lists of lines "KEY VALUE", `addresses` and `local-parts` ----------

# This program stays on the server, for Postfix and for the doctor.
domains_program() {
  cat <<'END_OF_PROGRAM'
#INCLUDE domains/main.sh
END_OF_PROGRAM
}
domains() { /bin/sh "$work/domains" --system "$system" "$@"; }

lists_folder() { if [ "$system" = exim ]; then say "$exim_lists"; else say "$postfix_lists"; fi; }

# routed NAME: the keys of the installed list.
routed() { keys "$postfix_lists/$1" && keys "$exim_lists/$1"; }

# merged_list NAME: the installed list, with the lines of standard input added or replacing their keys'.
merged_list() {
  cat >"$work/added"
  {
    cat "$work/added"
    [ ! -f "$(lists_folder)/$1" ] || except "$work/added" <"$(lists_folder)/$1"
  } | sort
}

# Takes what was asked for out of this installed list, if there is one.
shorten_list() {
  [ -f "$1" ] || return 0
  except "$work/addresses" <"$1" | except "$work/local-parts" >"$work/shorter"
  put "$1" <"$work/shorter"
}

# Sets `size` to the number of addresses that may be tested.
measure_server() {
  size=$({ setting addresses && cat "$work/addresses"; } | lower | sort -u | count)
  names=$({ routed local-parts && cat "$work/local-parts"; } | sort -u | count)
  [ "$names" -gt 0 ] || return 0
  domains list >"$work/hosted" 2>"$work/unlisted" || fail "$(cat "$work/unlisted")"
  say "hosted domains: $(count "$work/hosted")"
  if [ -s "$work/unlisted" ]; then
    say "note: the domains in $(tr '\n' ' ' <"$work/unlisted")cannot be counted, but are answered too." \
      "For thousands of them, add --service and set replies_per_hour in $config"
  fi
  size=$((size + names * $(count "$work/hosted")))
}

# Asks the mail server where each address would go. Nothing is sent.
check_lists() {
  [ "$dry_run" = no ] || return 0
  domains verdicts <"$work/addresses" >"$work/verdicts"
  sed -n 's/ foreign$//p' "$work/verdicts" >"$work/foreign"
  refuse_foreign
  sed -n 's/ copy$//p' "$work/verdicts" >>"$work/keeping"
  domains report /dev/null "$work/verdicts" || fail "$system does not deliver test messages to the responder; the reason is above"
  domains unanswered <"$work/verdicts" >"$work/unanswered"
}

refuse_foreign() {
  [ -s "$work/foreign" ] || return 0
  sed 's/^/  /' "$work/foreign" >&2
  fail "$system does not host the domain of the addresses above"
}
