# ---- the part of the mail log that has not been counted, oldest line first --------------------------------

new_bytes_max=33554432
first_bytes_max=8388608
# With this id, journald says that it has dropped messages.
journal_dropped=MESSAGE_ID=a596d6fe7bfa4994828e72309e95d61e

read_new_entries() {
  cursor=$(saved_place cursor)
  if [ -n "$cursor" ] && [ "$(saved_place source)" = journal ]; then
    # The entry at the cursor is read again, to see that the journal still has it.
    section entries cursor
    set -- --cursor "$cursor"
  else
    section entries time
    since=$(saved_place time)
    set -- --since "@${since:-$((${clock% *} - log_minutes * 60))}"
  fi
  journal + "$journal_dropped" --show-cursor "$@" || section gap
}

# The log and what it was rotated to, the newest first.
# shellcheck disable=SC2012 # Only ls sorts by time.
list_log_files() {
  say "$mail_log"
  case $exim_log in
    *%[DM]*) ls -dt "${exim_log%%%[DM]*}"[0-9]*"${exim_log#*%[DM]}"* ;;
    *) ls -dt "$mail_log"[.-][0-9]* ;;
  esac | head -n 10
}

# A file is known by its first line, which survives renaming, copying and compression.
mark_of() { unpack "$1" | head -c 1000 | head -n 1 | cksum | tr -s ' \t' '-'; }

# shellcheck disable=SC2094 # Nothing is written.
size_of() { if is_packed "$1"; then unpack "$1" <"$1" | wc -c; else wc -c <"$1"; fi; }

# Prints "MARK FROM SIZE FILE" for each file back to the saved place, the newest first. If it does not get
# there, the last line is "lost", or "unplaced" if no place was saved.
# shellcheck disable=SC2094
plan_reading() {
  place=$(saved_place file) marks='' room=$new_bytes_max
  [ -n "$saved" ] || room=$first_bytes_max
  while [ "$room" -gt 0 ] && read -r file; do
    [ -f "$file" ] || continue
    # It is being compressed.
    if is_packed "$file" && [ -f "${file%.*}" ]; then continue; fi
    mark=$(mark_of "$file" <"$file") || break
    case $marks in *" $mark "*) continue ;; esac
    marks="$marks $mark " size=$(($(size_of "$file")))
    if [ "$mark" = "${place% *}" ]; then
      unread=$((size - ${place#* }))
      if [ "$unread" -ge 0 ] && [ "$unread" -le "$room" ]; then
        say "$mark ${place#* } $size $file"
        return
      fi
      if is_packed "$file"; then break; fi
    fi
    say "$mark $((size > room ? size - room : 0)) $size $file"
    room=$((room - size))
    [ -n "$saved" ] || return 0
  done
  if [ -n "$place" ] || [ "$room" -lt 0 ]; then say lost; else say unplaced; fi
}

# shellcheck disable=SC2094
read_new_lines() {
  list_log_files | plan_reading | sed -n '1!G; h; $p' | while read -r mark from size file; do
    if [ -z "$file" ]; then
      section "$mark"
    elif ! read_part "$file" "$mark" "$from" "$size" <"$file" 4<"$file"; then
      section behind
      break
    fi
  done
}

# read_part FILE MARK FROM SIZE, with the file open twice: as the standard input, and as descriptor 4.
# It fails if the log was rotated just now, or time is up. The next run goes on from there.
read_part() {
  [ "$(mark_of "$1" <&4)" = "$2" ] || return 1
  section lines "$2" "$3"
  [ "$3" -lt "$4" ] || return 0
  if is_packed "$1"; then
    { unpack "$1" || section gap; } | tail -c "+$(($3 + 1))"
  else
    within 10 tail -c "+$(($3 + 1))"
  fi
}
