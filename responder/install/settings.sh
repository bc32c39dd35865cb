# ---- responder.json, edited in $work/config and checked before it replaces the old one -------------------

read_settings() {
  if [ -s "$config" ]; then
    tr -d '\r' <"$config" | plain_text >"$work/config"
  else
    say '{}' >"$work/config"
  fi
}

# json NAME [FILE]: prints the texts or the number in a setting. With a file, prints all settings instead,
# with that file as the value of this one. Fails unless they look like JSON.
json() {
  awk -v name="$1" -v file="${2-}" '
    function copy(text) { if (file != "") printf "%s%s", space, text; space = "" }
    function put_value(   line) {
      copy("\"" name "\": ")
      while (file != "" && (getline line < file) > 0) {
        sub(/\n$/, "", line)
        printf "%s%s", (quotes++ ? "\"" : ""), line
      }
    }
    # Records are in turn what is outside and inside of quotes.
    BEGIN { RS = "\"" }
    NR % 2 == 0 {
      if (depth == 1 && last != ":" && $0 == name) { inside = found = 1; put_value() }
      else if (!inside) copy("\"" $0 "\"")
      else if (file == "") print
      last = "\""
      next
    }
    {
      for (at = 1; at <= length($0); at++) {
        char = substr($0, at, 1)
        if (char ~ /[ \t\n]/) { if (!inside) space = space char; continue }
        if (depth == 1 && char == "}") {
          if (!found) { space = (last == "{" ? "" : ",") "\n  "; put_value() }
          if (!found || inside) space = "\n"
        }
        if (depth == 1 && index(",}", char)) inside = 0
        depth += (index("[{", char) > 0) - (index("]}", char) > 0)
        if (!inside) copy(char)
        else if (file == "" && char ~ /[0-9.eE+]/) printf "%s", char
        last = char
      }
    }
    END { space = ""; copy("\n"); exit depth != 0 || last != "}" }' "$work/config"
}

setting() { json "$1" || true; }

# set_setting NAME: to the JSON on standard input.
set_setting() {
  cat >"$work/value"
  json "$1" "$work/value" >"$work/config.new"
  mv "$work/config.new" "$work/config"
}

# set_list NAME: to the lines of standard input, without repeats.
set_list() {
  awk 'NF && !seen[$0]++' >"$work/list"
  setting "$1" | cmp -s - "$work/list" ||
    awk '{ printf "%s\n    \"%s\"", (NR > 1 ? "," : "["), $0 } END { print NR ? "\n  ]" : "[]" }' \
      "$work/list" | set_setting "$1"
}

# extend_list NAME: by the lines of standard input.
extend_list() {
  cat >"$work/more"
  [ ! -s "$work/more" ] || { setting "$1" && cat "$work/more"; } | set_list "$1"
}

# Settings without any address mean all whose mail comes here.
answers_any() { [ -s "$config" ] && [ -z "$(setting addresses)$(setting local_parts)" ]; }

require_json() { json root_keys >/dev/null || fail "$config cannot be extended: is it JSON?"; }

merge_settings() {
  require_json
  if [ "$replace_keys" = yes ]; then
    say "$root_keys" | items | set_list root_keys
  else
    say "$root_keys" | items | extend_list root_keys
  fi
  say "$return_domains" | items | extend_list return_domains
  if [ -n "$envelope_from" ] || ! answers_any; then
    routed addresses | cat - "$work/addresses" | extend_list addresses
    routed local-parts | cat - "$work/local-parts" | extend_list local_parts
  fi
  [ -z "$envelope_from" ] || say "\"$envelope_from\"" | set_setting envelope_from
  # A trial under another folder must not remember in /var/lib.
  [ -z "$prefix" ] || [ -n "$(setting state_dir)" ] || say "\"$state\"" | set_setting state_dir
  kept_state=$(setting state_dir)
  state=${kept_state:-$state}
}

# raise_reply_limit ADDRESSES: one test a minute for each, which is five times the Quick preset.
raise_reply_limit() {
  now=$(setting replies_per_hour | awk '$1 > 30000 { printf "%d", $1 }')
  wanted=$(($1 < 100000 ? $1 * 60 : 6000000))
  [ "$wanted" -le "${now:-30000}" ] || say "$wanted" | set_setting replies_per_hour
}

# check_settings COMMAND…: asks the responder that will have to read them.
check_settings() {
  said=$(MAILSCOUT_RESPONDER_CONFIG=$work/config "$@" check-settings 2>&1 </dev/null) && return
  [ $? != 78 ] ||
    fail "the responder would reject its new settings: $(say "$said" | sed "s#$work/config#$config#")"
  if [ -n "$(setting local_parts)$(setting replies_per_hour)" ] || [ "$(setting addresses | count)" -gt 50 ]
  then
    fail 'this responder is too old for a local part or more than 50 addresses: update it with --from'
  fi
  say 'note: this responder is too old to check its settings'
}
