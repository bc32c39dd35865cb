#!/bin/sh
# Installs the Mailscout responder on this mail server, so that test messages get a reply. See --help.
#
# What it changes, each time with a word about it:
#   /usr/local/lib/mailscout                           the program: for Node.js 18 or later, and for sh
#   /usr/local/bin/mailscout-responder                 what the mail server runs: it starts the program
#   /etc/mailscout/responder.json                      whom to answer; holds no secret
#   /var/lib/mailscout-responder                       what the program remembers, and its logs
# and, to lead test messages there, one of these:
#   .forward, .procmailrc or .mailfilter of its user, and the alias of the address if it has one
#   tables and transports of Postfix, or routers of Exim; for thousands of domains with a systemd service
#   a global Sieve script of Dovecot
# and with --reporter:
#   /usr/local/bin/mailscout-reporter                  the program, with its user and its timer
#   /etc/mailscout/reporter.conf                       where to report, with the token
#   /var/lib/mailscout-reporter                        the coordinator's last known address, and the counts
# What is there already is kept and extended. A second run changes nothing more, and one that fails is undone.
#INCLUDE basics.sh

library=$prefix/usr/local/lib/mailscout
command=$prefix/usr/local/bin/mailscout-responder
config=$prefix/etc/mailscout/responder.json
state=$prefix/var/lib/mailscout-responder
# Runs the responder where no user has the name of the address.
alias_user=mailscout

#INCLUDE options.sh

#INCLUDE changes.sh

#INCLUDE settings.sh

#INCLUDE ../../common/http/answer.sh

#INCLUDE program.sh

#INCLUDE users.sh

#INCLUDE forward.sh

#INCLUDE procmail.sh

#INCLUDE aliases.sh

#INCLUDE lists.sh

#INCLUDE service.sh

#INCLUDE postfix.sh

#INCLUDE postfix-tables.sh

#INCLUDE exim.sh

#INCLUDE sendmail.sh

#INCLUDE sieve.sh

#INCLUDE stacks.sh

#INCLUDE trial.sh

#INCLUDE wait.sh

#INCLUDE reporter.sh

#INCLUDE reporter-settings.sh

#INCLUDE reporter-timer.sh

#INCLUDE install.sh

#INCLUDE uninstall.sh

#INCLUDE leave.sh

work=$(mktemp -d)
trap 'name_selinux >&2; undo_changes; rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM PIPE

read_options "$@"
[ -n "$prefix" ] || [ "$(id -u)" = 0 ] || fail 'run this as root; --dry-run changes nothing'
take_turn
read_settings
find_aliases
domains_program >"$work/domains"
if [ "$leave" = yes ]; then
  run_leave
elif [ "$uninstall" = yes ]; then
  run_uninstall
elif is_for_reporter_only; then
  apply_reporter
  keep_changes
  post_first_report
else
  run_install
fi
[ "$is_report_refused" = no ]
