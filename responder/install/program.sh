# ---- the program -----------------------------------------------------------------------------------------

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

has_openssl() { openssl version 2>/dev/null | grep -q '^OpenSSL [3-9]'; }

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
  has_openssl || fail 'Node.js 18+ or OpenSSL 3+ is needed: apt-get install nodejs, or dnf install nodejs'
  program=$library/mailscout-responder.sh flags='' node=/bin/sh
  # The Debian package's file is used in place, so that apt updates it.
  case $given_program in /usr/share/mailscout-responder/*) program=$given_program ;; esac
}

# Adds what the server answered, unless that was a plain success.
fail_program() {
  answer=$(http_answer "$work/headers")
  fail "$1${answer:+. $url answers $answer}"
}

fetch_program() {
  url=$from/${program##*/}
  if [ -n "$given_program" ]; then
    cp "$given_program" "$work/program"
  elif has curl; then
    curl -fsSL -D "$work/headers" -o "$work/program" "$url" || fail_program "$url cannot be downloaded"
  elif has fetch && ! has wget; then
    fetch -q -o "$work/program" "$url" || fail "$url cannot be downloaded"
  else
    wget -q -S -O "$work/program" "$url" 2>"$work/headers" || fail_program "$url cannot be downloaded"
  fi
  found=$(if has sha256sum; then sha256sum; else openssl dgst -sha256 -r; fi <"$work/program" | cut -c 1-64)
  case ,${sha256:-$found}, in
    *",$found,"*) ;;
    *) fail_program "this is not the expected program: its SHA-256 is $found, not $sha256" ;;
  esac
  "$node" "$work/program" --version | grep -q '^mailscout-responder' || fail_program 'this is not the responder'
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
fallback='$fallback'
state='$state'
limit='$limit'
domains='$library/domains'
END
  if [ -n "$prefix" ]; then
    say "export MAILSCOUT_RESPONDER_CONFIG=\"\${MAILSCOUT_RESPONDER_CONFIG:-$config}\""
  fi
  cat <<'END_OF_PROGRAM'
#INCLUDE programs/launcher.sh
END_OF_PROGRAM
}

sh_version() {
  cat <<'END_OF_PROGRAM'
#INCLUDE ../responder.sh
END_OF_PROGRAM
}

# Node.js may stop working long after this run: the unit of Debian 13's Postfix kills it as it starts.
install_fallback() {
  fallback=$library/mailscout-responder.sh
  sh_version >"$work/fallback"
  put "$fallback" 755 <"$work/fallback"
  if ! has_openssl; then
    fault='it needs OpenSSL 3'
  elif fault=$(MAILSCOUT_RESPONDER_CONFIG=$work/config sh "$work/fallback" check-settings 2>&1); then
    return
  fi
  say "note: if Node.js fails, the sh version cannot take over: ${fault#"$work/config: "}"
}

install_program() {
  put "$program" 755 <"$work/program"
  if [ "$node" = /bin/sh ]; then fallback=''; else install_fallback; fi
  launcher >"$work/launcher"
  put "$command" 755 <"$work/launcher"
  install_for_smrsh
}
