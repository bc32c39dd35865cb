# The program and its configuration.

# Why this Node.js will not do; nothing if it will.
node_fault() {
  if [ "${node#/}" = "$node" ] || ! version=$("$node" -p 'parseInt(process.versions.node)'); then
    say "there is no Node.js${node:+ at the absolute path $node}"
  elif [ "$version" -lt 18 ]; then
    say "$node is Node.js $version, but 18 or later is needed"
  elif ! as_user nobody '"$1" --version' "$node" >/dev/null 2>&1; then
    say "only root can run $node"
  fi
}

choose_form() {
  # SELinux lets a pipe run Node only without its compiler.
  program=$library/mailscout-responder.cjs flags=--jitless asked=$node
  case $given_program in *.sh) asked=none ;; esac
  if [ "$asked" != none ]; then
    [ -n "$node" ] || node=$(command -v node || command -v nodejs || true)
    fault=$(node_fault)
    [ -n "$fault" ] || return 0
    [ -z "$asked$given_program" ] || fail "$fault: install one for all users, or specify another with --node"
    say "$fault: using the sh version, which has no doctor command"
  fi
  openssl version 2>/dev/null | grep -q '^OpenSSL [3-9]' ||
    fail 'Node.js 18+ or OpenSSL 3+ is needed: apt-get install nodejs, or dnf install nodejs'
  program=$library/mailscout-responder.sh flags='' node=/bin/sh
  # The Debian package's file is used in place, so that apt updates it.
  case $given_program in /usr/share/mailscout-responder/*) program=$given_program ;; esac
}

fetch_program() {
  url=$from/${program##*/}
  if [ -n "$given_program" ]; then
    cp "$given_program" "$work/program"
  elif has curl; then
    curl -fsSL -o "$work/program" "$url" || fail "$url cannot be downloaded"
  elif has fetch && ! has wget; then
    fetch -q -o "$work/program" "$url" || fail "$url cannot be downloaded"
  else
    wget -q -O "$work/program" "$url" || fail "$url cannot be downloaded"
  fi
  found=$(if has sha256sum; then sha256sum; else openssl dgst -sha256 -r; fi <"$work/program" | cut -c 1-64)
  case ,${sha256:-$found}, in
    *",$found,"*) ;;
    *) fail "this is not the expected program: its SHA-256 is $found, not $sha256" ;;
  esac
  "$node" "$work/program" --version | grep -q '^mailscout-responder' || fail 'this is not the responder'
}

# Also of a file that Windows has saved.
settings() { [ ! -f "$config" ] || LC_ALL=C tr -d '\000\r' <"$config" | LC_ALL=C sed '1s/^[^ -~]*//'; }

# The settings that are there, with ours added. A trial under another folder must not remember in /var/lib.
merged_config() {
  settings | awk -v keys="$root_keys" -v domains="$return_domains" -v address="$address" \
    -v state="${prefix:+$state}" -v sender="$envelope_from" '
    function add(name, value) {
      if (!index(text, "\"" name "\"")) sub(/[{]/, "{\n  \"" name "\": " value (text ~ /:/ ? "," : ""), text)
    }
    function extend(name, values,   items, count, at, list, before) {
      add(name, "[]")
      count = split(values, items, /[ ,]+/)
      for (at = 1; at <= count; at++) {
        if (!match(text, "\"" name "\"[ \t\n]*:[ \t\n]*[[]([ \t\n,]*\"[^\"]*\")*")) exit 1
        list = substr(text, RSTART, RLENGTH); before = substr(text, 1, RSTART + RLENGTH - 1)
        if (items[at] != "" && !index(list, "\"" items[at] "\""))
          text = before (list ~ /"$/ ? ", " : "") "\"" items[at] "\"" substr(text, RSTART + RLENGTH)
      }
    }
    { text = text $0 "\n" }
    END {
      if (NR == 0) text = "{\n}\n"
      if (text !~ /^[ \t\n]*[{].*[}][ \t\n]*$/) exit 1
      if (state != "") add("state_dir", "\"" state "\"")
      # Settings without any address mean all whose mail comes here.
      if (NR == 0 || sender != "" || text ~ /"addresses"[ \t\n:]*[[][ \t\n]*"/) extend("addresses", address)
      if (sender != "") {
        add("envelope_from", "\"\"")
        sub(/"envelope_from"[ \t\n:]*"[^"]*"/, "\"envelope_from\": \"" sender "\"", text)
      }
      extend("return_domains", domains)
      extend("root_keys", keys)
      printf "%s", text
    }'
}

# What the mail server runs.
launcher() {
  limit=''
  if has timeout; then limit='timeout -k 1 9'; fi
  cat <<END
#!/bin/sh
# Runs the Mailscout responder. Written by install.sh, which writes it anew.
node='$node'
flags='$flags'
program='$program'
state='$state'
limit='$limit'
END
  if [ -n "$prefix" ]; then say "export MAILSCOUT_RESPONDER_CONFIG='$config'"; fi
  cat <<'END'
case ${1-pipe} in
  pipe) ;;
  *) exec "$node" "$program" "$@" ;;
esac

# For a mail on standard input the status is 0, or 75 for "again later", whatever becomes of Node.
# The shell itself must say nothing either, as it does of a program that was killed.
exec 3>&2 2>/dev/null
words=$($limit "$node" $flags "$program" 2>&1 3>&-)
status=$?
[ $status -ne 0 ] || exit 0

for folder in "$state" "${HOME:-/nonexistent}/.mailscout-responder"; do
  [ -w "$folder" ] || continue
  log=$folder/pipe.log
  [ ! -f "$log" ] || [ "$(wc -c <"$log")" -lt 1000000 ] || mv -f "$log" "$log.1"
  printf '%s status %s: %s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$status" "$words" >>"$log"
  break
done

if [ $status -ne 75 ]; then
  # Node did not start, or crashed. Mail of others must not wait for it: in the end it would bounce. A mail is
  # of others if all of it is still here to be read, from its first header on, and it does not name us.
  LC_ALL=C awk '
    NR == 1 && !/^(From |[!-9;-~]+:)/ { ours = 1 }
    tolower($0) ~ /mailscout/ { ours = 1 }
    END { exit NR == 0 || ours }' && exit 0
  words="4.3.0 mailscout-responder: $node does not run the program, see pipe.log in $state"
fi
# Postfix reads a status at the beginning. Node may have put a warning before it.
case $words in *'4.3.0 '*) words="4.3.0 ${words#*4.3.0 }" ;; esac
printf '%s\n' "$words" >&3
exit 75
END
}

make_state() {
  mkdir -p "$state"
  chmod 700 "$state"
  chown "$user" "$state"
  label "$state"
}
