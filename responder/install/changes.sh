# Changing things.

# do_it WORDS COMMAND…: says what is done, and does it unless this is a dry run.
do_it() {
  if [ "$dry_run" = yes ]; then
    say "would $1"
  else
    say "$1"
    shift
    "$@"
  fi
}

# put FILE [MODE]: makes a file of root's hold what comes on standard input, whole or not at all.
put() {
  cat >"$work/new"
  if [ ! -L "$1" ] && cmp -s "$work/new" "$1"; then
    say "unchanged: $1"
  else
    do_it "write $1" put_now "$@"
  fi
}
put_now() {
  mkdir -p "${1%/*}"
  # The copy has the owner and the permissions.
  if [ -f "$1" ]; then cp -p "$1" "$1.new"; fi
  cat "$work/new" >"$1.new"
  if [ $# -gt 1 ]; then chmod "$2" "$1.new"; fi
  mv -f "$1.new" "$1"
  label "$1"
}

remove() {
  for path; do
    if [ -e "$path" ]; then do_it "remove $path" rm -r "$path"; fi
  done
}

# Under SELinux a file in the wrong class is not read, or not run.
label() { if [ -z "$prefix" ] && [ -e "$1" ] && has restorecon; then restorecon -R "$1" || true; fi; }

# as_user USER SCRIPT ARGUMENT: runs it with sh, also for a user who cannot log in.
as_user() {
  case $(uname -s) in
    # Their su cannot be given a shell; on FreeBSD, -s sets a MAC label. With -m it runs root's shell, which
    # may be csh, so the words go by the environment.
    FreeBSD | DragonFly | NetBSD | Darwin)
      SCRIPT=$2 ARGUMENT=$3 su -m "$1" -c 'exec /bin/sh -c "$SCRIPT" sh "$ARGUMENT"'
      ;;
    *) su -s /bin/sh "$1" -c "$2" sh "$3" ;;
  esac
}

# in_home SCRIPT: runs it as the user, in the user's home. Root must not write there: a link could mislead it.
in_home() { as_user "$user" "cd \"\$1\" && $1" "$home"; }
