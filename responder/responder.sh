#!/bin/sh
# mailscout-responder for hosts without Node.js: returns the genuine Mailscout test mail on standard input.
# It needs awk, sendmail and OpenSSL 3. The status is 0, or 75 for "again later", so that no mail bounces.
#
#   mail → tokens → loop guard → signatures → recipient → return domain → budget → first stamp → answer
# shellcheck disable=SC1003,SC2018,SC2019,SC2086 # All text is ASCII, and lists are split on purpose.
set -fu
export LC_ALL=C PATH="${PATH:-/usr/bin:/bin}:/usr/local/bin"
umask 077
mode=${1-pipe}
case $mode in
  pipe) ;;
  check-settings) exec </dev/null ;;
  --version) echo 'mailscout-responder sh' && exit 0 ;;
  *) echo "mailscout-responder: only the Node.js version supports $1" >&2 && exit 75 ;;
esac

status=75 work='' state='' tid=''
exec 3>&2 2>/dev/null
trap '[ -z "$work" ] || rm -rf "$work"; exit $status' EXIT
trap exit HUP INT TERM PIPE

read -r now_s second nanos date <<END
$(date -u '+%s %Y-%m-%dT%H:%M:%S .%N %a, %d %b %Y %H:%M:%S +0000')
END
# Not every date(1) knows parts of a second.
case $nanos in .[0-9]????????) now=$second${nanos%??????}Z ;; *) now=$second.000Z ;; esac

note() {
  [ -n "$state" ] || return 0
  log=$state/responder.log
  [ ! -f "$log" ] || [ $(($(wc -c <"$log"))) -lt 1000000 ] || mv -f "$log" "$log.1"
  printf '{"time":"%s","part":"responder","msg":"%s"%s,"tid":"%s"}\n' "$now" "$1" "${2-}" "$tid" >>"$log"
}
finish() { note "$@"; status=0; exit; }
ignore() { finish ignored ",\"reason\":\"$1\""; }
later() {
  [ "$mode" = pipe ] || { status=78 && echo "$*" >&3 && exit; }
  words=$(printf '%.500s' "$*" | tr -c ' -~' '[ *]' | tr -d '"\\')
  note 'not sent' ",\"error\":\"$words\""
  echo "4.3.0 mailscout-responder: $words" >&3
  exit
}

# For awk: base64 of either alphabet, each byte in the given format.
decode='function decode(text, format,   out, at, value, bits, byte) {
  gsub(/-/, "+", text); gsub(/_/, "/", text); gsub(/[^A-Za-z0-9+\/]/, "", text)
  alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
  for (bits = at = 1; at <= length(text); at++) {
    value = value * 64 + index(alphabet, substr(text, at, 1)) - 1
    if ((bits *= 64) < 256) continue
    bits /= 256; byte = int(value / bits); value %= bits
    if (format != "%c" || (byte > 32 && byte < 127)) out = out sprintf(format, byte)
  }
  return out
}'

# ---- the mail: read to its end, of which 256 KiB count ---------------------------------------------------

facts=$(tr -d '\000\r' | awk "$decode"'
  function plain(text, most) { gsub(/[^!-~]+/, " ", text); sub(/^ /, "", text); return substr(text, 1, most) }
  function candidate(text) {
    gsub(/<[^<>]*>|[>| \t]/, "", text)
    if (text ~ /^[A-Za-z0-9_.-]+~[A-Za-z0-9_.-]+$/ && length(text) <= 3072 && !seen[text]++ && found++ < 16)
      tokens = tokens " " text
  }
  function header(   name, value, lower) {
    name = tolower(field); sub(/[ \t]*:.*/, "", name)
    value = plain(substr(field, index(field, ":") + 1), 4000); lower = tolower(value)
    if (name == "x-mailscout-token") candidate(value)
    if (name ~ /^x-mailscout-(hop|stamp)$/) loop = "own_answer"
    if (name == "auto-submitted" && lower ~ /^auto-(replied|notified)/) loop = "auto_replied"
    if (name == "content-type" && lower ~ /^multipart\/report/) loop = "report"
    if (name == "received" && ++hops > 25) loop = "too_many_hops"
    if (name == "return-path" && sender == "") sender = "<" lower ">"
    if (name == "subject" && subject == "") subject = plain(value, 160)
    if (name ~ /^(cc|(delivered-|x-original-|(x-)?envelope-)?to)$/) named = named " " lower
  }
  BEGIN { if ("SENDER" in ENVIRON) sender = "<" tolower(ENVIRON["SENDER"]) ">" }
  (size += length($0) + 1) > 262144 { next }
  tolower($0) ~ /^content-transfer-encoding:[ \t]*base64/ { announced = 1 }
  !in_body && /^[ \t]/ { field = field $0; next }
  !in_body { header(); field = $0; in_body = $0 == ""; if (!in_body) next }
  $0 == "" { encoded = encoded || announced; announced = 0; next }
  encoded && /^[A-Za-z0-9+\/= ]+$/ { text = text decode($0, "%c"); next }
  { encoded = 0; gsub(/[ \t]/, ""); sub(/=$/, ""); text = text $0 }
  END {
    header()
    # What quoted-printable may make of a token.
    gsub(/=7[Ee]/, "~", text); gsub(/=2[Ee]/, ".", text); gsub(/=2[Dd]/, "-", text)
    gsub(/=5[Ff]/, "_", text); gsub(/=20|=0[ADad]/, "", text)
    if (index(text, "BEGINMAILSCOUTSTAMP")) loop = "own_answer"
    count = split(text, blocks, /BEGINMAILSCOUTTOKEN-----/)
    for (at = 2; at <= count; at++)
      if (sub(/-----ENDMAILSCOUTTOKEN.*/, "", blocks[at])) candidate(blocks[at])
    if (sender ~ /^<+(mailer-daemon)?>+$/) loop = "null_sender"
    named = tolower(ENVIRON["ORIGINAL_RECIPIENT"] " " ENVIRON["RECIPIENT"]) named
    gsub(/[<>,;"()]/, " ", named)
    if (found) print tokens "\n" loop "\n" plain(sender, 500) "\n" subject "\n" plain(named, 1000) "\n."
  }') || later 'the message cannot be read: is awk installed?'
# Most mail in the mailbox of a person is not ours, and ends here.
[ -n "$facts" ] || [ "$mode" != pipe ] || finish
{ read -r tokens; read -r loop; read -r sender; read -r subject; read -r named; } <<END
$facts
END

# ---- the settings: of responder.json, those that are numbers, texts or lists of texts --------------------

config=${MAILSCOUT_RESPONDER_CONFIG:-/etc/mailscout/responder.json}
[ -r "$config" ] || later "The configuration $config cannot be read"
# settings [WORDS]: lines of NAME VALUE. The shell reads slowly, so WORDS leave out most other addresses.
settings() {
  tr -d '\000\r\n' <"$config" | WORDS=${1-} awk -F '"' '/}[ \t]*$/ {
    if (match($0, /"envelope_from"[ \t:]*"[^"]*/) && split(substr($0, RSTART, RLENGTH), words, "\""))
      wanted[tolower(words[4])] = 1
    for (at = split(ENVIRON["WORDS"], words, " "); at > 0; at--) is_few = wanted[words[at]] = 1
    for (at = 2; at < NF; at += 2) {
      if (index($(at + 1), ":")) {
        name = $at
        if (match($(at + 1), /:[ \t]*[^ \t[]+/)) print name, substr($(at + 1), RSTART + 1, RLENGTH - 1)
      } else if (name != "addresses") print name, (name ~ /domains|parts|envelope/ ? tolower($at) : $at)
      else if (!listed++ || !is_few || tolower($at) in wanted || index($at, " ")) print name, tolower($at)
    }
    if (listed > 50000) print "too_many", listed
  }'
}
root_keys='' return_domains='' addresses='' local_parts='' from='' envelope_from='' replies_per_hour=30000
sendmail=/usr/sbin/sendmail state_dir=/var/lib/mailscout-responder
while read -r name value; do
  case $name in
    root_keys) root_keys="$root_keys $value" ;;
    return_domains) return_domains="$return_domains ${value%.}" ;;
    addresses) addresses="$addresses $value" ;;
    local_parts) local_parts="$local_parts ${value%@}" ;;
    replies_per_hour) replies_per_hour=${value%%[,\}]*} ;;
    from) from=$value ;;
    envelope_from) envelope_from=$value ;;
    sendmail) sendmail=$value ;;
    state_dir) state_dir=$value ;;
    too_many) later "$config: addresses must be a list of at most 50000; it has $value" ;;
    ?*) later "$config: the sh version has no setting $name" ;;
  esac
done <<END
$(settings "@ $named")
END
[ -n "$root_keys" ] && [ -n "$return_domains" ] || later "$config needs JSON with root_keys, return_domains"
for domain in $return_domains; do
  case $domain in *?.?*) ;; *) later "$config: $domain is not a domain with at least two labels" ;; esac
done
[ "$replies_per_hour" -gt 0 ] || later "$config: replies_per_hour must be a number"
# Without any list, every address is a test address.
is_test_address() {
  case "$addresses$local_parts " in ' ' | *" $1 "* | *" ${1%@*} "*) ;; *) false ;; esac
}
[ -z "$envelope_from" ] || ! is_test_address "$envelope_from" ||
  later "$config: envelope_from requires addresses and must not be one of them"
if [ "$mode" != pipe ]; then
  for key in $root_keys; do
    [ ${#key} -eq 43 ] || later "$config: a root key has 43 characters, not $key"
  done
  finish
fi
for folder in "$state_dir" "${HOME:-/dev/null}/.mailscout-responder"; do
  if { [ -d "$folder" ] || mkdir -p "$folder"; } && [ -w "$folder" ]; then state=$folder && break; fi
done

[ -z "$loop" ] || ignore "$loop"
if [ -n "$envelope_from" ]; then
  # Servers on the way may have wrapped it, by BATV or SRS.
  case $sender in
    *[\<=]"$envelope_from>"* | *"=${envelope_from#*@}=${envelope_from%@*}@"*) ignore own_answer ;;
  esac
fi

# ---- the signatures: root key → certificate of the probe → token -----------------------------------------

# claims TOKEN: what it says, each word in a harmless form; nothing if it is malformed.
claims() {
  awk -v text="$1" "$decode"'
    function claim(json, name, form) {
      if (!match(json, "[{,]\"" name "\":\"?" form "\"?[,}]")) exit
      json = substr(json, RSTART + length(name) + 4, RLENGTH - length(name) - 5); gsub(/"/, "", json)
      return json
    }
    function payload(at, type,   head, body) {
      head = decode(part[at], "%c"); body = decode(part[at + 1], "%c")
      claim(head, "typ", type "[+]jws"); claim(head, "alg", "Ed(25519|DSA)"); claim(body, "v", 1)
      if (length(part[at + 2]) != 86 || part[at + 2] !~ /[AQgw]$/) exit
      return body
    }
    BEGIN {
      if (split(text, part, /[.~]/) != 6) exit
      cert = payload(1, "mailscout-probe-cert"); token = payload(4, "rtmail")
      id = "[0-9a-f][0-9a-f-]+"; word = "[A-Za-z0-9_-]+"; number = "[0-9]+"; domain = "@[A-Za-z0-9.-]+"
      probe = claim(cert, "sub", id); to = claim(cert, "ret", "[^-\"@][^\"@]*" domain)
      if (claim(token, "prb", id) != probe || claim(token, "ret", "[^\"]+") != to) exit
      print probe, to, claim(cert, "x", word), claim(token, "tid", id),
        claim(token, "mid", "<[A-Za-z0-9._+=-]+" domain ">"), "#" decode(claim(token, "rcpt", word), "%02x"),
        claim(cert, "nbf", number), claim(cert, "exp", number),
        claim(token, "iat", number), claim(token, "exp", number)
    }'
}

# signed JWS KEY: whether this Ed25519 key has signed it. The text before the key makes it one in DER.
signed() {
  bytes=$(awk -v key="MCowBQYDK2VwAyEA$2" -v signature="${1##*.}" "$decode"'
    BEGIN { print decode(key, "\\0%03o"), decode(signature, "\\0%03o") }') &&
    printf %b "${bytes% *}" >"$work/key" && printf %b "${bytes#* }" >"$work/signature" &&
    printf %s "${1%.*}" >"$work/text" || later "$work cannot be written"
  said=$(openssl pkeyutl -verify -rawin -pubin -keyform DER -inkey "$work/key" -in "$work/text" \
    -sigfile "$work/signature" 2>&1) && return
  case $said in *'Verification Failure'*) return 1 ;; esac
  later "OpenSSL 3 or later is needed, and a root key of 43 characters: $said"
}

find_genuine() {
  for token in $tokens; do
    claimed=$(claims "$token") || later 'awk has failed'
    set -- $claimed
    [ $# -eq 10 ] && [ ${#4} -eq 36 ] || continue
    for key in $root_keys; do
      if signed "${token%~*}" "$key" && signed "${token#*~}" "$3"; then return 0; fi
    done
  done
  return 1
}

work=$(mktemp -d) || later 'cannot create a temporary directory'
find_genuine || ignore not_genuine
set -- $claimed
probe=$1 to=$2 tid=$4 mid=$5 recipient_hash=${6#?} clock=' clock=suspect;'
# A clock that is wrong is never a reason not to answer: it is one of the things that are measured.
early=$((now_s + 60)) late=$((now_s - 60))
if [ $early -ge "$7" ] && [ $late -le "$8" ] && [ $early -ge "$9" ] && [ $late -le "${10}" ]; then clock=; fi

# ---- for whom it was made, and where the answer may go ---------------------------------------------------

# tested: of the addresses on standard input, the one with the hash of the token. One openssl hashes 500.
tested() (
  cd "$work" && awk -v hash="$recipient_hash" '
    function hash_all(   command, line) {
      command = "openssl dgst -sha256 -r" files "; rm" files
      for (; (command | getline line) > 0; hashed++)
        if (index(line, hash " ") == 1) found = address[substr(line, 67)]
      close(command); files = ""
    }
    /.@./ { name = "a" count++ % 500; address[name] = $NF; printf "%s", $NF >name; close(name) }
    /.@./ { files = files " " name; if (count % 500 == 0) hash_all(); if (found != "") exit }
    END { if (files != "") hash_all(); print found; exit hashed < count }'
)
recipient=$(printf '%s\n' $named | tested) || later 'openssl has failed'
[ -z "$recipient" ] || is_test_address "$recipient" || ignore other_recipient
# A gateway may have rewritten every recipient that the message shows.
[ -n "$recipient" ] || recipient=$(settings | grep '^addresses ' | tested) || later 'openssl has failed'
[ -n "$recipient" ] || ignore other_recipient
pinned=''
return_domain=$(printf %s "${to##*@}" | tr A-Z a-z)
for domain in $return_domains; do case .$return_domain in *".$domain") pinned=yes ;; esac; done
[ -n "$pinned" ] || ignore return_domain_not_pinned

# ---- the memory: where it fails, the mail is answered all the same ---------------------------------------

first='' today=$state/sh/${now%T*}
# spend NAME MOST: counts an answer of this hour, as one more byte in a file.
spend() {
  counter=$today/${now%%:*}.$1
  printf . >>"$counter" && [ $(($(wc -c <"$counter"))) -gt "$2" ] && ignore over_budget
}
if [ -n "$state" ]; then
  [ -d "$today" ] || { mkdir -p "$today" && find "$state/sh" -name '*-??-??' -mtime +2 -exec rm -rf {} +; }
  spend "$probe" "$replies_per_hour"
  spend "$probe.$recipient_hash" 600
  shelf=seen.${tid#"${tid%??}"}
  first=$(set +f; awk -v tid="$tid" '$1 == tid && /Z$/ { print $2; exit }' "$state"/sh/*/"$shelf")
  [ -n "$first" ] || echo "$tid $now" >>"$today/$shelf"
fi

# ---- the answer: token and stamp stand twice, because some gateways drop headers -------------------------

from=${from:-$recipient} stamp="v=1; tid=$tid; at=$now;${first:+ first=$first;}$clock responder=sh"
folded=$(echo "$token" | awk '{ for (at = 1; at <= length($0); at += 72) print " " substr($0, at, 72) }')
said=$(printf '%s\n' "Date: $date" "From: $from" "To: $to" \
  "Subject: ${subject:-Mailscout test} @${first:-$now}" "Message-ID: <$tid.$now_s.$$@${from##*@}>" \
  "In-Reply-To: $mid" "References: $mid" 'Auto-Submitted: auto-replied' 'X-Auto-Response-Suppress: All' \
  'X-Mailscout-Hop: 1' "X-Mailscout-Stamp: $stamp" "X-Mailscout-Token:$folded" '' \
  '-----BEGIN MAILSCOUT STAMP-----' $stamp '-----END MAILSCOUT STAMP-----' '' \
  '-----BEGIN MAILSCOUT TOKEN-----' $folded '-----END MAILSCOUT TOKEN-----' |
  "$sendmail" -i -f "${envelope_from:-<>}" -- "$to" 2>&1 3>&-) || later "$sendmail rejected the reply: $said"
finish answered ",\"recipient\":\"$recipient\""
