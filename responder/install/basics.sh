set -eu
umask 022
# After "su", the folders where mail servers keep their tools may be missing.
PATH=$PATH:/usr/local/bin:/usr/sbin:/sbin:/usr/local/sbin
export LC_ALL=C

# A folder that stands for /, to try the script without touching this machine.
prefix=${MAILSCOUT_PREFIX:-}
postfix_lists=$prefix/etc/postfix/mailscout
exim_lists=$prefix/etc/mailscout/exim
service_name=mailscout-responder-sink
service_unit=$prefix/etc/systemd/system/$service_name.service

say() { printf '%s\n' "$*"; }
fail() {
  printf '%s: %s\n' "${0##*/}" "$*" >&2
  exit 1
}
has() { command -v "$1" >/dev/null 2>&1; }
lower() { tr '[:upper:]' '[:lower:]'; }
count() { awk 'END { print NR }' "$@"; }
exim_command() { "$(command -v exim4 || command -v exim || say sendmail)" "$@"; }

# keys FILE: the first word of each line; nothing if the file is missing.
keys() { [ ! -f "$1" ] || cut -d ' ' -f 1 "$1"; }
# among FILE, except FILE: the lines of standard input whose first word is, or is not, a key in the file.
among() { select_keys "$1" 1; }
except() { select_keys "$1" 0; }
select_keys() {
  awk -v file="$1" -v wanted="$2" 'BEGIN { while ((getline < file) > 0) key[$1] } ($1 in key) == wanted'
}

# user_field USER NUMBER: a field of /etc/passwd; nothing if there is no such user.
user_field() {
  if [ -n "$prefix" ]; then cat "$prefix/etc/passwd"; else getent passwd "$1" || true; fi |
    awk -F: -v user="$1" -v field="$2" '$1 == user { print $field; exit }'
}

# Whether the user's own files lead to the responder.
has_own_pipe() {
  set -- "$(user_field "$1" 6)"
  [ -n "$1" ] && find "$1/.forward" "$1/.procmailrc" "$1/.mailfilter" -prune -type f \
    -exec grep -l mailscout-responder {} + 2>/dev/null | grep -q .
}
