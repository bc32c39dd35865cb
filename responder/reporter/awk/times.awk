# ---- times, in seconds since 1970. `clock` is the output of: date "+%s %z" -------------------------------

BEGIN {
  now = clock + 0
  local_offset = offset_of(substr(clock, index(clock, " ") + 1))
}

# +0100 or +01:00
function offset_of(zone) {
  sub(/:/, "", zone)
  return (zone ~ /^-/ ? -1 : 1) * (substr(zone, 2, 2) * 3600 + substr(zone, 4, 2) * 60)
}

function seconds_of(year, month, day, time,   days) {
  if (month < 3) { year--; month += 12 }
  days = 365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * month - 457) / 5) + day
  return (days - 719469) * 86400 + substr(time, 1, 2) * 3600 + substr(time, 4, 2) * 60 + substr(time, 7, 2)
}

# Of a line of the journal, of syslog in either format, or of Exim. 0 if it has none.
function time_of(line,   at, rest, month, year) {
  if (line ~ /^[0-9]+[.][0-9]+ /) return int(substr(line, 1, index(line, ".") - 1))
  if (line ~ /^[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9][T ][0-9][0-9]:/) {
    at = seconds_of(substr(line, 1, 4) + 0, substr(line, 6, 2) + 0, substr(line, 9, 2), substr(line, 12, 8))
    rest = substr(line, 20, 20)
    sub(/^[.][0-9]+/, "", rest); sub(/^ /, "", rest)
    return at - (rest ~ /^[-+][0-9][0-9]:?[0-9][0-9] / ? offset_of(rest) : rest ~ /^Z / ? 0 : local_offset)
  }
  if (line !~ /^[A-Z][a-z][a-z] [ 0-9][0-9] [0-9][0-9]:/) return 0
  month = (index("JanFebMarAprMayJunJulAugSepOctNovDec", substr(line, 1, 3)) + 2) / 3
  # The line has no year: take the latest one that does not put it in the future.
  year = 1971 + int(now / 31556952)
  do at = seconds_of(year--, month, substr(line, 5, 2), substr(line, 8, 8)) - local_offset
  while (at > now + 86400)
  return at
}

function age_of(at) { return at < now ? now - at : 0 }
