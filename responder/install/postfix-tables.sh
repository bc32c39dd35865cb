# ---- Postfix's tables: `domains postfix-settings` chains them to those of the server ---------------------

put_postfix_tables() {
  put "$postfix_lists/local-parts" 644 <"$work/local-parts.list"
  put "$postfix_lists/addresses" 644 <"$work/addresses.list"
  index_addresses
  while read -r name rule; do say "$rule" | put "$postfix_lists/$name" 644; done <<'END'
to-address /^([^@,<]+@[^@,<]+)$/ $1
to-name /^([^@]+)@/ $1
to-domain /@(.+)/ $1
to-at-domain /(@.+)/ $1
to-other /^([^@+]+).*(@.+)/ ${1}-catch-all$2
if-chosen /^([^,]+),/ $1
as-alias /^(.*)$/ <alias:$1>
as-other /^(.*)$/ <other:$1>
as-catch-all /^(.*)$/ <catch-all:$1>
nothing # Keeps a list of tables valid if it has no other.
greeting /^LHLO(.*)/ EHLO$1
unfilter /^(.+)[.]filter[.]mailscout[.]invalid$/ $1
END
  put "$postfix_lists/tests" 644 <<'END'
/^X-Mailscout-Token:/ REDIRECT responder@mailscout.invalid
# A gateway may have dropped that header. Anybody can use this subject, so the message is delivered too.
/^Subject:.*Mailscout test/ BCC responder@mailscout.invalid
END
  verdict_table | put "$postfix_lists/verdict" 644
  route_table | put "$postfix_lists/route" 644
}

# Every process of Postfix would read all of a plain file. The index is compared by content, because there may
# be a newer one of a type that Postfix no longer uses.
index_addresses() {
  index=$(postconf -h default_database_type):$postfix_lists/addresses
  postmap -s "$index" >"$work/indexed" 2>/dev/null &&
    tr '\t' ' ' <"$work/indexed" | sort | cmp -s - "$postfix_lists/addresses" ||
    do_it "run postmap $index" make_index "$index"
}

# The types hash and btree share a file name, but neither can open the other's file.
make_index() {
  postmap -s "$1" >/dev/null 2>&1 || rm -f "$postfix_lists/addresses.db"
  postmap "$1"
}

verdict_table() {
  cat <<'END'
# From "ADDRESS,<fact>,<fact>…" to "ADDRESS VERDICT". The first rule that matches counts.
if !/<(local|mailboxes|aliases)>/
/^([^,]*)/ $1 foreign
endif

# A listed address is answered whoever else has it. Only a plain mailbox keeps copies.
if /<listed>/
/^([^,]*),.*<(bare-alias>|catch-all:|other:)/ $1 shared
if !/^\([^,]*\),.*<alias:\1>/x
/^([^,]*),.*<alias:/ $1 shared
endif
if /<mailbox>|<alias:|<local>.*<(any-)?user>|<mailboxes>.*<any-mailbox>/
/^([^,]*),.*<drop>/ $1 shared
/^([^,]*)/ $1 copy
endif
endif

# Otherwise an alias of this name wins, unless every other name has it too.
# The flag x selects basic expressions, which have back-references on every system.
/^([^,]*),.*<alias:[^>]*responder@mailscout[.]invalid/ $1 own-pipe
/^\([^,]*\),.*<alias:\1>/x $1 mailbox
if !/<alias:\(.*\)>,<other:\1>/x
/^([^,]*),.*<alias:/ $1 alias
endif
/^([^,]*),.*<local>.*<bare-alias>/ $1 alias

# So does a mailbox. Where any name may have one, only test messages are taken.
/^([^,]*),.*(<local>.*<any-user>|<mailboxes>.*<any-mailbox>)/ $1 shared
/^([^,]*),.*<local>.*<user>/ $1 user
/^([^,]*),.*<mailbox>/ $1 mailbox

# The same name at another domain gets the mail, and these rules then apply to that.
/^([^,]*),.*<catch-all:@/ $1 alias-domain
/^([^,]*),.*<(bare-alias>|catch-all:|other:)/ $1 shared
/^([^,]*)/ $1 free
END
}

route_table() {
  cat <<'END'
# From "ADDRESS VERDICT" to recipients. With any other verdict, Postfix goes on to its other tables.
/ free$/ responder@mailscout.invalid
/^(.*) copy$/ $1, responder@mailscout.invalid
/^(.*) shared$/ ${1}.filter.mailscout.invalid
END
}
