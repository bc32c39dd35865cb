#!/bin/sh
# Installs the Mailscout responder on this mail server, so that test mails to one address come back.
#
# What it changes, each time with a word about it:
#   /usr/local/lib/mailscout                           the program: for Node.js 18 or later, or else for sh
#   /usr/local/bin/mailscout-responder                 what the mail server runs: it starts the program
#   /etc/mailscout/responder.json                      whom to answer; holds no secret
#   /var/lib/mailscout-responder                       what the program remembers, and its logs
# and, to lead the test mail there, one of these:
#   .forward, .procmailrc or .mailfilter of its user, and the alias of the address if it has one
#   a transport of Postfix, for a virtual domain
#   a global Sieve script of Dovecot
# What is there already is kept and extended. A second run changes nothing more.
set -eu
umask 022

usage() {
  cat <<'END'
sh install.sh --address scout@acme.example --root-keys KEY --return-domains DOMAIN[,DOMAIN…]
              (--from URL | --program FILE) [--sha256 HASH] [--dry-run]
sh install.sh --uninstall [--dry-run]

  --address          the test address on this server
  --root-keys        the installation's public root keys, comma-separated
  --return-domains   the domains that replies may be sent to, comma-separated
  --from             where to download the program: https://mailscout.example/responder
  --program          a local copy of the program, if this server cannot download it
  --sha256           the program's expected SHA-256; comma-separated for the Node.js and sh versions
  --system           postfix, exim, sendmail or opensmtpd, if detection picks the wrong one;
                     sieve, procmail or maildrop, if that delivers the mail
  --node             the path of Node.js, if it is not found; "none" for the sh version (needs OpenSSL 3)
  --envelope-from    the envelope sender of replies, where the null sender is rejected
  --keep-copies      keep a copy of each test message in the mailbox
  --wait SECONDS     wait for the first test message and report the result
  --dry-run          show what would be done without changing anything
  --uninstall        undo the installation
  --keep-data        with --uninstall: keep the settings and logs
END
}

say() { printf '%s\n' "$*"; }
fail() {
  printf 'install.sh: %s\n' "$*" >&2
  exit 1
}
has() { command -v "$1" >/dev/null 2>&1; }
lower() { tr '[:upper:]' '[:lower:]'; }

address='' root_keys='' return_domains='' from='' given_program='' sha256='' system='' node='' wait_s=0
envelope_from='' keep_copies=no dry_run=no uninstall=no keep_data=no
while [ $# -gt 0 ]; do
  case $1 in
    --keep-copies) keep_copies=yes ;;
    --dry-run) dry_run=yes ;;
    --uninstall) uninstall=yes ;;
    --keep-data) keep_data=yes ;;
    --help) usage && exit 0 ;;
    *)
      [ $# -ge 2 ] || fail "unknown option $1, or its value is missing; see --help"
      case $1 in
        --address) address=$2 ;;
        --root-keys) root_keys=$2 ;;
        --return-domains) return_domains=$2 ;;
        --from) from=${2%/} ;;
        --program) given_program=$2 ;;
        --sha256) sha256=$2 ;;
        --system) system=$2 ;;
        --node) node=$2 ;;
        --envelope-from) envelope_from=$(say "$2" | lower) ;;
        --wait) wait_s=$2 ;;
        *) fail "unknown option $1; see --help" ;;
      esac
      shift
      ;;
  esac
  shift
done

# A folder that stands for /, to try the script without touching this machine.
prefix=${MAILSCOUT_PREFIX:-}
[ -n "$prefix" ] || [ "$(id -u)" = 0 ] || fail 'run this as root; --dry-run changes nothing'
# After "su", the folders where mail servers keep their tools may be missing.
PATH=$PATH:/usr/local/bin:/usr/sbin:/sbin:/usr/local/sbin
library=$prefix/usr/local/lib/mailscout
command=$prefix/usr/local/bin/mailscout-responder
config=$prefix/etc/mailscout/responder.json
state=$prefix/var/lib/mailscout-responder
# Gets the test mail where the address is an alias.
alias_user=mailscout
# Marks the users that this script has made.
comment='Mailscout test mail'
# Where smrsh stands between mail server and programs, it runs only what is in its folder.
smrsh_folders='/etc/smrsh /etc/mail/smrsh /usr/lib/sm.bin /usr/libexec/sm.bin /usr/adm/sm.bin'

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM

#INCLUDE changes.sh

#INCLUDE forward.sh

#INCLUDE procmail.sh

#INCLUDE postfix.sh

#INCLUDE sieve.sh

#INCLUDE aliases.sh

#INCLUDE server.sh

#INCLUDE program.sh

#INCLUDE wait.sh

find_aliases
if [ "$uninstall" = yes ]; then
  # What leads mail here goes first.
  sed "s/^\\([^#:]*\\): $alias_user, /\\1: /" "$aliases" >"$work/aliases"
  put_aliases
  if [ -d "$tables" ]; then remove_transport; fi
  if [ -f "$sieve_settings" ]; then remove_sieve; fi
  names=$(settings | tr '"' '\n' | sed -n 's/^\([A-Za-z0-9._-]*\)[^@]*@.*/\1/p' | lower)
  for user in $names $alias_user; do
    home=$(user_field "$user" 6)
    remove_forward
    set_rules .procmailrc
    set_rules .mailfilter
  done
  for folder in $smrsh_folders /usr/local/bin; do remove "$prefix$folder/mailscout-responder"; done
  remove "$library"
  [ "$keep_data" = yes ] || remove "$config" "$state"
  [ "$dry_run" = yes ] || rmdir "${config%/*}" 2>/dev/null || true
  exit 0
fi

[ -n "$address" ] && [ -n "$root_keys" ] && [ -n "$return_domains" ] ||
  fail '--address, --root-keys and --return-domains are needed: the dashboard shows them for your monitor'
[ -n "$from$given_program" ] || fail 'specify the program with --from or --program'
address=$(say "$address" | lower)
domain=${address##*@}
case $address in *[\"\\/\ ]*) fail "use a test address without special characters, not $address" ;; esac
case $address in *?@?*) ;; *) fail "this is not a mail address: $address" ;; esac
name=${address%@*}
# Mail for scout+tests@acme.example is delivered to scout.
name=${name%%+*}
case $name in
  root | [!a-z0-9_]* | *[!a-z0-9._-]*)
    fail "use another test address: $address cannot belong to a regular user"
    ;;
esac
case $envelope_from in
  '') ;;
  "$address") fail '--envelope-from must not be the test address: use a mailbox that somebody reads' ;;
  *[!a-z0-9._+@-]* | *@*@*) fail "--envelope-from takes a plain mail address, not $envelope_from" ;;
  ?*@?*) ;;
  *) fail "--envelope-from takes a mail address, not $envelope_from" ;;
esac
case $wait_s in *[!0-9]*) fail "--wait takes seconds: $wait_s" ;; esac

[ -n "$system" ] || find_system
case $system in
  postfix | exim | sendmail | opensmtpd) way=forward ;;
  sieve | procmail | maildrop) way=$system ;;
  *) fail "unknown system $system: see --help" ;;
esac
say "mail server: $system"
user=$name
if with_alias "$name" >"$work/aliases"; then user=$alias_user; fi
case $system in
  postfix) check_postfix ;;
  sieve) check_dovecot ;;
esac
choose_form
fetch_program
merged_config >"$work/config" || fail "$config cannot be extended: is it JSON?"
kept_state=$(sed -n 's/.*"state_dir" *: *"\([^"]*\)".*/\1/p' "$work/config")
state=${kept_state:-$state}

put "$program" 755 <"$work/program"
launcher >"$work/launcher"
put "$command" 755 <"$work/launcher"
put "$config" 644 <"$work/config"
for folder in $smrsh_folders; do
  # No link: where one leads nowhere, smrsh bounces the mail.
  if [ -d "$prefix$folder" ]; then put "$prefix$folder/mailscout-responder" 755 <"$work/launcher"; fi
done
[ "$way" = sieve ] || [ -n "$(user_field "$user" 1)" ] || make_user
home=$(user_field "$user" 6)
[ -d "$state" ] || do_it "create $state" make_state
# What leads mail here comes last.
case $way in
  forward) install_forward ;;
  procmail) set_rules .procmailrc "$(procmail_rules)" ;;
  maildrop) set_rules .mailfilter "$(maildrop_rules)" ;;
  transport) install_transport ;;
  sieve) install_sieve ;;
esac
case $way in forward | procmail | maildrop) [ "$user" = "$name" ] || put_aliases ;; esac
if [ "$dry_run" = yes ]; then exit 0; fi
if [ "$way" = forward ]; then check_route; fi
say "installed for $address"
if [ "$wait_s" -gt 0 ]; then await_mail; fi
