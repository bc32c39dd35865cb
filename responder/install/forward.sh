# The user and the .forward.

# user_field USER NUMBER: a field of /etc/passwd; nothing if there is no such user.
user_field() {
  if [ -n "$prefix" ]; then cat "$prefix/etc/passwd"; else getent passwd "$1" || true; fi |
    awk -F: -v user="$1" -v field="$2" '$1 == user { print $field; exit }'
}

make_user() {
  # Sendmail runs programs only for users whose shell is in /etc/shells. Nobody can log in either way.
  shell=/usr/sbin/nologin
  if [ "$system" = sendmail ]; then shell=/bin/sh; fi
  if ! has useradd && has pw; then
    do_it "create the user $user" pw useradd -n "$user" -m -s "$shell" -c "$comment"
    return
  fi
  has useradd || fail "create a user $user with a home directory, then run this again"
  do_it "create the user $user" \
    useradd ${prefix:+--prefix "$prefix"} --create-home --shell "$shell" --comment "$comment" "$user"
}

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
    -e "s#\"|$command[^\"]*\"##" -e "s#\"|/bin/sh -c '$command[^\"]*\"##" -e "s#^|$command *\$##" \
    -e 's/, *,/,/; s/^[ ,]*//; s/[ ,]*$//; /^$/d' -e '}'
}

# write_home FILE MODE TEXT
write_home() {
  say "$3" | in_home "cat >$1.new && chmod $2 $1.new && mv -f $1.new $1"
  label "$home/$1"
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
  if [ -z "$old" ] && { [ "$keep_copies" = yes ] || [ "$(user_field "$user" 5)" != "$comment" ]; }; then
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
  if [ "$new" = "$old" ]; then
    say "unchanged: $home/.forward"
  else
    do_it "write $home/.forward: $line" write_home .forward 644 "$new"
  fi
}

remove_forward() {
  if [ -z "$home" ] || [ ! -f "$home/.forward" ]; then return; fi
  old=$(in_home 'cat .forward')
  new=$(say "$old" | without_pipe)
  case $new in
    "$old") return ;;
    # What is left means the same as no file.
    '' | "\\$user") do_it "remove $home/.forward" in_home 'rm .forward' ;;
    *) do_it "remove the responder from $home/.forward" write_home .forward 644 "$new" ;;
  esac
  if [ "$(user_field "$user" 5)" = "$comment" ]; then
    say "The user $user and its mail are kept. To remove it: $(
      if has pw; then say "pw userdel -n $user -r"; else say "userdel --remove $user"; fi
    )"
  fi
}
