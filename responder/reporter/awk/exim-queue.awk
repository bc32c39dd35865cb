# ---- Exim: the lines of exim-spool.awk -------------------------------------------------------------------

function read_exim_queue(   text, message) {
  if ($1 == "message" && NF == 6) {
    spool_id = $2; spool_arrival = $3 + 0; spool_is_frozen = $4 == 1; spool_sender = between($5, "<", ">")
    spool_is_deferred = 0
    count_message(spool_arrival, 0, spool_is_frozen)
    if (spool_id !~ /^[A-Za-z0-9-]+$/ || direction_of(between($6, "<", ">")) == "") return
    message = add_message(spool_id, spool_arrival)
    identify(message, between($6, "<", ">")); is_listed[message] = spool_arrival
    if (spool_is_frozen) is_frozen[message]
  } else if ($1 == "recipient" && NF >= 2) {
    if (spool_id in message_with) note_recipient(message = message_with[spool_id], $2)
    if (NF == 2) return
    text = substr($0, length($2) + 12)
    if (message) { read_exim_delivery(message, "deferred", text, spool_arrival); weight_of[message] = -1 }
    if (spool_is_frozen) return
    if (!spool_is_deferred++) deferred_count++
    count_deferral($2, spool_arrival, exim_error(text), spool_sender)
  }
}

function finish_exim(   message) {
  for (message in is_frozen)
    if (!(message in is_removed) && state_of[message] != "held") {
      state_of[message] = "held"
      if (response_of[message] == "") response_of[message] = "Message is frozen"
    }
}
