# ---- counts of real mail, which are carried from run to run -----------------------------------------------
#
# One file holds the counts and the place in the log up to which they go, and it is replaced as a whole. So
# a run that fails, overlaps with another or cannot save leaves a pair that fits, and no lock is needed.

# Sets `counted`: the JSON for the report, a line "@state", and the new state.
count_mail() {
  counted=''
  [ -n "$mail_log" ] || return 0
  { read -r checksum && saved=$(tr -d '\000'); } 2>/dev/null <"$state/counts" &&
    [ "$(say "$saved" | cksum)" = "$checksum" ] || saved=''
  counted=$(digest read_uncounted "$counts_awk") || counted=''
}

read_uncounted() {
  read_own_settings
  "describe_$system"
  [ "$system" != postfix ] || list_pipe_users
  section state
  say "$saved"
  section source "$mail_log"
  if [ -z "$saved" ] && [ -e "$state/counts" ]; then section gap; fi
  if [ "$mail_log" = journal ]; then read_new_entries; else read_new_lines; fi
  section end
}

# saved_place KEY: a value from the table "place" of the state.
saved_place() { say "$saved" | sed -n "s/^place $1 [0-9]* //p"; }

save_counts() (
  [ -n "$counted" ] || exit 0
  # It names logins.
  umask 077
  rows=${counted#*@state?}
  { say "$rows" | cksum && say "$rows"; } >"$state/counts.$$" && mv -f "$state/counts.$$" "$state/counts"
  rm -f "$state"/counts.[0-9]*
) 2>/dev/null
