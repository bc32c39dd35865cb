# ---- what Postfix is asked -------------------------------------------------------------------------------

collect_postfix() {
  section postfix
  postconf -x content_filter relayhost mailbox_command queue_minfree message_size_limit
  postconf -x -P '*/*/content_filter'
  spool=$(postconf -x -h queue_directory)
  if is_alive "$spool/pid/master.pid"; then section running; fi
  measure_spool "$spool"
  section queue
  within "$queue_seconds" postqueue -j
  section listed $?
  read_log "$(postconf -x -h maillog_file)" "$prefix/var/log/mail.log" "$prefix/var/log/maillog" \
    "$prefix/var/log/mail"
}
