case ${1-pipe} in
  pipe) ;;
  domains) shift && exec /bin/sh "$domains" report "$@" ;;
  *) exec "$node" "$program" "$@" ;;
esac

# For a mail on standard input the status is 0, or 75 for "again later", whatever becomes of Node.
# The shell itself must say nothing either, as it does of a program that was killed.
exec 3>&2 2>/dev/null
# If another user owns the state, ours is in our home, which transports of Postfix and Exim do not pass on.
[ -w "$state" ] || [ -w "${HOME-}" ] || HOME=$(getent passwd "$(id -u)" | cut -d : -f 6)
export HOME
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
