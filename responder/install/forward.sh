# ---- .forward, for Postfix, Exim, Sendmail and OpenSMTPD -------------------------------------------------

# The line in .forward. The mail server must see no other status than 0 or 75, even if the program is missing:
# an "exec" would end in 127 then, and the mail would bounce. Exim starts no shell by itself, and bounces mail
# if there is any output.
pipe_line() {
  case $system in
    exim) say "\"|/bin/sh -c '$command 2>/dev/null || exit 75'\"" ;;
    *) say "\"|$command || exit 75\"" ;;
  esac
}

# Leaves out our pipe, in any of the forms that our guides have had, and every other line as it is.
without_pipe() {
  sed -e '/mailscout-responder/ {' \
    -e "s#\"|${command}[^\"]*\"##" -e "s#\"|/bin/sh -c '${command}[^\"]*\"##" -e "s#^|$command *\$##" \
    -e 's/, *,/,/; s/^[ ,]*//; s/[ ,]*$//; /^$/d' -e '}'
}

install_forward() {
  line=$(pipe_line)
  if [ -z "$home" ]; then
    say "would write .forward of $user: $line"
    return
  fi
  if [ "$system" = sendmail ] && ! grep -qx "$(user_field "$user" 7)" "$prefix/etc/shells"; then
    fail "sendmail runs no pipes for $user, whose shell is not in /etc/shells: usermod -s /bin/sh $user"
  fi
  old=$(in_home 'if [ -f .forward ]; then cat .forward; fi')
  rest=$(say "$old" | without_pipe)
  # Whoever had a mailbox goes on getting mail in it.
  if [ -z "$old" ] && { [ "$copies" = --keep-copies ] || [ "$(user_field "$user" 5)" != "$comment" ]; }; then
    rest="\\$user"
  fi
  case $rest in
    '') new=$line ;;
    # Somebody runs it in a way of his own.
    *mailscout-responder*) new=$old ;;
    '#'*[Ee]xim*[Ff]ilter* | '#'*[Ss]ieve*[Ff]ilter*)
      fail "$home/.forward is a filter: let it pipe a copy to $command, and run this again"
      ;;
    # First, because Postfix stops at a line that must wait. After a mailbox it would fill that at each retry.
    *) new=$(printf '%s\n%s' "$line" "$rest") ;;
  esac
  if say "$rest" | grep -q '^[^#]'; then keeps_tests "$name"; fi
  if [ "$new" = "$old" ]; then
    say "unchanged: $home/.forward"
  else
    do_it "write $home/.forward: $line" set_home_file .forward 644 "$new"
  fi
}

remove_forward() {
  if [ -z "$home" ] || [ ! -f "$home/.forward" ]; then return; fi
  old=$(in_home 'cat .forward')
  new=$(say "$old" | without_pipe)
  case $new in
    "$old") return ;;
    # What is left means the same as no file.
    '' | "\\$user") do_it "remove $home/.forward" set_home_file .forward 644 ;;
    *) do_it "remove the responder from $home/.forward" set_home_file .forward 644 "$new" ;;
  esac
  if [ "$(user_field "$user" 5)" = "$comment" ]; then
    say "The user $user and its mail are kept. To remove it: $(
      if has pw; then say "pw userdel -n $user -r"; else say "userdel --remove $user"; fi
    )"
  fi
}

# keeps_tests NAME: notes that a mailbox gets the test messages for this name too.
keeps_tests() {
  [ "$copies" != --drop-tests ] ||
    fail "$system cannot keep test messages out of the mailbox of $1. If procmail, maildrop or Sieve" \
      'delivers its mail, name that with --system. Otherwise use a test address that has no mailbox'
  addresses_of "$1" >>"$work/keeping"
}
