# ---- the state: tables of limited size, whose rows expire. A line of it is: TABLE KEY EXPIRY VALUE --------

BEGIN {
  MINUTE = 60; HOUR = 3600; DAY = 86400; WEEK = 7 * DAY; YEAR = 365 * DAY
  rows_max = 20000
  for (byte = 32; byte < 127; byte++) byte_of[sprintf("%c", byte)] = byte
}

function load_row(   row) {
  row = $1 " " $2; row_count[$1]++
  row_expiry[row] = $3 + 0; row_value[row] = substr($0, length(row) + length($3) + 3)
}

function print_state(   row) {
  print "clock run", number(present + YEAR), number(present), sprintf("%.0f", clock_shift), number(began)
  for (row in row_value)
    if (row_expiry[row] > present) printf "%s %.0f %s\n", row, row_expiry[row], row_value[row]
}

function recall(table, key,   row) {
  row = table " " key
  return (row in row_value) && row_expiry[row] > moment ? row_value[row] : ""
}

# False if the table is full. The key has no spaces.
function keep(table, key, value, seconds,   row) {
  row = table " " key
  if (!(row in row_value)) {
    if (row_count[table] >= rows_max) { note_gap(); return 0 }
    row_count[table]++
  }
  row_value[row] = value ""; row_expiry[row] = (table == "place" ? present : moment) + seconds
  return 1
}

function forget(table, key,   row) {
  row = table " " key
  if (row in row_value) { delete row_value[row]; delete row_expiry[row]; row_count[table]-- }
}

function take(table, key,   value) { value = recall(table, key); forget(table, key); return value }

function keys_of(table, keys,   row) {
  if (!row_count[table]) return
  for (row in row_value) if (index(row, table " ") == 1 && row_expiry[row] > moment) keys[after(row, " ")]
}

function note_gap() { keep("place", "gap", 1, DAY) }

# It tells addresses apart without storing them.
function digest_of(text,   at, sum) {
  text = tolower(text)
  for (at = length(text); at > 0; at--) sum = (sum * 131 + byte_of[substr(text, at, 1)]) % 2147483647
  return number(sum)
}

# True once for each recipient of a message, however often it is tried.
function is_first_time(table, queue_id, address,   known) {
  known = recall(table, queue_id); address = digest_of(address)
  return !has_word(known, address) && keep(table, queue_id, address " " known, WEEK)
}

# The state has its own clock, which never goes back, and never so far ahead that all history expires.
# On it, `present` is the time of this run, `moment` that of the line, and `began` that of the first line.
function start_clock(   saved) {
  is_first_run = !split(take("clock", "run"), saved, " ")
  if (is_first_run) { present = began = now; return }
  moment = saved[1] + 0; began = saved[3] + 0
  present = smaller(larger(now + saved[2], moment), moment + 2 * WEEK)
  clock_shift = present - now
}

# A new line was written since the last run, whatever its time says.
function advance_clock(at) {
  at += clock_shift
  if (at > moment) moment = smaller(at, present)
  if (moment < began) began = moment
}
