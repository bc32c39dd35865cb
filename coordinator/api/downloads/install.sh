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

# ---- changing things -------------------------------------------------------------------------------------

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

# ---- the user and the .forward ---------------------------------------------------------------------------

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

# ---- procmail and maildrop -------------------------------------------------------------------------------

# Other mail never meets the responder. The subject is for gateways that drop our header.
procmail_rules() {
  printf '%s\n' ':0' '* ^(X-Mailscout-Token:|Subject:.*Mailscout test)' '{' '  :0 wc' "  | $command" '' \
    '  :0 e' '  { EXITCODE=75 HOST }' '}'
  [ "$keep_copies" = yes ] || printf '%s\n' ':0' '* ^X-Mailscout-Token:' /dev/null
}
maildrop_rules() {
  printf '%s\n' 'if (/^X-Mailscout-Token:/ || /^Subject:.*Mailscout test/)' '{' '  SHELL=/bin/sh' \
    "  cc \"|$command || exit 75\"" '  if ($EXITCODE != 0)' '    exit' '}'
  [ "$keep_copies" = yes ] || printf '%s\n' 'if (/^X-Mailscout-Token:/)' '  exit'
}

# set_rules FILE [RULES]: puts ours before those of the user, or takes them out.
set_rules() {
  old=''
  if [ -n "$home" ] && [ -f "$home/$1" ]; then old=$(in_home "cat $1"); fi
  new=$(
    [ $# -eq 1 ] || printf '%s\n' '# Mailscout: begin' "$2" '# Mailscout: end'
    say "$old" | sed '/^# Mailscout: begin$/,/^# Mailscout: end$/d'
  )
  case $new in
    "$old") ;;
    '') do_it "remove $home/$1" in_home "rm $1" ;;
    *) do_it "write $1 of $user" write_home "$1" 600 "$new" ;;
  esac
}

# ---- virtual domains of Postfix: an alias leads to an address of ours, and that to a transport -----------

own_address=responder@mailscout.invalid
tables=$prefix/etc/postfix/mailscout

# postfix_has SETTING KEY: whether this list of Postfix has it, or a file or a table of others in the list.
postfix_has() {
  # Tables like inline:{a=1, b=2} must stay one word.
  for item in $(postconf -x -h "$1" | awk -F '[{}]' -v OFS= '
    { for (at = 2; at < NF; at += 2) { gsub(/[ ,]+/, ";", $at); $at = "{" $at "}" } }
    { gsub(/,/, " "); print }'); do
    case $item in
      *"$tables"*) false ;;
      /*) tr ', \t' '\n\n\n' <"$item" | grep -Fixq -- "$2" ;;
      *:*)
        said=$(postmap -q "$2" "$(say "${item#proxy:}" | tr ';' ',')" 2>&1) && return
        # To take a mailbox for absent would take its mail away.
        case $said in *fatal:* | *error*) fail "$1 of Postfix cannot be read: $said" ;; *) false ;; esac
        ;;
      *) [ "$(say "$item" | lower)" = "$2" ] ;;
    esac && return
  done
  return 1
}

# set_table SETTING [TABLE]: puts ours before those that are there, or takes it out.
set_table() {
  old=$(postconf -h "$1")
  rest=$(say "$old" | sed "s#texthash:$tables/[a-z]*[, ]*##")
  new=${2:+texthash:$tables/$2${rest:+, }}$rest
  [ "$new" = "$old" ] || do_it "set $1 = $new" postconf -e "$1=$new"
}

install_transport() {
  # Whoever has a mailbox goes on getting mail in it. Without a table of mailboxes, anybody may have one.
  targets=$own_address
  if postfix_has virtual_mailbox_maps "$address" ||
    { postfix_has virtual_mailbox_domains "$domain" && [ -z "$(postconf -h virtual_mailbox_maps)" ]; }; then
    targets="$address, $targets"
  fi
  if postfix_has virtual_alias_maps "$address"; then
    say "note: $address is an alias in virtual_alias_maps. Add $own_address to its addresses there"
    targets=''
  fi
  {
    [ ! -f "$tables/aliases" ] || awk -v address="$address" '$1 != address' "$tables/aliases"
    [ -z "$targets" ] || say "$address $targets"
  } | sort | put "$tables/aliases" 644
  say "$own_address mailscout:" | put "$tables/transport" 644
  # Without a shell in between, Postfix lets mail wait if the command is missing.
  [ -n "$(postconf -M mailscout/unix 2>/dev/null)" ] || do_it 'add the service mailscout to master.cf' \
    postconf -M "mailscout/unix=mailscout unix - n n - 4 pipe flags=R user=$user argv=$command"
  set_table transport_maps transport
  set_table virtual_alias_maps aliases
  reload postfix
}

remove_transport() {
  set_table virtual_alias_maps
  set_table transport_maps
  do_it 'remove the service mailscout from master.cf' postconf -MX mailscout/unix
  reload postfix
  remove "$tables"
}

reload() { do_it "run $1 reload" "$1" reload || say 'note: the server is not running; start it'; }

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

check_dovecot() {
  case $(dovecot --version) in
    2.[234].*) ;;
    *) fail 'Sieve needs Dovecot 2.2 to 2.4: use the mailbox agent, or install for the mail server instead' ;;
  esac
  has sievec && doveconf -n | grep -Eq 'mail_plugins.*[= ]sieve|^ *sieve = yes' ||
    fail 'Sieve is not in use: install dovecot-sieve, and add sieve to mail_plugins of lmtp or lda'
  user=$(doveadm user -f uid "$address" 2>/dev/null || doveadm user -f uid "$name") ||
    fail "Dovecot does not know $address: create its mailbox first"
}

sieve_program() {
  printf '%s\n' '#!/bin/sh' "command='$command'" "state='$state'"
  cat <<'END'
# Sieve never tries again. So a test mail that cannot be answered waits here for the next that can.
exec >/dev/null 2>&1
export PATH=/usr/bin:/bin
[ -w "$state" ] || state=$HOME/.mailscout-responder
waiting=$state/waiting
mail=$(head -c 262144; cat >/dev/null)
mkdir -p "$waiting" && find "$waiting" -type f -mtime +0 -exec rm {} +
if printf '%s\n' "$mail" | "$command"; then
  for name in $(ls -t "$waiting" | head -n 5); do
    mv "$waiting/$name" "$waiting/.$name" || continue
    "$command" <"$waiting/.$name" || exec mv "$waiting/.$name" "$waiting/$name"
    rm "$waiting/.$name"
  done
else
  # If this fails too, Sieve leaves the mail in the mailbox.
  [ "$(ls "$waiting" | wc -l)" -lt 500 ] && printf '%s\n' "$mail" >"$waiting/$(date +%s).$$"
fi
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
  copy=''
  if [ "$keep_copies" = yes ]; then copy=':copy '; fi
  put "$sieve_scripts/$address.sieve" 644 <<END
require ["vnd.dovecot.pipe", "copy"];
if address :is "to" "$address" {
  if exists "X-Mailscout-Token" {
    pipe $copy"mailscout-sieve";
  } elsif header :contains "subject" "Mailscout test" {
    pipe :copy "mailscout-sieve";
  }
}
END
  reload dovecot
  do_it 'compile the script' sievec -c "$dovecot_folder/dovecot.conf" "$sieve_scripts/$address.sieve"
}

remove_sieve() {
  remove "$(dovecot_setting sieve_pipe_bin_dir)/mailscout-sieve" "$sieve_settings" "$sieve_scripts"
  reload dovecot
}

# ---- the alias -------------------------------------------------------------------------------------------

find_aliases() {
  named=''
  if has postconf; then
    named=$(postconf -h alias_maps | tr ', ' '\n\n' | sed -n 's/^[a-z]*:\(\/.*\)/\1/p' | head -n 1)
  fi
  for file in $named /etc/aliases /etc/mail/aliases; do
    aliases=$(readlink -f "$prefix$file" || true)
    if [ -f "$aliases" ]; then return; fi
  done
  aliases=/dev/null
}

# with_alias NAME: the aliases, where mail for this one goes to our user too; fails if there is no such alias.
with_alias() {
  awk -v name="$1" -v user="$alias_user" '
    { key = tolower($0); sub(/:.*/, "", key); gsub(/[ \t"]/, "", key) }
    !/^[# \t]/ && /:/ && key == name {
      found = 1
      if ($0 !~ "[:, \t]" user "([, \t]|$)") sub(/:[ \t]*/, ": " user ", ")
    }
    { print }
    END { exit !found }' "$aliases"
}

put_aliases() {
  if ! cmp -s "$work/aliases" "$aliases"; then
    put "$aliases" <"$work/aliases"
    if has newaliases; then do_it 'run newaliases' newaliases; fi
  fi
}

# ---- the mail server -------------------------------------------------------------------------------------

find_system() {
  case $(readlink -f "$(command -v sendmail)" || true) in
    *exim*) system=exim ;;
    *smtpctl* | *opensmtpd*) system=opensmtpd ;;
    *sendmail.sendmail) system=sendmail ;;
    *)
      if has postconf; then
        system=postfix
      elif has exim4 || has exim; then
        system=exim
      elif [ -f "$prefix/etc/mail/sendmail.cf" ]; then
        system=sendmail
      else
        fail 'no mail server found: specify it with --system'
      fi
      ;;
  esac
}

check_postfix() {
  if postfix_has virtual_mailbox_domains "$domain" || postfix_has virtual_alias_domains "$domain"; then
    way=transport user=$alias_user
    return
  fi
  allowed=$(postconf -h allow_mail_to_commands)
  case " $(say "$allowed" | tr ',' ' ') " in
    *' forward '*) ;;
    *) fail 'Postfix does not allow commands in .forward: postconf -e allow_mail_to_commands=alias,forward' ;;
  esac
  postfix_has mydestination "$domain" ||
    say "note: $domain is not in mydestination of Postfix. If its mail is not for users of this server," \
      "add to virtual_alias_maps: $address $user@localhost"
}

# What Exim or Sendmail would do with a message for the address. Nothing is sent.
route() {
  case $system in
    exim) "$(command -v exim4 || command -v exim || say sendmail)" -bt "$address" ;;
    sendmail) sendmail -bv "$address" ;;
  esac 2>&1 </dev/null || true
}

# Virtual domains and routers that come first never look at .forward, and nothing else would tell.
check_route() {
  route >"$work/route"
  [ -s "$work/route" ] || return 0
  if awk '/mailscout-responder.*deliverable: mailer prog/ || (piped && /^ *transport = /) { found = 1 }
    { piped = /-> .*mailscout-responder/ }
    END { exit !found }' "$work/route"; then
    say "checked: $system delivers $address to the responder"
    return
  fi
  sed 's/^/  /' "$work/route" >&2
  # A pipe that Exim sees and may not run would hold up or bounce all mail of this user.
  if [ "$system" = exim ] && grep -Eq 'pipe forbidden|pipe_transport|setting up pipe' "$work/route"; then
    remove_forward
    fail 'Exim does not run pipes in .forward. In that router, remove forbid_pipe and set' \
      'pipe_transport = address_pipe. Then run this again'
  fi
  fail "$system does not deliver $address to the responder; its answer is above. Route the address to the" \
    "local user $user, with .forward enabled, and run this again. Or use the mailbox agent"
}

# ---- the program and its configuration -------------------------------------------------------------------

# Why this Node.js will not do; nothing if it will.
node_fault() {
  if [ "${node#/}" = "$node" ] || ! version=$("$node" -p 'parseInt(process.versions.node)'); then
    say "there is no Node.js${node:+ at the absolute path $node}"
  elif [ "$version" -lt 18 ]; then
    say "$node is Node.js $version, but 18 or later is needed"
  elif ! as_user nobody '"$1" --version' "$node" >/dev/null 2>&1; then
    say "only root can run $node"
  fi
}

choose_form() {
  # SELinux lets a pipe run Node only without its compiler.
  program=$library/mailscout-responder.cjs flags=--jitless asked=$node
  case $given_program in *.sh) asked=none ;; esac
  if [ "$asked" != none ]; then
    [ -n "$node" ] || node=$(command -v node || command -v nodejs || true)
    fault=$(node_fault)
    [ -n "$fault" ] || return 0
    [ -z "$asked$given_program" ] || fail "$fault: install one for all users, or specify another with --node"
    say "$fault: using the sh version, which has no doctor command"
  fi
  openssl version 2>/dev/null | grep -q '^OpenSSL [3-9]' ||
    fail 'Node.js 18+ or OpenSSL 3+ is needed: apt-get install nodejs, or dnf install nodejs'
  program=$library/mailscout-responder.sh flags='' node=/bin/sh
  # The Debian package's file is used in place, so that apt updates it.
  case $given_program in /usr/share/mailscout-responder/*) program=$given_program ;; esac
}

fetch_program() {
  url=$from/${program##*/}
  if [ -n "$given_program" ]; then
    cp "$given_program" "$work/program"
  elif has curl; then
    curl -fsSL -o "$work/program" "$url" || fail "$url cannot be downloaded"
  elif has fetch && ! has wget; then
    fetch -q -o "$work/program" "$url" || fail "$url cannot be downloaded"
  else
    wget -q -O "$work/program" "$url" || fail "$url cannot be downloaded"
  fi
  found=$(if has sha256sum; then sha256sum; else openssl dgst -sha256 -r; fi <"$work/program" | cut -c 1-64)
  case ,${sha256:-$found}, in
    *",$found,"*) ;;
    *) fail "this is not the expected program: its SHA-256 is $found, not $sha256" ;;
  esac
  "$node" "$work/program" --version | grep -q '^mailscout-responder' || fail 'this is not the responder'
}

# Also of a file that Windows has saved.
settings() { [ ! -f "$config" ] || LC_ALL=C tr -d '\000\r' <"$config" | LC_ALL=C sed '1s/^[^ -~]*//'; }

# The settings that are there, with ours added. A trial under another folder must not remember in /var/lib.
merged_config() {
  settings | awk -v keys="$root_keys" -v domains="$return_domains" -v address="$address" \
    -v state="${prefix:+$state}" -v sender="$envelope_from" '
    function add(name, value) {
      if (!index(text, "\"" name "\"")) sub(/[{]/, "{\n  \"" name "\": " value (text ~ /:/ ? "," : ""), text)
    }
    function extend(name, values,   items, count, at, list, before) {
      add(name, "[]")
      count = split(values, items, /[ ,]+/)
      for (at = 1; at <= count; at++) {
        if (!match(text, "\"" name "\"[ \t\n]*:[ \t\n]*[[]([ \t\n,]*\"[^\"]*\")*")) exit 1
        list = substr(text, RSTART, RLENGTH); before = substr(text, 1, RSTART + RLENGTH - 1)
        if (items[at] != "" && !index(list, "\"" items[at] "\""))
          text = before (list ~ /"$/ ? ", " : "") "\"" items[at] "\"" substr(text, RSTART + RLENGTH)
      }
    }
    { text = text $0 "\n" }
    END {
      if (NR == 0) text = "{\n}\n"
      if (text !~ /^[ \t\n]*[{].*[}][ \t\n]*$/) exit 1
      if (state != "") add("state_dir", "\"" state "\"")
      # Settings without any address mean all whose mail comes here.
      if (NR == 0 || sender != "" || text ~ /"addresses"[ \t\n:]*[[][ \t\n]*"/) extend("addresses", address)
      if (sender != "") {
        add("envelope_from", "\"\"")
        sub(/"envelope_from"[ \t\n:]*"[^"]*"/, "\"envelope_from\": \"" sender "\"", text)
      }
      extend("return_domains", domains)
      extend("root_keys", keys)
      printf "%s", text
    }'
}

# What the mail server runs.
launcher() {
  limit=''
  if has timeout; then limit='timeout -k 1 9'; fi
  cat <<END
#!/bin/sh
# Runs the Mailscout responder. Written by install.sh, which writes it anew.
node='$node'
flags='$flags'
program='$program'
state='$state'
limit='$limit'
END
  if [ -n "$prefix" ]; then say "export MAILSCOUT_RESPONDER_CONFIG='$config'"; fi
  cat <<'END'
case ${1-pipe} in
  pipe) ;;
  *) exec "$node" "$program" "$@" ;;
esac

# For a mail on standard input the status is 0, or 75 for "again later", whatever becomes of Node.
# The shell itself must say nothing either, as it does of a program that was killed.
exec 3>&2 2>/dev/null
words=$($limit "$node" $flags "$program" 2>&1 3>&-)
status=$?
[ $status -ne 0 ] || exit 0

for folder in "$state" "${HOME:-/nonexistent}/.mailscout-responder"; do
  [ -w "$folder" ] || continue
  log=$folder/pipe.log
  [ ! -f "$log" ] || [ "$(wc -c <"$log")" -lt 1000000 ] || mv -f "$log" "$log.1"
  printf '%s status %s: %s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$status" "$words" >>"$log"
  break
done

if [ $status -ne 75 ]; then
  # Node did not start, or crashed. Mail of others must not wait for it: in the end it would bounce. A mail is
  # of others if all of it is still here to be read, from its first header on, and it does not name us.
  LC_ALL=C awk '
    NR == 1 && !/^(From |[!-9;-~]+:)/ { ours = 1 }
    tolower($0) ~ /mailscout/ { ours = 1 }
    END { exit NR == 0 || ours }' && exit 0
  words="4.3.0 mailscout-responder: $node does not run the program, see pipe.log in $state"
fi
# Postfix reads a status at the beginning. Node may have put a warning before it.
case $words in *'4.3.0 '*) words="4.3.0 ${words#*4.3.0 }" ;; esac
printf '%s\n' "$words" >&3
exit 75
END
}

make_state() {
  mkdir -p "$state"
  chmod 700 "$state"
  chown "$user" "$state"
  label "$state"
}

# ---- the first mail --------------------------------------------------------------------------------------

# The program notes each mail that carries a token.
noted() { cat "$state/responder.log" "$home/.mailscout-responder/responder.log" 2>/dev/null || true; }

await_mail() {
  before=$(noted | wc -l)
  say "waiting up to $wait_s s for a test message: press \"Test now\" on the dashboard"
  while [ "$wait_s" -gt 0 ]; do
    last=$(noted | tail -n "+$((before + 1))" | tail -n 1)
    case $last in
      *'"answered"'*)
        say 'a test message arrived and the reply was sent: the monitor will change from pending to up'
        return
        ;;
      ?*) fail "a test message arrived but got no reply: $last" ;;
    esac
    sleep 1
    wait_s=$((wait_s - 1))
  done
  fail "no test message arrived. Check the mail server's log for mail to $address"
}

# ---- what was asked for ----------------------------------------------------------------------------------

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
