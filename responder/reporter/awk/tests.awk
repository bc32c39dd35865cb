# ---- the tests, each with the last thing that happened in either direction -------------------------------

# A filter hands the message back before Postfix logs that it was sent to the filter.
function lateness(message) { return state_of[message] == "sent" ? begun[message] : changed[message] }

function choose_messages(   message, test, key) {
  for (message in test_of) if (direction[message] == "incoming") is_test[test_of[message]]
  for (test in responder_action) if (test ~ test_id) is_test[test]
  for (message in test_of) {
    test = test_of[message]
    # Anybody may use a Message-ID of the form that a reply has.
    if (!(test in is_test) && !(message in goes_to_probe)) continue
    is_test[test]; key = test SUBSEP direction[message]
    if (!(key in chosen) || lateness(message) > lateness(chosen[key])) chosen[key] = message
    if ((message in expects_reply) && direction[message] == "incoming") is_round_trip[test]
  }
}

function chosen_message(test, way) { return ((test, way) in chosen) ? chosen[test, way] : 0 }

function is_waiting(message) {
  if (!message || (message in is_removed)) return 0
  return (message in is_listed) || (is_partial() && state_of[message] ~ /^(queued|deferred|held)$/)
}

function has_ended_well(test, incoming, outgoing) {
  if (incoming && state_of[incoming] != "sent") return 0
  if (outgoing) return state_of[outgoing] == "sent" && next_of[outgoing] != "filter"
  return incoming && next_of[incoming] == "mailbox" && !(test in is_round_trip) && !(test in responder_action)
}

function later(one, other) { return one > other ? one : other }

# Higher for what must be reported first; 0 if it is too old.
function urgency_of(test,   incoming, outgoing, at) {
  incoming = chosen_message(test, "incoming"); outgoing = chosen_message(test, "outgoing")
  at = later(later(time_of_message[incoming], time_of_message[outgoing]), responder_time[test])
  if (has_ended_well(test, incoming, outgoing)) return now - at <= 200 ? at : 0
  if (now - at > 1800 && !is_waiting(incoming) && !is_waiting(outgoing)) return 0
  # By arrival, or else the retries of old messages would push out the tests that an alert is about.
  if (incoming in is_listed) at = is_listed[incoming]
  else if (outgoing in is_listed) at = is_listed[outgoing]
  return 1e10 + at
}

function test_json(test,   incoming, outgoing, key) {
  incoming = chosen_message(test, "incoming"); outgoing = chosen_message(test, "outgoing")
  key = responder_key(test, incoming)
  return object(member("id", quoted(test, 36)) (incoming ? member("incoming", trace_json(incoming)) : "") \
    (key != "" ? member("responder", responder_json(key)) : "") \
    (outgoing ? member("outgoing", trace_json(outgoing)) : ""))
}

function tests_json(bytes_left,   test, score, urgency, total, first, count, at, json, items) {
  choose_messages()
  for (test in is_test) if ((score = urgency_of(test)) > 0) { urgency[test] = score; total++ }
  count = rank(urgency, 1000, first)
  for (at = 1; at <= count; at++) {
    json = item(test_json(first[at]))
    if ((bytes_left -= length(json)) < 0) break
    items = items json
  }
  omitted += total - (at - 1)
  return list(items)
}
