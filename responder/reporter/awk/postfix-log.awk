# ---- Postfix: its log. The name before the slash differs between instances and services. -----------------

function read_postfix_line(line,   at, tag, text, queue_id, message) {
  at = index(line, ": ")
  tag = substr(line, 1, at - 1); text = substr(line, at + 2)
  if (!index(tag, "/")) return
  at = index(text, ": ")
  queue_id = substr(text, 1, at - 1); text = substr(text, at + 2)
  if (queue_id in message_with) message = message_with[queue_id]
  # Most lines are about the mail of others, and end here.
  else if (text ~ /^(to|from|client)=/ || queue_id !~ /^[A-Za-z0-9]+$/) return
  else if (text == "removed") { delete is_redirected[queue_id]; return }
  else if (text ~ /^message-id=</ && !may_be_our_id(text, 13)) { delete early_hold[queue_id]; return }
  if (!(at = time_of(line)) || (message && precedes(message, at))) return
  sub(/[[][0-9]+[]]$/, "", tag); sub(/.*\//, "", tag)
  if (queue_id == "fatal") read_fatal(tag, text, at)
  if (queue_id == "warning" || queue_id == "fatal" || queue_id == "error") return read_warning(text, at)
  if (text ~ /^message-id=/) read_arrival(queue_id, text, at)
  else if (text ~ /^((milter|proxy)-)?(reject|discard|hold): /) read_action(queue_id, message, tag, text, at)
  else if (text ~ /^filter: .* triggers FILTER /) add_filter(between(text, " triggers FILTER ", ";"))
  else if (text ~ /^redirect: /) is_redirected[queue_id]
  else if (message) read_event(message, tag, text, at)
  if (text ~ /^removed/) delete is_redirected[queue_id]
}

function read_arrival(queue_id, text, at,   message) {
  sub(/^message-id=<?/, "", text); sub(/>.*/, "", text)
  message = note_arrival(queue_id, text, at)
  # A rule may hold the message for a header that comes before the Message-ID.
  if (message && (queue_id in early_hold)) note_state(message, "held", "", "", early_hold[queue_id], at)
  delete early_hold[queue_id]
}

function read_event(message, daemon, text, at) {
  if (text ~ /^to=</) read_delivery(message, daemon, text, at)
  else if (text ~ /^from=.*, nrcpt=[0-9]+ /) recipient_count[message] = after(text, ", nrcpt=") + 0
  else if (text ~ /^from=.*status=(force-)?expired/) {
    state_of[message] = "bounced"; time_of_message[message] = at
  }
  else if (text == "placed on hold") note_state(message, "held", "", "", text, at)
  else if (text ~ /^(released from hold|requeued)$/) note_state(message, "queued", "", "", "", at)
  else if (text ~ /^removed/) {
    if (daemon == "postsuper") note_state(message, "discarded", "", "", "removed with postsuper", at)
    note_removal(message)
  }
}

# to=<a@b>, orig_to=<c@d>, relay=…, delay=…, dsn=4.4.1, status=deferred (…)
function read_delivery(message, daemon, text, at,   head, address, original, state, response, is_own) {
  head = before(text, ", status="); address = between(head, "to=<", ">, ")
  original = between(head, ", orig_to=<", ">, ")
  response = after(text, ", status="); state = before(response, " ")
  if (state !~ /^(sent|deferred|bounced)$/) return
  response = after(response, " ("); sub(/[)]$/, "", response)
  note_recipient(message, original == "" ? address : original)
  find_postfix_next(daemon, between(head, ", relay=", ", "), address, response)
  if (state == "sent" && (daemon == "discard" || (found_next == "filter" && tolower(response) ~ /discard/)))
    state = "discarded"
  # The installer has a rule of its own, which takes tests out of the mail for a shared address.
  if (address == "responder@mailscout.invalid") delete is_redirected[queue_id_of[message]]
  if (found_next != "filter" && (queue_id_of[message] in is_redirected)) {
    state = "redirected"; found_next = found_name = response = ""
  }
  if (direction[message] == "outgoing") is_own = in_return_domain(address)
  else is_own = is_responder_address(address) || address ~ /^mailscout@|mailscout[.]invalid$/ || \
    (recipient_count[message] == 1 && (original == "" || local_part(original) == local_part(address)))
  note_attempt(message, address, is_own, state, found_next, found_name, response, at)
}

# ACTION: STAGE from CLIENT[ADDRESS]: TEXT; from=<a@b> to=<c@d> proto=ESMTP helo=<e>
# ACTION: header HEADER from CLIENT[ADDRESS]; from=<a@b> to=<c@d> proto=ESMTP helo=<e>: TEXT
function read_action(queue_id, message, daemon, text, at,   action, envelope, sender, recipient, state) {
  action = before(text, ": "); text = after(text, ": ")
  # The last one: a header may imitate it.
  if (match(text, /.*; (from=<|proto=)/)) {
    match(substr(text, 1, RLENGTH), /; (from=<|proto=)$/)
    envelope = substr(text, RSTART + 1); text = substr(text, 1, RSTART - 1)
  }
  sender = envelope ~ /^ from=</ ? between(envelope, "<", ">") : "?"
  recipient = between(envelope, " to=<", ">")
  if (text ~ /^(header|body) /) {
    text = match(text, /^header [A-Za-z-]+:/) ? substr(text, 1, RLENGTH - 1) : before(text, " ")
    if (index(envelope, ">: ")) text = text ": " after(envelope, ">: ")
    if (sender == "?") return
  } else {
    sub(/^[A-Z-]+( from [^ ]*)?: /, "", text); sub(/^<[^<>]*>: /, "", text)
  }
  state = action ~ /hold/ ? "held" : action ~ /discard/ ? "discarded" : "rejected"
  if (message && (message in has_arrived)) {
    if (direction[message] == "outgoing" && text ~ /^4/ && state == "rejected") state = "deferred"
    note_recipient(message, recipient)
    return note_state(message, state, action ~ /-/ ? "filter" : "", action ~ /^milter/ ? "milter" : "", \
      own_text(state ~ /held|discarded/ ? action ": " text : text), at)
  }
  if (daemon == "cleanup" && action == "milter-reject" && text ~ /^4/ && envelope !~ / proto=/) {
    pickup_refusal = text; pickup_refusal_time = at
    return
  }
  if (state == "held" && in_return_domain(sender))
    early_hold[queue_id] = hold_rule[tolower(recipient)] = own_text(action ": " text)
  note_refusal(action, text, text ~ /^4/, sender, recipient, at)
}

# Commands such as sendmail and postmap also log fatal errors, which are those of whoever ran them.
function read_fatal(daemon, text, at,   size) {
  if (daemon !~ postfix_daemons) return
  if (match(text, postfix_setup_errors)) size = RLENGTH
  note_problem("fatal", "fatal error in " daemon (size ? ": " substr(text, 1, size) : ""), substr(text, size + 1), at)
}

BEGIN {
  postfix_daemons = "^(master|smtpd|postscreen|pickup|cleanup|trivial-rewrite|qmgr|local|virtual|lmtp|pipe|" \
    "smtp|proxymap|tlsmgr)$"
  # Errors that are about the configuration, and so about no message.
  postfix_setup_errors = "^(main[.]cf )?configuration error: [a-z_]+ is (smaller|less|limited)( than| but)? [a-z_]+" \
    "|^open (database |dictionary: )?/[A-Za-z0-9/._-]+|^unsupported dictionary type: [a-z]+" \
    "|^bad (numerical|boolean|string length|time)[ 0-9<>]*(configuration)?: [a-z_]+" \
    "|^no SASL authentication mechanisms|^in parameter [a-z_ ]+, specify at least one" \
    "|^(get_service_attr: )?(unknown (username|group)|missing user= [a-z -]+|user= command-line [a-z -]+)" \
    "|^(unexpected command-line argument|bind [0-9a-f.:]+ port [0-9]+|parameter [a-z_]+)"
}

function read_warning(text, at,   kind) {
  if (match(text, /^(connect to Milter service|milter) [^ ]+/)) kind = "milter"
  else if (match(text, /^problem talking to server [^ ]+/)) kind = "policy_service"
  else if (match(text, /^connect to transport [^ ]+/)) kind = "transport"
  else if (match(text, /^not enough free space in mail queue: [0-9]+ bytes/)) {
    kind = "disk"; text = substr(text, 1, RLENGTH)
  }
  else if (index(text, "No space left on device"))
    return note_problem("disk", "No space left on device", "", at)
  else if (match(text, /[a-z_]+ map nesting/)) {
    text = "too deep " substr(text, RSTART, RLENGTH)
    return note_problem("table", text, "", at)
  }
  else if (text ~ /lookup (error|problem)|is unavailable/ && match(text, /^[a-z_]+:[a-z:]*[A-Za-z0-9\/._-]*/))
    kind = "table"
  if (kind != "") note_problem(kind, substr(text, 1, RLENGTH), substr(text, RLENGTH + 1), at)
}
