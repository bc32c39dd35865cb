# ---- reporter.conf: assignments for sh, which only root and the reporter can read ------------------------

assign() { say "$1='$(say "$2" | sed "s/'/'\\\\''/g")'"; }
# assigned FILE NAME
# shellcheck disable=SC1090
assigned() { [ ! -f "$1" ] || (. "$1" && eval "say \"\${$2-}\""); }

write_reporter_settings() {
  case $system in postfix | exim) ;; *) find_system ;; esac
  case $system in postfix | exim) ;; *) fail "the reporter needs Postfix or Exim, not $system" ;; esac
  known=$({ assigned "$reporter_settings" return_domains && setting return_domains &&
    say "$return_domains"; } | items | lower | sort -u | tr '\n' ' ')
  [ -n "$known" ] || fail 'without a responder, the reporter needs --return-domains'
  target=${reporter:-$(assigned "$reporter_settings" url)#$(assigned "$reporter_settings" token)}
  say '# Written by install.sh, which writes it anew.'
  assign url "${target%#*}"
  assign token "${target#*#}"
  assign system "$system"
  assign return_domains "${known% }"
  assign responder_folders "$(responder_folders)"
  [ "$system" = postfix ] || exim_settings
}

# Where responder.log may be. A user who does not own the state keeps it at home.
responder_folders() {
  kept_state=$(setting state_dir)
  say "${kept_state:-$state}"
  for name in $({ setting addresses && setting local_parts; } | lower | local_names) "$alias_user"; do
    user_field "$name" 6
  done | sort -u | sed 's#$#/.mailscout-responder#'
}

exim_option() { exim_command -n -bP "$1"; }

# The reporter cannot ask Exim, which starts only with its privileges.
exim_settings() {
  spool=$(exim_option spool_directory)
  log=$(exim_option log_file_path | tr ':' '\n' | sed -n 's/^ *\(\/.*[^ ]\) *$/\1/p' | head -n 1)
  pid_file=$(exim_option pid_file_path)
  assign exim_spool "$spool"
  assign exim_log "$(say "${log:-$spool/log/%slog}" | sed 's/%s/main/')"
  assign exim_pid_file "${pid_file:-$spool/exim-daemon.pid}"
  assign exim_needed_bytes "$(exim_option check_spool_space |
    awk '{ printf "%.0f", $1 * 1024 ^ (/[KMG]$/ ? index("KMG", substr($1, length($1))) : 0) }')"
  assign exim_drivers "$(exim_command -bP transports |
    awk '/^[^ ]+ transport:$/ { name = $1 } $1 == "driver" { printf "%s %s ", name, $3 }')"
}
