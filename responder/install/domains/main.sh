#!/bin/sh
# Tells which domains Postfix or Exim hosts, and where their test messages go. It changes nothing.
#
#   report [FILE]        for the doctor: which addresses would get no reply; FILE has more domains to check
#   report FILE KNOWN    the same for the installer; KNOWN has the verdicts that it has just asked for
#   list                 the hosted domains; tables that cannot be listed are named on standard error
#   verdicts             "ADDRESS VERDICT" for each address on standard input
#   unanswered           of such lines, those that get no reply, with the reason
# Only for Exim:
#   verdict ADDRESS      the verdict alone, for a router
# Only for Postfix:
#   classes              "DOMAIN <CLASS>" for each hosted domain on standard input
#   aliased              the keys on standard input that its virtual aliases have
#   postfix-settings     the mailscout_ parameters for main.cf, given the list of local parts
#   postfix-has          whether main.cf has the parameters on standard input
#   serve                answers its lookups of domains that are not in a table
#INCLUDE basics.sh

#INCLUDE domains/postfix.sh

#INCLUDE domains/postfix-settings.sh

#INCLUDE domains/exim.sh

#INCLUDE domains/report.sh

system=postfix lists=$postfix_lists
if [ "$1" = --system ]; then
  system=$2
  shift 2
elif [ -d "$exim_lists" ]; then
  system=exim
fi
[ "$system" = postfix ] || lists=$exim_lists
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM PIPE

case $1 in
  report) report "${2-/dev/null}" "${3-/dev/null}" ;;
  list) list_domains ;;
  verdicts) "${system}_verdicts" ;;
  unanswered) unanswered ;;
  verdict) say "$2" | exim_recipients | awk '{ printf "%s", $2 }' ;;
  classes) postfix_classes ;;
  aliased) postfix_aliased ;;
  postfix-settings) postfix_settings "$2" ;;
  postfix-has) postfix_has ;;
  serve) serve_names ;;
  *) fail "unknown command $1" ;;
esac
