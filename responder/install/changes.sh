# ---- changing things, and undoing it if the run fails ----------------------------------------------------

# Two runs at once would each lose the other's addresses.
take_turn() { if has flock; then exec 9<"$prefix/etc" && flock 9; fi; }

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

# undo_by COMMAND…: if the run fails, these are run, the last one first.
undo_by() {
  [ "$dry_run" = no ] || return 0
  step=$(for word; do printf "'%s' " "$(say "$word" | sed "s/'/'\\\\''/g")"; done)
  say "$step" >>"$work/undo"
}

undo_changes() {
  [ -s "$work/undo" ] || return 0
  trap '' HUP INT TERM PIPE
  undone='the changes of this run are undone'
  sed '1!G;h;$!d' "$work/undo" >"$work/undoing"
  while read -r step; do
    (eval "$step") </dev/null >/dev/null 2>&1 || undone="$undone, except for: $step"
  done <"$work/undoing"
  rm "$work/undo"
  trap 'exit 1' HUP INT TERM PIPE
  say "$undone" || true
}

keep_changes() {
  rm -f "$work/undo"
  exec 9<&-
}

# back_up PATH: call it before a file or folder changes.
back_up() {
  [ "$dry_run" = no ] || return 0
  backup=$(mktemp -d "$work/backup.XXXXXX")/copy
  if [ -e "$1" ] || [ -L "$1" ]; then cp -pPR "$1" "$backup"; fi
  undo_by restore "$backup" "$1"
}
restore() {
  rm -rf "$2.new"
  if [ -e "$1" ] || [ -L "$1" ]; then
    cp -pPR "$1" "$2.new" && { [ ! -d "$2" ] || rm -r "$2"; } && mv -f "$2.new" "$2" && label "$2"
  else
    rm -rf "$2"
  fi
}

make_folder() {
  [ ! -d "$1" ] || return 0
  make_folder "${1%/*}"
  mkdir "$1"
  undo_by rm -rf "$1"
}

# How many changes there have been, to see whether a server must be reloaded.
changes() { if [ -f "$work/undo" ]; then count "$work/undo"; else say 0; fi; }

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
  make_folder "${1%/*}"
  back_up "$1"
  # The copy has the owner and the permissions.
  if [ -f "$1" ]; then cp -p "$1" "$1.new"; fi
  cat "$work/new" >"$1.new"
  if [ $# -gt 1 ]; then chmod "$2" "$1.new"; fi
  mv -f "$1.new" "$1"
  label "$1"
}

remove() {
  for path; do
    [ -e "$path" ] || continue
    back_up "$path"
    do_it "remove $path" rm -r "$path"
  done
}

# Under SELinux a file in the wrong class is not read, or not run.
label() { if [ -z "$prefix" ] && [ -e "$1" ] && has restorecon; then restorecon -R "$1" || true; fi; }

# reload postfix|dovecot
reload() { do_it "run $1 reload" "$1" reload || say 'note: the server is not running; start it'; }
quietly() { "$@" >/dev/null 2>&1 || true; }
