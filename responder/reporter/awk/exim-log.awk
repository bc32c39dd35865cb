# ---- Exim: its main log ----------------------------------------------------------------------------------

# Most lines are about the mail of others. This finds them without fields or patterns, which are slow.
function is_exim_routine(   head, at, mark) {
  # After the date and the zone, the first hyphen is the seventh character of the queue id.
  head = substr($0, index(substr($0, 26, 30), "-") + 19, 27)
  mark = substr(head, at = index(head, " "), 4)
  if (mark == " <= ") return !may_be_our_id($0, index($0, " id=") + 4)
  return (mark == " => " || mark == " Com") && !(substr(head, 1, at - 1) in message_with)
}

function read_exim_line(line,   text, queue_id, message) {
  if (!match(line, /^[-0-9]+ [0-9:.]+ ([-+][0-9]+ )?([[][0-9]+[]] )?/)) return
  text = substr(line, RLENGTH + 1); queue_id = before(text, " ")
  if (queue_id !~ /^[A-Za-z0-9]+-[A-Za-z0-9]+-[A-Za-z0-9]+$/) return read_exim_remark(text, time_of(line))
  text = substr(text, length(queue_id) + 2)
  if (text ~ /^<= /) {
    # What follows is the subject.
    text = between(before(text, " T=\""), " id=", " ")
    if (direction_of(text) == "") return
    # Start anew: the log tells more than the spool, which has none of the errors of earlier messages.
    note_state(note_arrival(queue_id, text, time_of(line)), "queued", "", "", "", time_of(line))
  }
  else if (queue_id in message_with) read_exim_event(message_with[queue_id], text, time_of(line))
  else if (text ~ /^H=.* rejected after DATA/) read_exim_remark(text, time_of(line))
  else if (text ~ /^H=/) { tried_id = queue_id; tried_host = exim_host(" " text) }
  else if (text ~ /^== / && !index(text, "retry time not reached"))
    note_error(substr(text, 4), queue_id == tried_id ? tried_host : "")
}

# The panic log has what Exim cannot recover from. Only known errors in the configuration are quoted in full.
function read_exim_panic(line,   at, size) {
  if (!match(line, /^[-0-9]+ [0-9:.]+ ([-+][0-9]+ )?([[][0-9]+[]] )?/)) return
  size = RLENGTH; at = time_of(line); line = substr(line, size + 1)
  sub(/^[A-Za-z0-9]+-[A-Za-z0-9]+-[A-Za-z0-9]+ /, "", line)
  size = match(line, exim_setup_errors) ? RLENGTH : 0
  note_problem("fatal", "fatal error in Exim" (size ? ": " substr(line, 1, size) : ""), substr(line, size + 1), at)
}

BEGIN {
  exim_setup_errors = "^Exim configuration (error( in line [0-9]+)?|file [^ ]+ has the wrong owner)" \
    "|^failed to open /etc/[A-Za-z0-9/._-]+ for linear search"
}

# A routing error is repeated without its router.
function note_error(text, name) {
  last_error[route_of(text)] = last_error[" " domain_of(before(text, " "))] = text
  error_host[route_of(text)] = index(text, " H=") ? exim_host(text) : name
}

function read_exim_event(message, text, at,   mark) {
  mark = substr(text, 1, 3)
  if (text ~ /^=> blackhole /) note_state(message, "discarded", "", "", own_text(substr(text, 4)), at)
  else if (mark ~ /^(=>|->|==|[*][*]) $/)
    read_exim_delivery(message, mark == "== " ? "deferred" : mark == "** " ? "bounced" : "sent", \
      substr(text, 4), at)
  else if (text ~ /^H=[^ ]+ [[]/) last_host[message] = exim_host(" " text)
  else if (text ~ /^<.*>: mailscout[^ ]* transport output: /) last_output[message] = after(text, " output: ")
  else if (text ~ /^([Ff]rozen|Message is frozen)/) {
    if (response_of[message] == "") note_state(message, "held", "", "", own_text(text), at)
    state_of[message] = "held"
  }
  else if (text ~ /^[Uu]nfrozen/) note_state(message, "queued", "", "", "", at)
  else if (text ~ /^no immediate delivery/) note_state(message, "queued", "", "", own_text(text), at)
  else if (text ~ /^(removed|cancelled) by /) note_state(message, "discarded", "", "", "removed by hand", at)
  else if (text ~ /^Completed/) note_removal(message)
}

# ADDRESS [(PARENT)] [<ORIGINAL>] R=ROUTER T=TRANSPORT [H=HOST [IP]] [defer (NUMBER)][: ERROR]
function read_exim_delivery(message, state, text, at,   head, target, address, response, is_own, name) {
  head = match(text, / (R=|F=<|routing defer)|: /) ? substr(text, 1, RSTART - 1) : text
  if (text ~ /^:blackhole: /) head = before(text, " R=")
  target = before(head, " ")
  address = match(head, /<[^<>]*>$/) ? between(substr(head, RSTART), "<", ">") : target
  note_recipient(message, address)
  is_own = direction[message] == "outgoing" ? in_return_domain(target) : \
    local_part(target) == local_part(address) || head ~ /mailscout-responder/
  if (target == ":blackhole:" || text ~ /^discarded |T=[*][*]bypassed/)
    return note_attempt(message, address, 1, "discarded", "", "", target == ":blackhole:" ? \
      ":blackhole: R=" exim_field(text, "R") : "discarded by a filter", at)
  response = state == "sent" ? between(text, " C=\"", "\"") : exim_error(text)
  name = index(text, " H=") ? exim_host(text) : last_host[message]
  if (response ~ /retry time not reached/) {
    if (state_of[message] == "deferred") return
    # An earlier message has met the failure.
    if (route_of(text) in last_error) {
      text = last_error[route_of(text)]
      response = response ": " foreign_text(exim_error(text), before(text, " "))
      if (name == "") name = error_host[route_of(text)]
    }
  } else if (state == "deferred") note_error(text, name)
  if (message in last_output) { response = response ": " last_output[message]; delete last_output[message] }
  note_attempt(message, address, is_own, state, exim_next(text, name), \
    name != "" ? name : exim_field(text, "T"), response, at)
}

# A smarthost fails for all domains alike.
function route_of(text,   router) {
  router = exim_field(text, "R")
  return router ~ /smart|relay|gateway/ ? router : router " " domain_of(before(text, " "))
}

# H=CLIENT [IP] F=<a@b> temporarily rejected RCPT <c@d>: TEXT
function read_exim_remark(text, at,   sender, recipient, reason) {
  if (text ~ /^spool directory space check failed/)
    return note_problem("disk", "spool directory space check failed", "", at)
  if (index(text, "No space left on device")) return note_problem("disk", "No space left on device", "", at)
  if (!match(text, / (temporarily )?rejected (RCPT|MAIL|after DATA)| RCPT <[^<>]*>: discarded/)) return
  reason = substr(text, RSTART + 1); text = substr(text, 1, RSTART)
  sender = index(text, " F=<") ? between(text, " F=<", ">") : reason ~ /^[a-z ]*MAIL </ ? \
    between(reason, "<", ">") : "?"
  if (reason ~ /^[a-z ]*RCPT /) {
    recipient = before(after(reason, "RCPT "), ": "); gsub(/[<>]/, "", recipient)
  }
  if (reason ~ /^RCPT/) return note_refusal("discard", after(reason, ">: "), 0, sender, recipient, at)
  note_refusal("reject", reason, reason ~ /^temporarily/, sender, recipient, at)
}
