# ---- the sections of the input ---------------------------------------------------------------------------

/^@section / { begin_section($2); next }
part == "log" {
  if (mail_system != "exim") read_postfix_line(substr($0, 1, 4000))
  else if (!is_exim_routine()) read_exim_line(substr($0, 1, 4000))
  next
}
$0 == "" { next }
part == "queue" { if (mail_system == "exim") read_exim_queue(); else read_postfix_queue($0); next }
part == "panic" { read_exim_panic(substr($0, 1, 4000)); next }
part == "responder" { read_responder_line($0); next }
part == "traffic" { traffic = traffic (traffic == "" ? "" : "\n") $0; next }
part == "settings" { read_setting($0); next }
part == "postfix" { read_postfix_setting($1, substr($0, index($0, "=") + 2)); next }
part == "space" && $2 $4 ~ /^[0-9]+$/ { total_bytes = $2 * 1024; free_bytes = $4 * 1024; has_spool = 1 }
part == "inodes" { read_inodes() }

# The last section is missing if a source was killed.
END { if (part == "end") print_report(); else exit 1 }

# The df of BSD shows blocks first. A file system without a limit has no inodes, or absurdly many.
function read_inodes(   used, free) {
  if ($7 == "ifree") is_bsd_df = 1
  used = is_bsd_df ? $6 : $3; free = is_bsd_df ? $7 : $4
  if ((used " " free) ~ /^[0-9]+ [0-9]+$/ && used + free > 0 && free + 0 < 1e15) free_inodes = free
}

function begin_section(name,   at) {
  part = name
  if (name == "host") host = $3
  if (name == "domains") for (at = 3; at <= NF; at++) add_return_domain($at)
  if (name == "exim") { needed_bytes = $3; for (at = 4; at < NF; at += 2) driver_of[$at] = $(at + 1) }
  if (name == "running") is_running = 1
  if (name == "listed") listing_status = $3
  if (name == "log") log_name = $3
}
