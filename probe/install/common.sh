prefix=/opt/mailscout-probe
PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export PATH

has() { command -v "$1" >/dev/null 2>&1; }
is_root() { [ "$(id -u)" = 0 ]; }

fail() {
  printf 'mailscout: %s\n' "$*" >&2
  exit 1
}

# The kernel releases the lock however this process ends.
take_lock() {
  (umask 077 && : >>/run/mailscout-probe.lock)
  exec 9>>/run/mailscout-probe.lock
  flock -n 9 || fail 'Another installer is running on this host. Wait until it has ended.'
}
