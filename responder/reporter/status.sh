# ---- the outcome of the last run, in the format of the doctor --------------------------------------------

show_status() {
  at=0 outcome=''
  read -r at outcome 2>/dev/null <"$state/status"
  age=$(($(date +%s) - ${at:-0}))
  if [ "$age" -gt 300 ]; then
    say 'FAULT  The reporter has not run in the last five minutes, or the disk is full.'
    say '       → See systemctl status mailscout-reporter.timer, or /etc/cron.d/mailscout-reporter.'
    return 1
  elif [ "$outcome" != accepted ]; then
    say "FAULT  The last report was not accepted: $outcome"
    say '       → If the URL or the token has changed, run install.sh with the new --reporter option.'
    return 1
  fi
  say "ok     $url accepted a report $age s ago."
}
