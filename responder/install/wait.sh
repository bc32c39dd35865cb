# The first mail.

# The program notes each mail that carries a token.
noted() { cat "$state/responder.log" "$home/.mailscout-responder/responder.log" 2>/dev/null || true; }

await_mail() {
  before=$(noted | wc -l)
  say "waiting up to $wait_s s for a test message: press \"Test now\" on the dashboard"
  while [ "$wait_s" -gt 0 ]; do
    last=$(noted | tail -n "+$((before + 1))" | tail -n 1)
    case $last in
      *'"answered"'*)
        say 'a test message arrived and the reply was sent: the monitor will change from pending to up'
        return
        ;;
      ?*) fail "a test message arrived but got no reply: $last" ;;
    esac
    sleep 1
    wait_s=$((wait_s - 1))
  done
  fail "no test message arrived. Check the mail server's log for mail to $address"
}
