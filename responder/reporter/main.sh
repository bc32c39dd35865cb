#!/bin/sh
# Tells Mailscout's coordinator what became of its test messages on this mail server, and how the queue is.
# It changes nothing in the mail system and takes no commands. Written by install.sh, which writes it anew.
#
#   mailscout-reporter             posts one report; a timer runs this every minute
#   mailscout-reporter --print     shows exactly what would be sent
#   mailscout-reporter --status    tells whether the last report was accepted
#
# It must work on a full disk, so it needs neither temporary files nor here-documents.
set -u
export LC_ALL=C PATH="${PATH:-/usr/bin:/bin}:/usr/local/bin:/usr/sbin:/sbin:/usr/local/sbin"

prefix=${MAILSCOUT_PREFIX:-}
settings=$prefix/etc/mailscout/reporter.conf
state=$prefix/var/lib/mailscout-reporter

say() { printf '%s\n' "$*"; }
fail() {
  say "mailscout-reporter: $*" >&2
  exit 1
}
has() { command -v "$1" >/dev/null 2>&1; }
# within SECONDS COMMAND…
within() { if has timeout; then timeout -k 1 "$@"; else shift && "$@"; fi; }

#INCLUDE ../reporter/privileges.sh

#INCLUDE ../reporter/programs.sh

#INCLUDE ../reporter/logs.sh

#INCLUDE ../reporter/new-lines.sh

#INCLUDE ../reporter/counts.sh

#INCLUDE ../reporter/postfix.sh

#INCLUDE ../reporter/exim.sh

#INCLUDE ../reporter/collect.sh

#INCLUDE ../reporter/post.sh

#INCLUDE ../reporter/status.sh

case $#${1-} in
  0 | 1--print | 1--status) ;;
  *) fail 'the options are --print and --status' ;;
esac
leave_root "$@"
url='' token='' system='' return_domains='' responder_folders=''
exim_spool='' exim_log='' exim_pid_file='' exim_needed_bytes=0 exim_drivers=''
head -c 1 "$settings" >/dev/null 2>&1 || fail "$settings cannot be read: run this as root"
# shellcheck disable=SC1090
. "$settings"
mail_log=$("find_${system}_log" 2>/dev/null)

case ${1-} in
  --print) count_mail; collect ;;
  --status) show_status ;;
  *) post_report ;;
esac
