# The mail server.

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
