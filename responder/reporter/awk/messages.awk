# ---- our messages: a number for each stay in the queue, because queue ids are used again -----------------

function add_message(queue_id, at,   message) {
  message = message_with[queue_id] = ++message_count
  queue_id_of[message] = queue_id; state_of[message] = "queued"; time_of_message[message] = at
  weight_of[message] = -1; begun[message] = changed[message] = ++event_count
  return message
}

function identify(message, message_id) {
  if ((direction[message] = direction_of(message_id)) != "") test_of[message] = substr(message_id, 1, 36)
}

# The log names the Message-ID of a queue id. Returns the message, or 0 if it is not ours.
function note_arrival(queue_id, message_id, at,   message) {
  if (direction_of(message_id) == "") {
    if (queue_id in message_with) { is_foreign[message_with[queue_id]]; delete message_with[queue_id] }
    return 0
  }
  message = (queue_id in message_with) ? message_with[queue_id] : 0
  if (!message || (message in has_arrived)) message = add_message(queue_id, at)
  has_arrived[message]; identify(message, message_id)
  begun[message] = changed[message] = ++event_count; time_of_message[message] = at
  return message
}

# An id that is in the queue now may have belonged to another message earlier in the log.
function precedes(message, at) { return (message in is_listed) && at < is_listed[message] - 3700 }

function note_removal(message) { is_removed[message]; delete message_with[queue_id_of[message]] }

function note_recipient(message, address) {
  if (in_return_domain(address)) goes_to_probe[message]
  if (direction[message] == "incoming" && address !~ /[.]invalid$/) was_tested[tolower(address)]
  if (is_responder_address(address)) expects_reply[message]
}

# Something has happened to the whole message. `response` must be fit to leave the server.
function note_state(message, state, next_hop, name, response, at) {
  state_of[message] = state; next_of[message] = next_hop; next_name_of[message] = name
  response_of[message] = response; time_of_message[message] = at; changed[message] = ++event_count
  weight_of[message] = -1; delete foreign_names[message]
}

# An attempt for one recipient has ended. A message can have several: a copy for a mailbox, an archive. The
# responder counts most, then a mailbox, then a failure. `is_own`: the recipient is the one that we addressed.
function note_attempt(message, address, is_own, state, next_hop, name, response, at,   weight) {
  weight = (next_hop == "command" ? 8 : is_own ? 4 : 0) + (next_hop == "mailbox") * 2 + (state != "sent")
  if (weight < weight_of[message] && address != recipient_of[message]) return
  note_state(message, state, next_hop, name, is_own ? own_text(response) : response, at)
  recipient_of[message] = address; weight_of[message] = weight
  # Put off until it is known to be reported, because foreign_text is slow.
  if (!is_own) foreign_names[message] = address
}

function trace_json(message,   response) {
  response = response_of[message]
  if (message in foreign_names) response = foreign_text(response, foreign_names[message])
  return object(member("state", quoted(state_of[message], 20)) \
    member("queue_id", length(queue_id_of[message]) > 40 ? "null" : quoted(queue_id_of[message], 40)) \
    member("next", quoted_or_null(next_of[message], 20)) \
    member("next_name", quoted_or_null(without_addresses(next_name_of[message]), 255)) \
    member("response", response == "" ? "null" : response_json(response)))
}
