# ---- responder.log ---------------------------------------------------------------------------------------

function read_responder_line(line,   action, test, at, reason) {
  action = json_value(line, "msg")
  if (action !~ /^(answered|ignored|not sent)$/) return
  at = time_of(json_value(line, "time") " "); test = json_value(line, "tid")
  reason = action == "answered" ? "" : json_value(line, action == "ignored" ? "reason" : "error")
  sub(/ /, "_", action)
  if (test !~ test_id) {
    # It knows no id before it has verified the message, so the time tells the test.
    if (action == "answered" || (reason == "own_answer" && ("at " number(at)) in responder_action)) return
    test = "at " number(at)
  }
  # A copy that is ignored later does not undo the reply.
  if ((test in responder_action) && responder_action[test] == "answered" && action == "ignored") return
  responder_action[test] = action; responder_reason[test] = reason; responder_time[test] = at
}

# The key of the entry about this test, if there is one. `message`: its incoming message.
function responder_key(test, message,   early, key) {
  if (test in responder_action) return test
  if (!message || next_of[message] != "command") return ""
  for (early = 0; early <= 2; early++)
    if ((key = "at " number(time_of_message[message] - early)) in responder_action) return key
  return ""
}

function responder_json(key,   reason) {
  reason = own_text(responder_reason[key])
  return object(member("action", quoted(responder_action[key], 20)) \
    member("reason", reason == "" ? "null" : response_json(reason)))
}
