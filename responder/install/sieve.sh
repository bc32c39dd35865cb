# ---- Sieve of Dovecot ------------------------------------------------------------------------------------

dovecot_folder=$prefix/etc/dovecot
if [ ! -d "$dovecot_folder" ] && [ -d "$prefix/usr/local/etc/dovecot" ]; then
  dovecot_folder=$prefix/usr/local/etc/dovecot
fi
sieve_settings=$dovecot_folder/conf.d/99-mailscout.conf
sieve_scripts=$dovecot_folder/mailscout

# Version 2.4 has another syntax, and no section "plugin".
is_old_dovecot() { dovecot --version | grep -q '^2[.][23][.]'; }
dovecot_setting() {
  if is_old_dovecot; then doveconf -h "plugin/$1"; else doveconf -h "$1"; fi 2>/dev/null || true
}

mailbox_field() { doveadm user -f "$1" "$address" 2>/dev/null || doveadm user -f "$1" "${address%%[+@]*}"; }

check_dovecot() {
  case $(dovecot --version) in
    2.[234].*) ;;
    *) fail 'Sieve needs Dovecot 2.2 to 2.4: use the mailbox agent, or install for the mail server instead' ;;
  esac
  { has sievec && doveconf -n | grep -Eq 'mail_plugins.*[= ]sieve|^ *sieve = yes'; } ||
    fail 'Sieve is not in use: install dovecot-sieve, and add sieve to mail_plugins of lmtp or lda'
  while read -r address; do
    user=$(mailbox_field uid) || fail "Dovecot does not know $address: create its mailbox first"
    mailbox_field home >>"$work/homes" || true
  done <"$work/addresses"
}

sieve_program() {
  printf '%s\n' '#!/bin/sh' "command='$command'" "state='$state'"
  cat <<'END'
#INCLUDE programs/sieve.sh
END
}

# Only global scripts may pipe, not those of users.
sieve_configuration() {
  if is_old_dovecot; then
    number=''
    while [ -n "$(dovecot_setting "sieve_before$number")" ]; do number=$((${number:-1} + 1)); done
    cat <<END
plugin {
  sieve_plugins = $(dovecot_setting sieve_plugins | sed 's/sieve_extprograms//') sieve_extprograms
  sieve_global_extensions = $(dovecot_setting sieve_global_extensions) +vnd.dovecot.pipe
  sieve_pipe_bin_dir = $programs
  sieve_before$number = $sieve_scripts
}
END
  else
    # In this form, a list is added to and not replaced.
    cat <<END
sieve_plugins {
  sieve_extprograms = yes
}
sieve_global_extensions {
  vnd.dovecot.pipe = yes
}
sieve_pipe_bin_dir = $programs
sieve_script mailscout {
  type = before
  driver = file
  path = $sieve_scripts
}
END
  fi
}

install_sieve() {
  # After an upgrade to 2.4, neither Dovecot nor its tools start with what was written for 2.3.
  if ! is_old_dovecot && grep -qs '^plugin {' "$sieve_settings"; then remove "$sieve_settings"; fi
  check_dovecot
  use_state
  undo_by quietly dovecot reload
  programs=$(dovecot_setting sieve_pipe_bin_dir)
  programs=${programs:-$sieve_scripts/bin}
  sieve_program | put "$programs/mailscout-sieve" 755
  if [ ! -f "$sieve_settings" ]; then
    sieve_configuration >"$work/sieve"
    put "$sieve_settings" 644 <"$work/sieve"
  fi
  [ "$dry_run" = yes ] || doveconf -n | grep -Fq "$sieve_scripts" ||
    fail "Dovecot does not read $sieve_settings: add \"!include $sieve_settings\" to dovecot.conf," \
      'and run this again'
  reload dovecot
  while read -r address; do
    script=$sieve_scripts/$address
    back_up "$script.svbin"
    sieve_script "$address" | put "$script.sieve" 644
    do_it 'compile the script' sievec -c "$dovecot_folder/dovecot.conf" "$script.sieve"
  done <"$work/addresses"
}

sieve_script() {
  copy=''
  if [ "$copies" = --keep-copies ]; then copy=':copy '; fi
  cat <<END
require ["vnd.dovecot.pipe", "copy"];
if address :is "to" "$1" {
  if exists "X-Mailscout-Token" {
    pipe $copy"mailscout-sieve";
  } elsif header :contains "subject" "Mailscout test" {
    pipe :copy "mailscout-sieve";
  }
}
END
}

remove_sieve() {
  remove "$(dovecot_setting sieve_pipe_bin_dir)/mailscout-sieve" "$sieve_settings" "$sieve_scripts"
  reload dovecot
}
