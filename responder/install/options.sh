# ---- options ---------------------------------------------------------------------------------------------

usage() {
  cat <<'END'
sh install.sh (--address scout@acme.example | --addresses-from FILE | --local-part scout)…
              --root-keys KEY --return-domains DOMAIN[,DOMAIN…] (--from URL | --program FILE)
sh install.sh --reporter URL [--return-domains DOMAIN[,DOMAIN…]]
sh install.sh --uninstall [--address ADDRESS | --addresses-from FILE | --local-part NAME]…
sh install.sh --leave [--address ADDRESS | --addresses-from FILE | --reporter-fingerprint HEX]…

A later run needs only the options that change something.

  --address            a test address on this server; may be repeated
  --addresses-from     a file of test addresses, or - for standard input; at most 50000 in all
  --local-part         answer this name at every domain that Postfix or Exim hosts, now or later
  --root-keys          the installation's public root keys, comma-separated
  --replace-root-keys  trust only those keys, and drop any other
  --return-domains     the domains that replies may be sent to, comma-separated
  --from               where to download the program: https://mailscout.example/responder
  --program            a local copy of the program, if this server cannot download it
  --sha256             the program's expected SHA-256; comma-separated for the Node.js and sh versions.
                       Without it, the program must be the one that was built with this script
  --system             postfix, exim, sendmail or opensmtpd, if detection picks the wrong one;
                       sieve, procmail or maildrop, if that delivers the mail
  --node               the path of Node.js, if it is not found; "none" for the sh version (needs OpenSSL 3)
  --envelope-from      the envelope sender of replies, where the null sender is rejected
  --keep-copies        keep a copy of each test message in the mailbox
  --drop-tests         keep test messages out of an existing mailbox; it still gets all other mail
  --service            run as a systemd service, which is the default from 1000 domains; or --no-service
  --reporter URL       report on the queue and our test messages every minute; needs Postfix or Exim
  --no-reporter        remove the reporter
  --wait SECONDS       wait for a test of each given address, and report the result
  --request-test TOKEN with --wait and --from: ask Mailscout for that test at once
  --force              install although a panel or mail stack would undo it
  --dry-run            show what would be done without changing anything
  --uninstall          remove the given addresses, or everything if none is given or left
  --leave              remove only what one customer has: the given addresses, and a reporter with one
                       of the given --reporter-fingerprint. The responder goes with its last address
  --keep-data          with --uninstall or --leave: keep the settings and logs
END
}

root_keys='' return_domains='' from='' given_program='' system='' node='' wait_s=0
# The build fills in the SHA-256 of its two programs. The Debian package, which dpkg checks, empties it.
sha256='BUILT_SHA256'
reporter='' envelope_from='' copies='' service='' replace_keys=no dry_run=no uninstall=no keep_data=no
force=no leave=no fingerprints='' test_token=''

# Also writes what was asked for to $work/addresses and $work/local-parts, sorted and in lower case.
read_options() {
  : >"$work/addresses"
  : >"$work/local-parts"
  while [ $# -gt 0 ]; do
    case $1 in
      --keep-copies | --drop-tests)
        [ "${copies:-$1}" = "$1" ] || fail '--keep-copies and --drop-tests exclude each other'
        copies=$1
        ;;
      --service) service=yes ;;
      --no-service) service=no ;;
      --no-reporter) reporter=no ;;
      --replace-root-keys) replace_keys=yes ;;
      --force) force=yes ;;
      --dry-run) dry_run=yes ;;
      --uninstall) uninstall=yes ;;
      --leave) uninstall=yes leave=yes ;;
      --keep-data) keep_data=yes ;;
      --help) usage && exit 0 ;;
      *)
        [ $# -ge 2 ] || fail "unknown option $1, or its value is missing; see --help"
        read_value "$1" "$2"
        shift
        ;;
    esac
    shift
  done
  for list in addresses local-parts; do sort -u -o "$work/$list" "$work/$list"; done
  check_options
}

read_value() {
  case $1 in
    --address) say "$2" | add_items "$work/addresses" "$1" ;;
    --addresses-from)
      cat -- "$2" >"$work/file" || fail "$2 cannot be read"
      plain_text <"$work/file" | sed -e '/^[[:space:]]*#/d' >"$work/lines"
      ! grep -m 1 '[^[:print:][:space:]]' "$work/lines" >&2 ||
        fail "$2 has a character that is not ASCII, in the line above. Write domains in their xn-- form"
      add_items "$work/addresses" "$2" <"$work/lines"
      ;;
    --local-part) say "${2%@}" | add_items "$work/local-parts" "$1" ;;
    --root-keys) root_keys="$root_keys,$2" ;;
    --return-domains) return_domains="$return_domains,$2" ;;
    --from) from=${2%/} ;;
    --program) given_program=$2 ;;
    --sha256) sha256=$2 ;;
    --system) system=$2 ;;
    --node) node=$2 ;;
    --envelope-from) envelope_from=$(say "$2" | lower) ;;
    --reporter) check_reporter_option "$2" && reporter=$2 ;;
    --reporter-fingerprint) fingerprints="$fingerprints,$2" ;;
    --wait) wait_s=$2 ;;
    --request-test) test_token=$2 ;;
    *) fail "unknown option $1; see --help" ;;
  esac
}

# Text as Windows or a Mac has saved it, without byte-order mark.
plain_text() { tr -d '\000' | tr '\r' '\n' | sed "1s/^[$(printf '\357\273\277\376\377')]\{2,3\}//"; }

# Items as people write or export them, one per line. Beside <an address>, words without an @ are a name.
items() {
  awk '{ has_name = gsub(/</, " <"); gsub(/[,;">]/, " ") }
    { for (at = 1; at <= NF; at++) if (sub(/^</, "", $at) || !has_name || $at ~ /@/) print $at }'
}

# add_items FILE SOURCE. An empty list is refused: with --uninstall it would mean everything.
add_items() {
  items | lower | sed -e 's/^mailto://' -e 's/[.]$//' >"$work/items"
  [ -s "$work/items" ] || fail "$2 is empty"
  cat "$work/items" >>"$1"
}

check_options() {
  fault=$(awk '
    function refuse(text) { print text; exit }
    FILENAME ~ /addresses$/ && !/^[^@]+@[^@]+$/ { refuse("this is not a mail address: " $0) }
    FILENAME ~ /parts$/ && /[@+]/ { refuse("--local-part takes a name like scout, not " $0) }
    /[\\\/]/ || /@.*[$%&*!|`(){}<>=]/ { refuse("use a test address without special characters, not " $0) }
    { name = $0; sub(/[+@].*/, "", name) }
    name == "root" || name !~ /^[a-z0-9_][a-z0-9._-]*$/ {
      refuse("use another test address: " $0 " cannot belong to a regular user")
    }' "$work/addresses" "$work/local-parts")
  [ -z "$fault" ] || fail "$fault"
  case $envelope_from in
    '') ;;
    *[!a-z0-9._+@-]* | *@*@*) fail "--envelope-from takes a plain mail address, not $envelope_from" ;;
    ?*@?*) ;;
    *) fail "--envelope-from takes a mail address, not $envelope_from" ;;
  esac
  ! grep -Fxq -- "$envelope_from" "$work/addresses" ||
    fail '--envelope-from must not be the test address: use a mailbox that somebody reads'
  case $wait_s in '' | *[!0-9]*) fail "--wait takes seconds: $wait_s" ;; esac
  [ -z "$copies" ] || [ -s "$work/addresses" ] || [ "$uninstall" = yes ] ||
    fail "$copies applies to addresses: name them with --address or --addresses-from"
  [ "$uninstall" = no ] || [ "${reporter:-no}" = no ] || fail '--reporter and --uninstall exclude each other'
  check_leave_options
  [ "$replace_keys" = no ] || [ -n "$root_keys" ] || fail '--replace-root-keys needs --root-keys'
}

has_targets() { [ -s "$work/addresses" ] || [ -s "$work/local-parts" ]; }

# What was asked for, in words.
targets() {
  {
    sed 's/$/@ at every domain/' "$work/local-parts"
    total=$(count "$work/addresses")
    if [ "$total" -gt 5 ]; then say "$total addresses"; else cat "$work/addresses"; fi
  } | awk '{ printf "%s%s", (NR > 1 ? ", " : ""), $0 }'
}
