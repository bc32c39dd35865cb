case ${1-pipe} in
  pipe) ;;
  domains) shift && exec /bin/sh "$domains" report "${1-/dev/null}" ;;
  *) exec "$node" "$program" "$@" ;;
esac

# For a mail on standard input the status is 0, or 75 for "again later", whatever becomes of Node.
# The shell itself must say nothing either, as it does of a program that was killed.
exec 3>&2 2>/dev/null
# If another user owns the state, ours is in our home, which transports of Postfix and Exim do not pass on.
[ -w "$state" ] || [ -w "${HOME-}" ] || HOME=$(getent passwd "$(id -u)" | cut -d : -f 6)
export HOME
# shellcheck disable=SC3045 # Where Node is killed for every mail, each would leave a core dump.
ulimit -c 0
# shellcheck disable=SC2086 # Both are lists of words.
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
  # Node did not start, or crashed. It replies only after reading to the end. So if the mail is still here
  # from its first header on, it has had no reply.
  mail=$(LC_ALL=C awk '
    NR == 1 { is_whole = /^(From |[!-9;-~]+:)/ }
    is_whole && size < 262144 { print; size += length($0) + 1 }')
  words="4.3.0 mailscout-responder: $node does not run the program, see pipe.log in $state"
  if [ -n "$mail" ]; then
    # After a timeout, Sieve would end the sh version halfway.
    if [ -f "$fallback" ] && [ $status -ne 124 ] && [ $status -ne 137 ]; then
      said=$(printf '%s\n' "$mail" | $limit /bin/sh "$fallback" 2>&1 3>&-) && exit 0
      words="$words; the sh version failed too: ${said#*mailscout-responder: }"
    fi
    # Mail of others must not wait for us: in the end it would bounce.
    printf '%s\n' "$mail" | LC_ALL=C grep -qi mailscout
    [ $? -ne 1 ] || exit 0
  fi
fi
# Postfix reads a status at the beginning. Node may have put a warning before it.
case $words in *'4.3.0 '*) words="4.3.0 ${words#*4.3.0 }" ;; esac
printf '%s\n' "$words" >&3
exit 75
