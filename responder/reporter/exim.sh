# ---- Exim: its files are read directly, because "exim -bp" needs privileges and gives no reasons ----------

describe_exim() { section exim "$exim_needed_bytes" "$exim_drivers"; }

exim_main_log() { say "$exim_log" | sed "s/%D/$(date +%Y%m%d)/; s/%M/$(date +%Y%m)/"; }

find_exim_log() { choose_log "$(exim_main_log)"; }

collect_exim() {
  describe_exim
  if is_alive "$exim_pid_file" || cat /proc/[0-9]*/comm | grep -q '^exim'; then section running; fi
  measure_spool "$exim_spool"
  section queue
  # Exim makes the folder for its first message.
  if ls "$exim_spool" >/dev/null; then
    find "$exim_spool/input/" -name '*-H' | within "$queue_seconds" awk "$exim_spool_awk"
  else
    false
  fi
  section listed $?
  read_log
  section panic
  panic_log=$(exim_main_log | sed -n 's|main\([^/]*\)$|panic\1|p')
  [ ! -f "$panic_log" ] || tail -n 100 "$panic_log"
}
