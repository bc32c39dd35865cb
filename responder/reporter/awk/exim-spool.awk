# For the path of each header file in the spool of Exim, prints the message and its remaining recipients:
#
#   message ID ARRIVAL FROZEN <SENDER> <MESSAGE-ID>
#   recipient ADDRESS [the line of its last deferral]

{
  id = $0; sub(/.*\//, "", id); sub(/-H$/, "", id)
  if (read_envelope($0)) {
    message_log = $0; sub(/\/input\//, "/msglog/", message_log); sub(/-H$/, "", message_log)
    read_deferrals(message_log)
    print "message", id, arrival, is_frozen, word(sender), word(message_id)
    for (at = 1; at <= count; at++)
      if (!(recipient[at] in done))
        print "recipient", word(recipient[at]), (recipient[at] in deferral ? deferral[recipient[at]] : last)
  }
  close($0)
}

function word(text) { gsub(/[ \t]/, "_", text); return text }

# The format is in the chapter "Format of spool files" of the specification.
function read_envelope(file,   line, number, left, size, has_tree) {
  is_frozen = count = 0; message_id = "<>"; left = -1; split("", done)
  while (left != 0 && (getline line < file) > 0) {
    if (++number == 3) sender = line
    else if (number == 4) arrival = line + 0
    else if (left > 0) { sub(/ .*#[0-9]+$/, "", line); recipient[++count] = line; left-- }
    else if (line ~ /^--?(\([a-z0-9]*\))?acl[cm]? /) {
      # The value of a variable follows, and may have any number of lines.
      sub(/.* /, "", line)
      for (size = line + 1; size > 0 && (getline line < file) > 0; ) size -= length(line) + 1
    }
    else if (line ~ /^-frozen /) is_frozen = 1
    else if (line ~ /^(XX$|[YN][YN] )/) { has_tree = 1; done[substr(line, 4)] }
    else if (has_tree) left = line + 0
  }
  while (message_id == "<>" && (getline line < file) > 0)
    if (line ~ /^[0-9]+I / && match(line, /<[^<>]*>/)) message_id = substr(line, RSTART, RLENGTH)
  return count > 0
}

# `last` stands in for a recipient who is logged under another address, after an alias.
function read_deferrals(file,   line, address) {
  last = ""; split("", deferral)
  while ((getline line < file) > 0) {
    if (!index(line, " defer (") || line ~ /^[^A-Za-z]*Received from /) continue
    sub(/^[-0-9]+ [0-9:.]+ ([-+][0-9]+ )?(\[[0-9]+\] )?/, "", line)
    address = substr(line, 1, index(line, " ") - 1)
    if (last == "" || !index(line, "retry time not reached")) last = deferral[address] = substr(line, 1, 1000)
  }
  close(file)
}
