# ---- deliveries and rejections for each receiving provider ------------------------------------------------
#
#   hours, minutes  PROVIDER/OUTCOME -> a tally
#   outcomes        provider -> how many there have been, which numbers them
#   latest          provider -> the last five, as MINUTE:IS-REJECTED
#   different       PROVIDER/WHAT -> the last ten rejected recipients or messages, as NUMBER:NAME
#   rejection       provider -> NUMBER TIME RESPONSE of the last one

BEGIN {
  add_provider("google", "google.com googlemail.com")
  add_provider("outlook", "olc.protection.outlook.com hotmail.com")
  add_provider("microsoft_365", "protection.outlook.com eo.outlook.com mx.microsoft protection.office365.us")
  add_provider("yahoo", "yahoodns.net yahoo.com")
  add_provider("apple", "icloud.com me.com apple.com")
  add_provider("gmx", "gmx.net gmx.com web.de mail.com")
  add_provider("t_online", "t-online.de")
  add_provider("orange", "orange.fr wanadoo.fr")
  add_provider("comcast", "comcast.net")
  add_provider("proofpoint", "pphosted.com ppe-hosted.com gpphosted.com")
  add_provider("mimecast", "mimecast.com mimecast.co.za mimecast-offshore.com")
  add_provider("other", "")
}

function add_provider(provider, domains,   all, at) {
  provider_ids[++provider_count] = provider
  for (at = split(domains, all, " "); at > 0; at--) provider_at[all[at]] = provider
}

function provider_of(relay,   name) {
  name = tolower(before(relay, "[")); sub(/[.]$/, "", name)
  while (!(name in provider_at) && name != "") name = after(name, ".")
  return name == "" ? "other" : provider_at[name]
}

# Nothing for a server of the same site: what it accepts would hide what the others reject.
function receiver_at(relay,   provider) {
  provider = provider_of(relay)
  return provider == "other" && network_of(between(relay, "[", "]")) != "public" ? "" : provider
}

function count_failure(provider, queue_id, address, reply, stage, is_final,   serial) {
  if (reply !~ /^5[0-5][0-9]/) return
  reply = as_one_line(reply)
  if (!is_policy_rejection(reply, stage)) return
  # A bounce needs no row, so that deferred mail which fills the table hides no other provider.
  if (is_final && has_word(recall("rejected", queue_id), digest_of(address))) return
  if (!is_final && !is_first_time("rejected", queue_id, address)) return
  serial = count_outcome(provider, "rejected")
  note_different(provider "/recipients", serial, digest_of(address))
  note_different(provider "/messages", serial, queue_id)
  keep("rejection", provider, serial " " number(moment) " " quotable(reply, address), WEEK)
}

function count_outcome(provider, outcome,   serial, latest) {
  add_to_tally("hours", provider "/" outcome, HOUR, 25, 1)
  add_to_tally("minutes", provider "/" outcome, MINUTE, 30, 1)
  latest = slot_of(MINUTE) ":" (outcome == "rejected") " " recall("latest", provider)
  keep("latest", provider, first_words(latest, 5), WEEK)
  serial = number(recall("outcomes", provider) + 1)
  keep("outcomes", provider, serial, WEEK)
  return serial
}

function note_different(key, serial, name,   words, count, at, kept) {
  count = split(recall("different", key), words, " ")
  for (at = 1; at <= count; at++) if (after(words[at], ":") != name) kept = kept " " words[at]
  keep("different", key, first_words(serial ":" name kept, 10), WEEK)
}

function different_json(provider, what, outcomes,   last) {
  last = recall("outcomes", provider) + 0
  return member("rejected_" what, \
    word_count(slots_between(recall("different", provider "/" what), last - outcomes + 1, last)))
}

function recent_json(provider,   rejected, outcomes, latest) {
  rejected = sum_of(tally_of("minutes", provider "/rejected", MINUTE, 30))
  outcomes = rejected + sum_of(tally_of("minutes", provider "/delivered", MINUTE, 30))
  latest = tally_of("latest", provider, MINUTE, WEEK / MINUTE)
  if (word_count(latest) > outcomes) { outcomes = word_count(latest); rejected = sum_of(latest) }
  return object(member("delivered", number(outcomes - rejected)) member("rejected", number(rejected)) \
    different_json(provider, "recipients", outcomes) different_json(provider, "messages", outcomes))
}

function rejection_json(provider,   row, fields) {
  if (!split(row = recall("rejection", provider), fields, " ")) return "null"
  return object(member("response", response_json(after(after(row, " "), " "))) \
    member("age_s", number(present - fields[2])) \
    member("delivered_since", number(recall("outcomes", provider) - fields[1])))
}

function day_json(provider, outcome) {
  return member(outcome, number(sum_of(tally_of("hours", provider "/" outcome, HOUR, 25))))
}

function providers_json(   at, provider, items) {
  for (at = 1; at <= provider_count; at++) {
    provider = provider_ids[at]
    if (recall("outcomes", provider) == "") continue
    items = items item(object(member("provider", quoted(provider, 30)) \
      day_json(provider, "delivered") day_json(provider, "rejected") \
      member("recent", recent_json(provider)) member("last_rejection", rejection_json(provider))))
  }
  return list(items)
}
