# ---- accounts that send far more than usual ---------------------------------------------------------------
#
#   sent      account -> a tally of its recipients in the last half hour
#   peaks     account -> a series with the busiest half hour of each day
#   surge     account -> FIRST-QUEUE-ID LAST-QUEUE-ID START LAST-BUSY PEAK USUAL
#   deadline  account -> when its surges are taken to be its normal work

BEGIN {
  surge_least = 500; surge_factor = 10
  history_days = 100
  # Until then a peak is not usual, or a stolen account would raise its own limit.
  ripe_days = 3
  # More than a day, so that nightly bursts are one surge.
  surge_pause = 26 * HOUR
  mailing_longest = 12 * HOUR
}

function account_of(kind, name) {
  gsub(/ /, "_", name)
  return name == "" ? "" : kind ":" tolower(substr(name, 1, 100))
}

function count_sending(account, queue_id, recipients,   sent, surge, usual) {
  add_to_tally("sent", account, MINUTE, 30, recipients)
  sent = sum_of(recall("sent", account))
  # So little changes no limit, and most accounts therefore need no history.
  if (sent * surge_factor < surge_least) return
  # It may always have been this busy.
  if (moment < began + HOUR) keep("deadline", account, number(began + DAY), DAY)
  if (!find_surge(account, surge)) {
    usual = peak_of(ripe_peaks(account))
    if (sent < surge_limit(usual)) return note_peak(account, slot_of(DAY), sent)
    # The climb to the limit was part of it.
    keep("peaks", account, ripe_peaks(account), history_days * DAY)
    surge[1] = queue_id; surge[3] = number(moment); surge[5] = sent; surge[6] = usual
  }
  if (sent * 2 < surge_limit(surge[6])) return
  surge[2] = queue_id; surge[4] = number(moment); surge[5] = larger(surge[5], sent)
  if (moment < renew_deadline(account)) return keep("surge", account, substr(joined(surge, 1, 6), 2), YEAR)
  note_peak(account, slot_of(DAY) - ripe_days, surge[5])
  forget("surge", account); forget("deadline", account)
}

function surge_limit(usual) { return larger(surge_least, usual * surge_factor) }

function ripe_peaks(account) {
  return slots_between(recall("peaks", account), slot_of(DAY) - history_days, slot_of(DAY) - ripe_days)
}

function note_peak(account, day, sent,   peaks) {
  peaks = recall("peaks", account)
  if (peaks + 0 == day) { sent = larger(sent, between(peaks, ":", " ")); peaks = after(peaks, " ") }
  else peaks = slots_between(peaks, day - history_days, day)
  keep("peaks", account, day ":" sent " " peaks, history_days * DAY)
}

# It outlasts a weekend, so that an account that is busy on every working day gets there too.
function renew_deadline(account,   deadline) {
  deadline = recall("deadline", account)
  if (deadline == "") deadline = number(moment + (moment < began + WEEK ? WEEK : 4 * WEEK))
  keep("deadline", account, deadline, WEEK)
  return deadline + 0
}

# False if the account has none, or it has ended by now. A short one was a mailing, which may be repeated.
function find_surge(account, surge) {
  if (!split(recall("surge", account), surge, " ")) return 0
  if (moment - surge[4] < surge_pause) return 1
  if (surge[4] - surge[3] <= mailing_longest) {
    note_peak(account, int(surge[4] / DAY), surge[5])
    forget("deadline", account)
  }
  forget("surge", account); split("", surge)
  return 0
}

function surges_members(   accounts, account, surge, peaks, total, count, largest, at, items) {
  keys_of("surge", accounts)
  for (account in accounts) if (find_surge(account, surge)) { peaks[account] = surge[5] + 0; total++ }
  count = rank(peaks, 5, largest)
  for (at = 1; at <= count; at++) {
    split(recall("surge", largest[at]), surge, " ")
    items = items item(object(member("id", quoted(surge[1], 40)) \
      member("by", quoted(before(largest[at], ":"), 20)) member("queue_id", quoted(surge[2], 40)) \
      member("recipients", number(surge[5])) member("usual_recipients", number(surge[6])) \
      member("since_s", number(present - surge[3]))))
  }
  return member("surges", list(items)) member("omitted_surges", number(total - count))
}
