# Usage: purge_data PACKAGE PATH… Deletes the paths only if the administrator agrees. apt also purges
# packages in routine clean-ups, such as those that it considers obsolete.
purge_data() {
  question=$1/delete-data
  shift
  paths=
  for path in "$@"; do [ ! -e "$path" ] || paths="$paths $path"; done
  [ -n "$paths" ] || return 0

  RET=false
  if [ "$has_debconf" = yes ]; then
    db_subst "$question" paths "$paths" || true
    db_input high "$question" || true
    db_go || true
    db_get "$question" || RET=false
  fi
  if [ "$RET" = true ]; then
    for path in $paths; do
      echo "Deleting $path."
      rm -rf --one-file-system "$path" || true
    done
  else
    for path in $paths; do echo "Keeping $path."; done
    echo "A new installation uses these again. To delete them: sudo rm -r$paths"
  fi
}

# debconf may have been removed before this package is purged.
has_debconf=no
if [ "$1" = purge ] && [ -e /usr/share/debconf/confmodule ]; then
  . /usr/share/debconf/confmodule
  has_debconf=yes
fi
