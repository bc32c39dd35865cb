# ---- the figures of the queue ----------------------------------------------------------------------------

function count_message(arrival, is_deferred, is_held) {
  queued_count++; deferred_count += is_deferred; held_count += is_held
  if (first_arrival == "" || arrival < first_arrival) first_arrival = arrival
}

# Call it after count_message, for each recipient who is deferred.
function count_deferral(address, arrival, reason, sender,   domain, key) {
  address = tolower(address); sub(/[.]filter[.]mailscout[.]invalid$/, "", address)
  domain = domain_of(address)
  if (!index(address, "@") || domain !~ /^[][a-z0-9.:_-]+$/) domain = "other"
  if (!(address in is_counted)) { is_counted[address]; domain_recipients[domain]++ }
  if (domain_counted[domain] == queued_count) return
  domain_counted[domain] = queued_count
  if (!domain_messages[domain]++ || arrival < domain_first[domain]) domain_first[domain] = arrival
  if (arrival > domain_last[domain]) domain_last[domain] = arrival
  # Reasons differ in addresses and session ids. A few samples are kept, and compared once they are cleaned.
  key = reason; gsub(/<[^<>]*>|[[][^ ]*/, "", key)
  key = domain SUBSEP substr(key, 1, 120)
  if (key in sample_count) sample_count[key]++
  else if (domain_samples[domain] < 50) {
    sample_key[domain, ++domain_samples[domain]] = key
    sample_count[key] = 1; sample_text[key] = reason; sample_names[key] = address " " sender
  }
}

function main_reason(domain,   at, key, text, votes, best) {
  for (at = 1; at <= domain_samples[domain]; at++) {
    key = sample_key[domain, at]; text = foreign_text(sample_text[key], sample_names[key])
    # It only says that there is another reason.
    votes[text] += text ~ /retry time not reached|^$/ ? 0.001 : sample_count[key]
  }
  rank(votes, 1, best)
  return best[1]
}

# 124 and 137: ended by timeout(1).
function is_partial() { return listing_status == 124 || listing_status == 137 }

function queue_json(   largest, count, at, domain, items) {
  if (listing_status != 0 && !is_partial()) return "null"
  count = rank(domain_messages, 20, largest)
  for (at = 1; at <= count; at++) {
    domain = largest[at]
    items = items item(object(member("domain", quoted(domain, 255)) \
      member("messages", number(domain_messages[domain])) \
      member("recipients", number(domain_recipients[domain])) \
      member("oldest_s", number(age_of(domain_first[domain]))) \
      member("newest_s", number(age_of(domain_last[domain]))) \
      member("response", response_json(main_reason(domain)))))
  }
  return object(member("messages", number(queued_count)) member("deferred", number(deferred_count)) \
    member("held", number(held_count)) \
    member("oldest_s", queued_count ? number(age_of(first_arrival)) : "null") \
    member("is_partial", boolean(is_partial())) member("deferrals", list(items)))
}
