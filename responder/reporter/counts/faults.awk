# ---- faults that show only as mail comes by: "open_filter" and "broken_blocklist" -------------------------
#
# No line says that a check has worked, and some mail bypasses it. So only mail that comes the same way as
# the affected mail shows a repair. Each fault is a table with these keys:
#
#   text, messages, first, last  what is reported
#   ways, clients                how the affected mail came
#   passes, returns, passers     since then: messages that came such a way, those of them from an affected
#                                client, and their different clients

function network_of(client) {
  if (client ~ /^(127[.]|::1$)/) return "loopback"
  return client ~ /^(10[.]|192[.]168[.]|172[.](1[6-9]|2[0-9]|3[01])[.]|f[cde]..:)/ ? "private" : "public"
}

# A message is in the queue. `complaint`: about a filter that should have seen it.
function note_acceptance(service, client, account, is_test, complaint,   way) {
  way = (account != "" ? before(account, ":") : network_of(client)) (is_test ? "/test" : "")
  if (complaint != "") note_fault("open_filter", service "/" way, client, complaint)
  # Mail that returns from a content filter may skip the checks, and looks like any other from this host.
  # So loopback is evidence only about a filter that no other SMTP client has missed.
  if (way ~ /^loopback/ && recall("open_filter", "ways") ~ /\/(public|private|login)/) return
  if (complaint == "") note_pass("open_filter", service "/" way, client)
  if (way !~ /^loopback/) note_pass("broken_blocklist", way, client)
  if (way == "public") forget("suspect", "list")
}

function note_fault(fault, way, client, text) {
  end_if_repaired(fault)
  keep(fault, "first", is_faulty(fault) ? recall(fault, "first") : number(moment), WEEK)
  keep(fault, "last", number(moment), WEEK)
  keep(fault, "text", substr(text, 1, 600), WEEK)
  count_for(fault, "messages")
  keep(fault, "ways", with_word(recall(fault, "ways"), way, 50), WEEK)
  keep(fault, "clients", with_word(recall(fault, "clients"), digest_of(client), 100), WEEK)
  forget_keys(fault, "passes returns passers")
}

function note_pass(fault, way, client) {
  if (!has_word(recall(fault, "ways"), way)) return
  client = digest_of(client)
  count_for(fault, "passes")
  if (has_word(recall(fault, "clients"), client)) count_for(fault, "returns")
  keep(fault, "passers", with_word(recall(fault, "passers"), client, 3), WEEK)
}

function is_faulty(fault) { return recall(fault, "last") != "" }
function count_for(fault, key) { keep(fault, key, number(recall(fault, key) + 1), WEEK) }

function forget_keys(table, keys,   all, at) {
  for (at = split(keys, all, " "); at > 0; at--) forget(table, all[at])
}

function is_repaired(fault,   calm, has_returned) {
  calm = moment - recall(fault, "last"); has_returned = recall(fault, "returns") + 0 >= 2
  # One or two other clients may be on an allowlist.
  if (!has_returned && word_count(recall(fault, "passers")) < 3) return 0
  # On a busy server, a filter that works still gives up on a message now and then.
  if (fault == "open_filter" && recall(fault, "passes") + 0 >= 20) return 1
  return calm >= (has_returned ? 5 : 30) * MINUTE
}

function end_if_repaired(fault) {
  if (is_repaired(fault)) forget_keys(fault, "text messages first last ways clients passes returns passers")
}

function fault_member(fault) {
  end_if_repaired(fault)
  if (!is_faulty(fault)) return member(fault, "null")
  return member(fault, object(member("text", response_json(recall(fault, "text"))) \
    member("messages", recall(fault, "messages")) \
    member("since_s", number(present - recall(fault, "first"))) \
    member("age_s", number(present - recall(fault, "last")))))
}
