# ---- the report: all sources go through one pipe, in sections, to one awk program ------------------------

queue_seconds=15

# The line before it may have been cut off by a limit.
section() { printf '\n@section %s\n' "$*"; }

# is_alive PID-FILE. We may not signal the process, but the refusal proves that it exists.
is_alive() {
  pid=$(tr -cd 0-9 <"$1") && [ -n "$pid" ] || return 1
  case $(kill -0 "$pid" 2>&1) in '' | *ermitted*) ;; *) false ;; esac
}

measure_spool() {
  section space
  within 2 df -Pk "$1"
  section inodes
  within 2 df -Pi "$1"
}

read_own_settings() {
  section domains "$return_domains"
  section settings
  tr -d '\000\r\n' <"$prefix/etc/mailscout/responder.json" | tr '"' '\n'
}

read_sources() {
  section host "$(uname -n)"
  read_own_settings
  section traffic
  say "$counted" | sed -n '/^@state$/q; p'
  # In the order of events, so that a later source corrects an earlier one.
  "collect_$system"
  read_responder_logs
  section end
}

# digest SOURCE PROGRAM. Only printable ASCII gets through, so the JSON is valid whatever is in a log.
digest() {
  clock=$(date '+%s %z')
  "$1" 2>/dev/null </dev/null | tr '\t\000-\010\013-\037\177-\377' ' [?*]' |
    awk -v clock="$clock" -v mail_system="$system" "$times_awk$shared_awk$2"
}

collect() { digest read_sources "$report_awk"; }
