# ---- users and their files -------------------------------------------------------------------------------

# Marks the users that this script has made.
comment='Mailscout test mail'

# as_user USER SCRIPT ARGUMENT: runs it with sh, also for a user who cannot log in.
as_user() {
  case $(uname -s) in
    # Their su cannot be given a shell; on FreeBSD, -s sets a MAC label. With -m it runs root's shell, which
    # may be csh, so the words go by the environment.
    FreeBSD | DragonFly | NetBSD | Darwin)
      SCRIPT=$2 ARGUMENT=$3 su -m "$1" -c 'exec /bin/sh -c "$SCRIPT" sh "$ARGUMENT"'
      ;;
    *)
      # Under systemd, su starts a session, and a user who has one cannot be removed.
      if [ -z "$prefix" ] && has runuser; then su=runuser; else su=su; fi
      $su -s /bin/sh "$1" -c "$2" sh "$3"
      ;;
  esac
}

# in_home SCRIPT: runs it as the user, in the user's home. Root must not write there: a link could mislead it.
in_home() { as_user "$user" "cd \"\$1\" && $1" "$home"; }

# use_user NAME: sets `user` and `home`, and creates what the responder needs to run as that user.
use_user() {
  user=$1
  [ -n "$(user_field "$user" 1)" ] || make_user
  home=$(user_field "$user" 6)
  say "$home" >>"$work/homes"
  [ "$system" != postfix ] || check_postfix_user
  use_state
}

make_user() {
  # Sendmail runs programs only for users whose shell is in /etc/shells. Nobody can log in either way.
  shell=/usr/sbin/nologin
  if [ "$system" = sendmail ]; then shell=/bin/sh; fi
  if has useradd; then
    do_it "create the user $user" \
      useradd ${prefix:+--prefix "$prefix"} --create-home --shell "$shell" --comment "$comment" "$user"
    undo_by userdel ${prefix:+--prefix "$prefix"} --remove "$user"
  elif has pw; then
    do_it "create the user $user" pw useradd -n "$user" -m -s "$shell" -c "$comment"
    undo_by pw userdel -n "$user" -r
  else
    fail "create a user $user with a home directory, then run this again"
  fi
}

use_state() { [ -d "$state" ] || do_it "create $state" make_state; }
make_state() {
  make_folder "$state"
  chmod 700 "$state"
  chown "$user" "$state"
  label "$state"
}

# set_home_file FILE MODE [TEXT]: without a text, the file is removed.
set_home_file() {
  backup=$(mktemp "$work/backup.XXXXXX")
  in_home "if [ -f $1 ]; then cat $1; fi" >"$backup"
  undo_by write_home "$user" "$home" "$1" "$2" "$backup"
  printf '%s' "${3:+$3
}" >"$work/home"
  write_home "$user" "$home" "$1" "$2" "$work/home"
}

# write_home USER HOME FILE MODE SOURCE
write_home() {
  user=$1 home=$2
  if [ -s "$5" ]; then
    in_home "cat >$3.new && chmod $4 $3.new && mv -f $3.new $3" <"$5"
    label "$home/$3"
  else
    in_home "rm -f $3"
  fi
}
