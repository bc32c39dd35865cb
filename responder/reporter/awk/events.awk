# ---- refusals and problems of the last ten minutes -------------------------------------------------------

function is_recent(at) { return now - at <= 600 }

# `sender` is "?" if the client has not named one yet. So may `recipient` be empty.
function note_refusal(action, text, is_temporary, sender, recipient, at,   is_ours) {
  is_ours = in_return_domain(sender)
  if (!is_recent(at) || (!is_ours && sender != "?")) return
  # With neither our sender nor a recipient, it may be about any client.
  if (recipient == "" && (!is_ours || (!is_temporary && action !~ /discard|hold/))) return
  recipient = tolower(recipient)
  # A client that has not said who it is may be anybody, so its line must not replace one about us.
  if (!is_ours && (recipient in is_own_refusal) && at - refusal_time[recipient] < 300) return
  refusal_time[recipient] = at; refusal_text[recipient] = text
  refusal_action[recipient] = action ~ /discard/ ? "discarded" : action ~ /hold/ ? "held" : \
    is_temporary ? "deferred" : "rejected"
  if (is_ours) is_own_refusal[recipient]; else delete is_own_refusal[recipient]
}

function refusals_json(   recipient, wanted, total, newest, count, at, text, items) {
  for (recipient in refusal_time)
    if (recipient == "" || is_test_address(recipient)) {
      wanted[recipient] = refusal_time[recipient]; total++
    }
  count = rank(wanted, 100, newest)
  omitted += total - count
  for (at = 1; at <= count; at++) {
    recipient = newest[at]; text = refusal_text[recipient]
    # A return domain may be that of a large provider, so only a test address proves a message ours.
    text = recipient != "" && (recipient in is_own_refusal) ? own_text(text) : foreign_text(text, "")
    items = items item(object(member("recipient", quoted_or_null(recipient, 254)) \
      member("action", quoted(refusal_action[recipient], 20)) member("response", quoted(text, 300)) \
      member("age_s", number(age_of(refusal_time[recipient])))))
  }
  return list(items)
}

function is_test_address(address) {
  if (length(address) > 254 || address !~ /^[a-z0-9._+=-]+@[a-z0-9.-]+$/) return 0
  return is_responder_address(address) || (address in was_tested)
}

# `named`: the part, in words that concern no message. `rest`: the remainder of the line.
function note_problem(kind, named, rest, at) {
  if (is_recent(at)) { problem_time[kind] = at; problem_name[kind] = named; problem_rest[kind] = rest }
}

function problems_json(   newest, count, at, kind, rest, items) {
  count = rank(problem_time, 5, newest)
  for (at = 1; at <= count; at++) {
    kind = newest[at]; rest = foreign_text(problem_rest[kind], "")
    items = items item(object(member("part", quoted(kind, 20)) \
      member("text", response_json(without_addresses(problem_name[kind]) (rest == "" ? "" : " " rest))) \
      member("age_s", number(age_of(problem_time[kind])))))
  }
  return list(items)
}
