# ---- which addresses and messages are ours ----------------------------------------------------------------

# responder.json, cut at its quotes: a text is a name if a colon follows it.
function read_setting(line) {
  if (line ~ /^ *:/) setting_name = setting_text
  else if (line !~ /^ *[],}]/) setting_text = tolower(line)
  else if (setting_name == "return_domains") add_return_domain(setting_text)
  else if (setting_name == "addresses") is_configured[setting_text]
  else if (setting_name == "local_parts") is_configured[local_part(setting_text)]
}

function add_return_domain(domain) { sub(/[.]$/, "", domain); is_return_domain[tolower(domain)] }

function in_return_domain(address,   domain) {
  if (!index(address, "@")) return 0
  domain = domain_of(address)
  do if (domain in is_return_domain) return 1
  while (sub(/^[^.]*[.]/, "", domain))
  return 0
}

function is_responder_address(address) {
  return (tolower(address) in is_configured) || (local_part(address) in is_configured)
}

BEGIN {
  hex = "[0-9a-f]"
  four = repeated(hex, 4)
  uuid = four four "-" four "-7" repeated(hex, 3) "-" four "-" four four four
  our_id = "^" uuid "([.](out|[0-9]+[.][0-9]+|" uuid "))?@"
  test_id = "^" uuid "$"
}

# A quick look at the version of the UUID that would begin there.
function may_be_our_id(text, at) { return substr(text, at + 13, 2) == "-7" }

# "incoming", "outgoing", or nothing if the message is not ours.
function direction_of(message_id) {
  if (!may_be_our_id(message_id, 1) || message_id !~ our_id) return ""
  if (substr(message_id, 37, 1) == ".") return "outgoing"
  return in_return_domain(message_id) ? "incoming" : ""
}
