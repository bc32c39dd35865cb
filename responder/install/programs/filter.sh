#!/bin/sh
# filter SENDER RECIPIENT…: Postfix runs this where a catch-all or a mailbox shares the test address. It
# drops test messages and passes all others on, so these never wait for the responder.
PATH=/usr/bin:/bin:/usr/sbin:/usr/local/sbin
sender=$1
shift
for recipient; do
  shift
  set -- "$@" "${recipient%.filter.mailscout.invalid}"
done
message=$(mktemp) || exit 75
trap 'rm -f "$message"' EXIT
cat >"$message" || exit 75
if sed '/^$/q' "$message" | grep -aqi '^X-Mailscout-Token:'; then exit 0; fi
sendmail -G -i -f "${sender:-<>}" -- "$@" <"$message" || exit 75
