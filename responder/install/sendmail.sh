# ---- Sendmail --------------------------------------------------------------------------------------------

# Where smrsh stands between mail server and programs, it runs only what is in its folder.
smrsh_folders='/etc/smrsh /etc/mail/smrsh /usr/lib/sm.bin /usr/libexec/sm.bin /usr/adm/sm.bin'

install_for_smrsh() {
  for folder in $smrsh_folders; do
    # No link: where one leads nowhere, smrsh bounces the mail.
    if [ -d "$prefix$folder" ]; then put "$prefix$folder/mailscout-responder" 755 <"$work/launcher"; fi
  done
}

# Virtual domains never look at .forward, and nothing else would tell. This sends nothing.
check_sendmail_routes() {
  while read -r address; do
    route=$(sendmail -bv "$address" 2>&1 </dev/null || true)
    case $route in
      '') return ;;
      *mailscout-responder*'deliverable: mailer prog'*) ;;
      *)
        say "$route" | sed 's/^/  /' >&2
        fail "sendmail does not deliver $address to the responder; its answer is above. Route the address" \
          "to the local user ${address%%[+@]*} and run this again. Or use the mailbox agent"
        ;;
    esac
  done <"$work/addresses"
  say "checked: sendmail delivers $(targets) to the responder"
}
