# ---- Exim: its files are read directly, because "exim -bp" needs privileges and gives no reasons ----------

collect_exim() {
  section exim "$exim_needed_bytes" "$exim_drivers"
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
  main_log=$(say "$exim_log" | sed "s/%D/$(date +%Y%m%d)/; s/%M/$(date +%Y%m)/")
  read_log "$main_log"
  section panic
  panic_log=$(say "$main_log" | sed -n 's|main\([^/]*\)$|panic\1|p')
  [ ! -f "$panic_log" ] || tail -n 100 "$panic_log"
}
