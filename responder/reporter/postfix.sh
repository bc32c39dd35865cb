# ---- what Postfix is asked -------------------------------------------------------------------------------

describe_postfix() {
  section postfix
  postconf -x content_filter relayhost mailbox_command queue_minfree message_size_limit \
    postscreen_dnsbl_action
  postconf -x -P '*/*/content_filter'
}

# A content filter behind a pipe hands each message back as this user.
list_pipe_users() {
  postconf -x -M | sed -n 's/^\([^ ]*\) .* pipe .*user=\([^ :]*\).*/\1 \2/p' | while read -r service user; do
    section pipe "$service" "$(id -u "$user")"
  done
}

collect_postfix() {
  describe_postfix
  spool=$(postconf -x -h queue_directory)
  if is_alive "$spool/pid/master.pid"; then section running; fi
  measure_spool "$spool"
  section queue
  within "$queue_seconds" postqueue -j
  section listed $?
  read_log
}

find_postfix_log() {
  choose_log "$(postconf -x -h maillog_file)" "$prefix/var/log/mail.log" "$prefix/var/log/maillog" \
    "$prefix/var/log/mail"
}
