# ---- lists of words, the newest first. In a series, each word is SLOT:NUMBER. -----------------------------

function larger(one, other) { return one + 0 > other + 0 ? one + 0 : other + 0 }
function smaller(one, other) { return one + 0 < other + 0 ? one + 0 : other + 0 }

function has_word(words, word) { return index(" " words " ", " " word " ") > 0 }
function word_count(words,   all) { return split(words, all, " ") }

function first_words(words, most,   all) {
  return split(words, all, " ") <= most ? words : substr(joined(all, 1, most), 2)
}

function with_word(words, word, most) {
  return has_word(words, word) ? words : first_words(word " " words, most)
}

function slot_of(seconds) { return int(moment / seconds) }

function slots_between(series, first, last,   words, count, at, kept) {
  count = split(series, words, " ")
  for (at = 1; at <= count; at++)
    if (words[at] + 0 >= first && words[at] + 0 <= last) kept = kept " " words[at]
  return substr(kept, 2)
}

function sum_of(series,   words, at, sum) {
  for (at = split(series, words, " "); at > 0; at--) sum += after(words[at], ":")
  return sum + 0
}

function peak_of(series,   words, at, peak) {
  for (at = split(series, words, " "); at > 0; at--) peak = larger(peak, after(words[at], ":"))
  return peak + 0
}

# A tally is a series of the last `slots` periods of `seconds` each.
function tally_of(table, key, seconds, slots) {
  return slots_between(recall(table, key), slot_of(seconds) - slots + 1, slot_of(seconds))
}

function add_to_tally(table, key, seconds, slots, amount,   series, slot) {
  series = recall(table, key); slot = slot_of(seconds)
  if (series + 0 == slot) { amount += between(series, ":", " "); series = after(series, " ") }
  else series = tally_of(table, key, seconds, slots)
  keep(table, key, slot ":" amount " " series, seconds * slots)
}
