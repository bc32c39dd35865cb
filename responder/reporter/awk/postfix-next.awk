# ---- Postfix: what kind of hop an attempt went to --------------------------------------------------------

function read_postfix_setting(name, value) {
  if (name ~ /content_filter$/) add_filter(value)
  if (name == "relayhost") relay_host = hop_key(value)
  if (name == "mailbox_command") has_mailbox_command = value != ""
  if (name == "message_size_limit") value *= 1.5
  if (name ~ /^(queue_minfree|message_size_limit)$/ && value + 0 > needed_bytes) needed_bytes = value + 0
}

# TRANSPORT:NEXTHOP. The log names the transport of a pipe, and the next hop of anything else.
function add_filter(filter,   hop) {
  if (filter == "") return
  is_filter[before(filter, ":")]
  hop = after(filter, ":"); sub(/^(inet|unix):/, "", hop)
  if (hop != "") is_filter[hop_key(hop)]
}

function hop_key(hop) { gsub(/[][]/, "", hop); return tolower(hop ~ /:[0-9]+$|\// ? hop : hop ":25") }

# Sets found_next and found_name. The daemon is unknown for a reason in the queue, and is "error" if Postfix
# has not even tried.
function find_postfix_next(daemon, relay, address, response) {
  if (relay == "none")
    relay = match(response, /[^ ]+[[][^ ]+[]](:[0-9]+)?/) ? substr(response, RSTART, RLENGTH) : ""
  found_name = daemon == "discard" ? "" : relay
  if (daemon == "discard") found_next = ""
  else if (relay ~ /[[]/) found_next = kind_of_host(daemon, relay)
  else if (daemon == "pipe" && (relay in is_filter)) found_next = "filter"
  else if (address ~ /[.]filter[.]mailscout[.]invalid$/) found_next = "filter"
  else if (address == "responder@mailscout.invalid" || response ~ /mailscout-responder/)
    found_next = "command"
  else if (daemon == "pipe") found_next = relay ~ mailbox_programs ? "mailbox" : "command"
  else if (response ~ /^(delivered to command|[Cc]ommand |temporary failure)|Command output/)
    found_next = has_mailbox_command || response ~ mailbox_programs ? "mailbox" : "command"
  else if (response ~ /^forwarded as /) found_next = ""
  else if (daemon ~ /^(local|virtual|lmtp)$/ || response ~ /mailbox|maildir/) found_next = "mailbox"
  else found_next = daemon == "smtp" || response ~ /Name service error/ ? "server" : ""
}

BEGIN { mailbox_programs = "dovecot|cyrus|maildrop|procmail|(^|[^a-z])lda|vmail|plesk_virtual" }

# NAME[ADDRESS]:PORT or NAME[SOCKET]
function kind_of_host(daemon, relay,   place, port, by_name, by_address) {
  if (relay ~ /mailscout-responder\/lmtp/) return "command"
  place = between(relay, "[", "]"); port = after(relay, "]")
  by_name = hop_key(before(relay, "[") port); by_address = hop_key(place port)
  if (place == "private/mailscout-return" || (by_name in is_filter) || (by_address in is_filter))
    return "filter"
  if (daemon == "lmtp" || place ~ /\// || port == ":24") return "mailbox"
  if (by_name == relay_host || by_address == relay_host) return "server"
  # A transport map may lead to a filter too.
  return place ~ /^(127[.]|::1$)/ && port != ":25" ? "filter" : "server"
}
