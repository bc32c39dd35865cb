# ---- the last half hour of the mail log, oldest line first -----------------------------------------------

log_minutes=30
log_bytes_max=67108864

# choose_log FILE…: prints the first of these that is in use, or else "journal".
choose_log() {
  idle=''
  for file; do
    [ -f "$file" ] || [ -f "$file.1" ] || continue
    idle=${idle:-$file}
    [ -n "$(find -H "$file" "$file.1" -mmin "-$log_minutes")" ] || continue
    say "$file"
    return
  done
  if [ "$system" = postfix ] && [ -n "$(journal -n 1)" ]; then say journal; else say "$idle"; fi
}

read_log() {
  if [ "$mail_log" = journal ]; then
    section log journal
    # Newest first, so that a limit cuts off the oldest lines.
    journal --reverse --since "-${log_minutes}min" | head -c "$log_bytes_max" |
      awk '{ line[NR] = $0 } END { for (at = NR; at > 0; at--) print line[at] }'
  elif [ -n "$mail_log" ]; then
    read_log_file "$mail_log"
  fi
}

journal() { within 10 journalctl --quiet --no-pager --all --output short-unix SYSLOG_FACILITY=2 "$@"; }

read_log_file() {
  [ ! -f "$1" ] || head -c 1 "$1" >/dev/null || return 0
  section log "${1#"$prefix"}"
  for bytes in 1048576 8388608 "$log_bytes_max"; do
    if tail -c "$bytes" "$1" | begins_early_enough; then
      tail -c "$bytes" "$1"
      return
    fi
  done
  room=$((log_bytes_max - $(wc -c <"$1" || say 0)))
  [ "$room" -le 0 ] || read_rotated "$1" | tail -c "$room"
  tail -c "$log_bytes_max" "$1"
}

begins_early_enough() {
  awk -v clock="$clock" -v minutes="$log_minutes" "$times_awk"'
    NR > 1 && (at = time_of($0)) { is_early = now - at > minutes * 60; exit }
    END { exit !is_early }'
}

# The file that was the log until a short while ago: mail.log.1, maillog-20260101 or mainlog.01.
read_rotated() {
  # shellcheck disable=SC2012 # Only ls sorts by time.
  rotated=$(ls -t "$1"[.-][0-9]* | head -n 1)
  [ -n "$rotated" ] && [ -n "$(find "$rotated" -mmin "-$log_minutes")" ] || return 0
  # shellcheck disable=SC2094 # Nothing is written.
  if is_packed "$rotated"; then unpack "$rotated" <"$rotated"; else tail -c "$log_bytes_max" "$rotated"; fi
}

is_packed() { case $1 in *.gz | *.bz2 | *.zst | *.xz) ;; *) false ;; esac; }

# unpack NAME: the text of that file, which is the standard input.
unpack() {
  case $1 in
    *.gz) within 5 gzip -dc ;;
    *.bz2) within 5 bzip2 -dc ;;
    *.zst) within 5 zstd -dc ;;
    *.xz) within 5 xz -dc ;;
    *) cat ;;
  esac
}

read_responder_logs() {
  section responder
  say "$responder_folders" | while read -r folder; do
    for file in "$folder/responder.log.1" "$folder/responder.log"; do
      # The folder belongs to another user, who could put anything there.
      if [ -f "$file" ] && [ ! -L "$file" ]; then within 2 tail -c 2097152 "$file"; fi
    done
  done
}
