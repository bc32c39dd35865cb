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
END
  verdict_table | put "$postfix_lists/verdict" 644
  route_table | put "$postfix_lists/route" 644
}

# Every process of Postfix would read all of a plain file.
index_addresses() {
  index=$(postconf -h default_database_type):$postfix_lists/addresses
  [ -n "$(find "$postfix_lists" -name 'addresses.*' -newer "$postfix_lists/addresses" 2>/dev/null)" ] ||
    do_it "run postmap $index" postmap "$index"
}

verdict_table() {
  cat <<'END'
# From "ADDRESS,<fact>,<fact>…" to "ADDRESS VERDICT". The first rule that matches counts.
if !/<(local|mailboxes|aliases)>/
/^([^,]*)/ $1 foreign
endif

# An alias of this name wins. One that every other name has too is a catch-all, and one to itself a mailbox.
# The flag x selects basic expressions, which have back-references on every system.
/^([^,]*),.*<alias:[^>]*responder@mailscout[.]invalid/ $1 by-alias
if !/<alias:\(.*\)>,<other:\1>/x
if !/^\([^,]*\),.*<alias:\1>/x
/^([^,]*),.*<alias:/ $1 alias
endif
endif
/^([^,]*),.*<local>.*<bare-alias>/ $1 alias

# So does a mailbox, unless the address is listed.
if /<mailbox>|<local>.*<user>/
/^([^,]*),.*<drop>.*<delimiter:(.)>/ $1 drop $2
/^([^,]*),.*<listed>/ $1 copy
/^([^,]*),.*<local>/ $1 user
/^([^,]*)/ $1 mailbox
endif

# The same name at another domain gets the mail, and these rules then apply to that.
/^([^,]*),.*<listed>.*<catch-all:@.*<delimiter:(.)>/ $1 drop $2
/^([^,]*),.*<catch-all:@/ $1 alias-domain
/^([^,]*),.*<(catch-all|other):/ $1 catch-all

# Without a table of recipients, anybody may have a mailbox.
if /<local>.*<any-user>|<mailboxes>.*<any-mailbox>/
/^([^,]*),.*<delimiter:(.)>/ $1 drop $2
/^([^,]*),.*<listed>/ $1 copy
/^([^,]*)/ $1 unknown
endif

/^([^,]*)/ $1 free
END
}

route_table() {
  cat <<'END'
# From "ADDRESS VERDICT" to recipients. With any other verdict, Postfix goes on to its other tables.
/ free$/ responder@mailscout.invalid
/^(.*) copy$/ $1, responder@mailscout.invalid
/^([^@+]*).*@(.*) catch-all$/ ${1}-catch-all@${2}.filter.mailscout.invalid, responder@mailscout.invalid
/^(.*)@(.*) drop (.)$/ ${1}${3}kept@${2}.filter.mailscout.invalid, responder@mailscout.invalid
END
}
