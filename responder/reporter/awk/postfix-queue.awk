# ---- Postfix: the lines of "postqueue -j" ----------------------------------------------------------------

function read_postfix_queue(line,   parts, count, at, queue, arrival, sender, address, reason, is_deferred) {
  if (line !~ /^[{].*[]] *[}]$/) return
  count = split(line, parts, /[{] *"(orig_)?address"/)
  queue = json_value(parts[1], "queue_name"); sender = json_value(parts[1], "sender")
  arrival = between(parts[1], "\"arrival_time\":", ",") + 0
  # While it is tried again, a deferred message is in the active queue.
  is_deferred = queue == "deferred" || (queue != "hold" && index(line, "\"delay_reason\":") > 0)
  count_message(arrival, is_deferred, queue == "hold")
  for (at = 2; at <= count; at++) {
    address = json_value(index(parts[at], "\"address\":") ? parts[at] : "\"address\"" parts[at], "address")
    reason = json_value(parts[at], "delay_reason")
    if (is_deferred) count_deferral(address, arrival, reason, sender)
    if (count <= 4 && (in_return_domain(sender) || in_return_domain(address)))
      note_listed(json_value(parts[1], "queue_id"), queue, arrival, address, reason, count == 2)
  }
}

# The message may be ours. The log will tell, or else its header.
function note_listed(queue_id, queue, arrival, address, reason, is_only,   message, is_own) {
  if (queue_id !~ /^[A-Za-z0-9]+$/) return
  message = (queue_id in message_with) ? message_with[queue_id] : add_message(queue_id, arrival)
  is_listed[message] = arrival; queue_of[message] = queue; listed_recipient[message] = address
  note_recipient(message, address)
  if (reason == "") return
  is_own = is_only && (is_responder_address(address) || address ~ /mailscout[.]invalid$/) || \
    in_return_domain(address)
  find_postfix_next("", "none", address, reason)
  note_attempt(message, address, is_own, "deferred", found_next, found_name, reason, arrival)
  weight_of[message] = -1
}

# For messages that are older than the log, or still in maildrop, where they have not been logged.
function read_postfix_headers(   message, unknown, total, newest, count, at, command, line) {
  for (message in is_listed)
    if (!(message in test_of) && !(message in is_foreign) && !(message in is_removed)) {
      unknown[message] = is_listed[message]; total++
    }
  if (!(count = rank(unknown, 1000, newest))) return
  omitted += total - count
  for (at = 1; at <= count; at++) command = command " " queue_id_of[newest[at]]
  command = "$(command -v timeout >/dev/null && echo timeout 5) postcat -ehq" command " 2>/dev/null"
  while ((command | getline line) > 0) {
    if (line ~ /^[*][*][*] ENVELOPE RECORDS /) {
      sub(/ [*]+$/, "", line); sub(/.*[\/ ]/, "", line)
      message = (line in message_with) ? message_with[line] : 0
    } else if (message && tolower(line) ~ /^message-id:/) {
      identify(message, between(line, "<", ">")); note_recipient(message, listed_recipient[message])
      message = 0
    }
  }
  close(command)
}

# What only the queue knows.
function finish_postfix(   message) {
  read_postfix_headers()
  for (message in is_listed) {
    if (message in is_removed) continue
    if (queue_of[message] == "hold" && state_of[message] != "held")
      note_state(message, "held", "", "", hold_rule[tolower(listed_recipient[message])], is_listed[message])
    # Postfix tries again every minute, and a milter that fails at once keeps the Message-ID from the log.
    if (queue_of[message] == "maildrop" && pickup_refusal != "" && pickup_refusal_time >= is_listed[message])
      note_state(message, "deferred", "filter", "milter", foreign_text(pickup_refusal, ""), now)
  }
}
