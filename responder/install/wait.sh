# ---- the first test message ------------------------------------------------------------------------------

started=$(date -u +%Y-%m-%dT%H:%M:%S)

# read_logs NAME: that log of each user who runs the responder.
read_logs() {
  { say "$state" && sed 's#$#/.mailscout-responder#' "$work/homes"; } | sort -u | while read -r folder; do
    for log in "$folder/$1.1" "$folder/$1"; do [ ! -f "$log" ] || cat "$log"; done
  done
}

# What the responder has logged since this run began.
logged() { read_logs responder.log | awk -F '"' -v started="$started" '$4 >= started'; }

# The addresses and local parts that were asked for, and have not had a reply.
untested() {
  sed -n '/"msg":"answered"/s/.*"recipient":"\([^"]*\)".*/\1/p' "$work/log" >"$work/tested"
  # Old responders do not log the address. With only one, it is known all the same.
  if grep -v '"recipient":' "$work/log" | grep -q '"msg":"answered"'; then
    [ "$(setting addresses | count)" != 1 ] || setting addresses >>"$work/tested"
  fi
  except "$work/tested" <"$work/addresses"
  sed 's/@.*//' "$work/tested" >"$work/tested-names"
  except "$work/tested-names" <"$work/local-parts" | sed 's/$/@ at any domain/'
}

# The next scheduled test may be 20 minutes away. It still comes if this fails.
request_test() {
  [ -n "$test_token" ] && [ -n "$from" ] && has curl || return 0
  rm -f "$work/headers"
  if [ "$(curl -s -m 20 -X POST -D "$work/headers" -o /dev/null -w '%{http_code}' "$from/tests/$test_token")" = 204 ]; then
    say 'asked Mailscout for a test'
  else
    answer=$(http_answer "$work/headers")
    say "could not ask Mailscout for a test${answer:+ ($answer)}. Wait for the next, or click Test now on the monitor's page"
  fi
}

await_tests() {
  request_test
  say "waiting up to $wait_s s for a test message to $(targets)"
  refusal='' reason=''
  while :; do
    logged | grep -Fvx -f "$work/trial" >"$work/log" || true
    untested >"$work/untested"
    [ -s "$work/untested" ] || break
    # It may be for another address, so it is no reason to give up.
    refusal=$(grep -E '"msg":"(ignored|not sent)"' "$work/log" | tail -n 1)
    latest=$(say "$refusal" | sed -n -e 's/.*"reason":"\([^"]*\)".*/\1/p' -e 's/.*"error":"\([^"]*\)".*/\1/p')
    [ "$latest" = "$reason" ] || say "a message got no reply: $latest. Still waiting"
    reason=$latest
    [ "$wait_s" -gt 0 ] || give_up
    sleep 1
    wait_s=$((wait_s - 1))
  done
  if [ -s "$work/local-parts" ]; then tested=$(tail -n 1 "$work/tested"); else tested=$(targets); fi
  say "a test message arrived and the reply was sent, for $tested: the monitor will change from pending to up"
}

give_up() {
  say 'The responder stays installed, but has answered no test of:' >&2
  sed 's/^/  /' "$work/untested" >&2
  [ -z "$refusal" ] || fail "a test message arrived but got no reply: $refusal"
  fail "no test message arrived. Check the mail server's log for mail to that address"
}
