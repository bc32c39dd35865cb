# ---- the sections of the input, and the place in the log --------------------------------------------------

/^@section / { begin_section($2); next }
# One line behind: what stands before the next section is empty, or a line that is still being written.
part == "lines" {
  if (has_held_line) { offset += length(held_line) + 1; count_line(held_line) }
  held_line = $0; has_held_line = 1
  next
}
$0 == "" { next }
part == "entries" { read_entry(); next }
part == "state" { load_row(); next }
part == "settings" { read_setting($0); next }
part == "postfix" && $1 == "postscreen_dnsbl_action" { postscreen_drops = $3 == "drop" }
part == "postfix" { read_postfix_setting($1, substr($0, index($0, "=") + 2)) }

END {
  if (part != "end") exit 1
  moment = present
  if (last_time) keep("place", "time", number(last_time < now ? last_time : now), YEAR)
  print traffic_json()
  print "@state"
  print_state()
}

function begin_section(name,   at) {
  if (part == "lines" && offset > 0) keep("place", "file", file_mark " " number(offset), YEAR)
  part = name
  if (name == "domains") for (at = 3; at <= NF; at++) add_return_domain($at)
  if (name == "exim") for (at = 4; at < NF; at += 2) driver_of[$at] = $(at + 1)
  if (name == "pipe") pipe_user[$3] = $4
  if (name == "source") begin_source(substr($0, length("@section source ") + 1))
  if (name == "lines") { file_mark = $3; offset = $4 + 0; has_held_line = 0 }
  if (name == "entries") begin_entries($3 == "cursor")
  if (name == "lost" || name == "unplaced") go_by_time()
  if (name == "lost" || name == "gap") note_gap()
  if (name == "behind") is_behind = 1
}

function begin_source(source,   filters, filter) {
  start_clock()
  # The journal and a file may have the same lines.
  if ((source == "journal") != (recall("place", "source") == "journal")) go_by_time()
  keep("place", "source", source, YEAR)
  keys_of("filter", filters)
  for (filter in filters) add_filter(filter)
}

# Without an exact place, only lines after the last counted second are new.
function go_by_time() {
  counted_until = recall("place", "time") + 0
  if (!counted_until && !is_first_run) counted_until = began - clock_shift - 1
}

function begin_entries(has_cursor) {
  if (has_cursor) expected_stamp = recall("place", "stamp"); else go_by_time()
  forget("place", "cursor")
}

function read_entry(   is_counted) {
  if ($1 == "--" && $2 == "cursor:") return keep("place", "cursor", $3, YEAR)
  if ($0 !~ /^[0-9]/) return
  if (expected_stamp != "") {
    is_counted = ($1 "") == expected_stamp; expected_stamp = ""
    if (!is_counted) { note_gap(); go_by_time() }
  }
  keep("place", "stamp", $1, YEAR)
  if (is_counted) return
  if ($3 ~ /^systemd-journal/ && $0 ~ /Suppressed .*postfix/) note_gap()
  else count_line($0)
}

function count_line(line) {
  if (mail_system == "exim") count_exim_line(substr(line, 1, 4000))
  else count_postfix_line(substr(line, 1, 4000))
}

# Moves the clock to a line of the mail system. False if that line is not to be counted.
function reach_line(line,   stamp) {
  if ((stamp = substr(line, 1, 19)) != line_stamp) { line_stamp = stamp; line_time = time_of(line) }
  if (line_time <= counted_until + 0) return 0
  counted_until = 0
  advance_clock(last_time = line_time)
  return 1
}
