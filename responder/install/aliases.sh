# ---- the aliases file ------------------------------------------------------------------------------------

find_aliases() {
  named=''
  if has postconf; then
    named=$(postconf -h alias_maps | tr ', ' '\n' | sed -n 's/^[a-z]*:\(\/.*\)/\1/p' | head -n 1)
  fi
  for file in $named /etc/aliases /etc/mail/aliases; do
    aliases=$(readlink -f "$prefix$file" || true)
    if [ -f "$aliases" ]; then return; fi
  done
  aliases=/dev/null
}

# with_alias NAME: the aliases, where mail for this one goes to our user too; fails if there is no such alias.
with_alias() {
  awk -v name="$1" -v user="$alias_user" '
    { key = tolower($0); sub(/:.*/, "", key); gsub(/[ \t"]/, "", key) }
    !/^[# \t]/ && /:/ && key == name {
      found = 1
      if ($0 !~ "[:, \t]" user "([, \t]|$)") sub(/:[ \t]*/, ": " user ", ")
    }
    { print }
    END { exit !found }' "$aliases"
}

put_aliases() {
  if ! cmp -s "$work/aliases" "$aliases"; then
    if has newaliases; then undo_by newaliases; fi
    put "$aliases" <"$work/aliases"
    if has newaliases; then do_it 'run newaliases' newaliases; fi
  fi
}

# remove_alias [NAME]: takes our user out of this alias, or out of all.
remove_alias() {
  awk -v name="${1-}" -v user="$alias_user" '
    { key = tolower($0); sub(/:.*/, "", key); gsub(/[ \t"]/, "", key) }
    !/^[# \t]/ && (name == "" || key == name) { sub(": " user ", ", ": ") }
    { print }' "$aliases" >"$work/aliases"
  put_aliases
}
