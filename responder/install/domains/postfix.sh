# ---- Postfix: its lists hold names, files of names, and tables -------------------------------------------

# SETTING:CLASS, in the order in which Postfix decides.
domain_lists='mydestination:<local> virtual_alias_domains:<aliases> virtual_mailbox_domains:<mailboxes>'

# One item per line. A table like inline:{a=1, b=2} is one item.
split_items() {
  awk '/^[ \t]*#/ { next }
    !/[{]/ { gsub(/,/, " "); for (at = 1; at <= NF; at++) print $at; next }
    { for (at = 1; at <= length($0) + 1; at++) {
        char = substr($0 " ", at, 1); depth += (char == "{") - (char == "}")
        if (depth > 0 || char !~ /[ \t,]/) item = item char
        else if (item != "") { print item; item = "" }
    } }'
}

# postfix_items SETTING: with its files read, and without our own tables.
postfix_items() {
  postconf -o mailscout_maps= -x -h "$1" 2>/dev/null | split_items | while read -r item; do
    case $item in
      *"$postfix_lists"*) ;;
      /*) split_items <"$item" || fail "$item in $1 of Postfix cannot be read" ;;
      *) say "$item" ;;
    esac
  done
}

# read_list SETTING: into $work/names and $work/tables.
read_list() {
  postfix_items "$1" >"$work/items"
  grep -v : "$work/items" | lower >"$work/names"
  grep '^[^!]*:' "$work/items" >"$work/tables" || true
}

# look_up TABLE: "KEY VALUE" for each key on standard input that is found.
look_up() {
  # Sockets are relative to the queue. Without the proxy, Postfix need not be running.
  (cd "$(postconf -h queue_directory)" && postmap -q - "$(say "$1" | sed 's/proxy://g')") \
    2>"$work/said" | tr '\t' ' '
  # To take a mailbox for absent would take its mail away.
  ! grep -Eq 'fatal:|error' "$work/said" || fail "Postfix cannot read a table: $(cat "$work/said")"
}

postfix_classes() {
  cat >"$work/asked"
  for list in $domain_lists; do
    read_list "${list%:*}"
    {
      among "$work/names" <"$work/asked"
      while read -r table; do look_up "$table" <"$work/asked"; done <"$work/tables"
    } >"$work/found"
    keys "$work/found" | sed "s/$/ ${list#*:}/" >>"$work/classes"
  done
  awk '!seen[$1]++' "$work/classes"
}

postfix_aliased() {
  cat >"$work/asked"
  read_list virtual_alias_maps
  while read -r table; do look_up "$table" <"$work/asked"; done <"$work/tables"
}

postfix_domains() {
  for list in $domain_lists; do
    read_list "${list%:*}"
    cat "$work/names"
    while read -r table; do
      case ${table#proxy:} in
        mysql:/* | pgsql:/* | sqlite:/*) sql_keys "${table#proxy:}" ;;
        hash:* | btree:* | lmdb:* | cdb:* | dbm:* | texthash:* | inline:*)
          postmap -s "${table#proxy:}" >"$work/entries" 2>/dev/null && cut -f 1 "$work/entries"
          ;;
        *) false ;;
      esac </dev/null || say "$table" >&2
    done <"$work/tables"
  done
}

# Postfix can only ask an SQL table for one key. So a copy of its query asks for the column that holds them.
sql_keys() {
  query=$(awk -v key="'%s'" '
    /^[ \t]*(#|$)/ { next }
    /^[ \t]/ { value[name] = value[name] " " $0; next }
    { name = $0; sub(/[ \t]*=.*/, "", name); sub(/^[^=]*=[ \t]*/, ""); value[name] = $0 }
    END {
      query = value["query"]
      if (query == "") query = "SELECT 1 FROM " value["table"] " WHERE " value["where_field"] " = " key " " \
        value["additional_conditions"]
      gsub(/[ \t]+/, " ", query)
      # A query for a part of an address is never made for a domain.
      if (query ~ /%[uUdD]/) exit
      if (tolower(query) ~ /select.*select/ || !match(query, "[A-Za-z0-9_.`\"]+ ?= ?" key)) exit 1
      column = substr(query, RSTART, RLENGTH); sub(/ ?=.*/, "", column)
      query = substr(query, 1, RSTART - 1) column " NOT LIKE \047%%@%%\047" substr(query, RSTART + RLENGTH)
      if (match(tolower(query), / limit [0-9]+[ ;]*$/)) query = substr(query, 1, RSTART)
      if (index(query, "%s") || !match(tolower(query), / from /)) exit 1
      print "SELECT " column substr(query, RSTART)
    }' "${1#*:}") || return
  [ -n "$query" ] || return 0
  {
    awk '/^[^ \t#]/ { is_ours = /^(query|result_format|expansion_limit|domain)[ \t]*=/ } !is_ours' "${1#*:}"
    say "query = $query"
  } >"$work/query.cf"
  postmap -q any "${1%%:*}:$work/query.cf" 2>"$work/said" | tr ',' '\n'
  ! grep -Eq 'fatal:|error' "$work/said"
}

names_service=socketmap:unix:private/mailscout-domains:names

# "DOMAIN <CLASS>" for the domains that are not in a table, into $work/classes.
read_names() {
  for list in $domain_lists; do
    read_list "${list%:*}"
    sed "s/$/ ${list#*:}/" "$work/names"
  done >"$work/named"
  awk '!seen[$1]++' "$work/named" >"$work/classes"
}

postfix_verdicts() {
  cat >"$work/asked"
  # The service would take minutes for thousands of addresses, and needs Postfix to be running.
  read_names
  table=$(postconf -x -h mailscout_verdict | sed "s#$names_service#texthash:$work/classes#")
  look_up "$table" <"$work/asked" >"$work/found"
  cut -d ' ' -f 2- "$work/found"
  except "$work/found" <"$work/asked"
}

# Standard input in lower case, with a line break for each comma. Postfix sends one request and waits, so
# nothing may be buffered. Without stdbuf that takes two processes for each request.
split_at_commas() {
  if has stdbuf; then
    stdbuf -o0 tr '[:upper:],' '[:lower:]\n'
  else
    while request=$(dd bs=1024 count=1) && [ -n "$request" ]; do
      printf %s "$request" | tr '[:upper:],' '[:lower:]\n'
    done
  fi
}

names_of() { awk -v class="$1" '$2 == class { printf " %s", $1 } END { print " " }' "$work/classes"; }

# A socketmap server (socketmap_table(5)). No type of table can read names in main.cf or in a plain file, and
# a copy of them would not follow later changes. Postfix starts this anew after a reload.
serve_names() {
  read_names
  of_local=$(names_of '<local>') of_aliases=$(names_of '<aliases>') of_mailboxes=$(names_of '<mailboxes>')
  # What is written to standard error would reach Postfix too.
  exec 2>/dev/null
  split_at_commas | while IFS= read -r line; do
    request=${line#*:}
    # A request is "LENGTH:TABLE KEY,", and its key may have commas too.
    while [ "${#request}" -lt "${line%%:*}" ] && IFS= read -r more; do request=$request,$more; done
    reply='NOTFOUND '
    case $of_local in *" ${request##* } "*) reply='OK <local>' ;; esac
    case $of_aliases in *" ${request##* } "*) reply='OK <aliases>' ;; esac
    case $of_mailboxes in *" ${request##* } "*) reply='OK <mailboxes>' ;; esac
    printf '%s:%s,' "${#reply}" "$reply"
  done
}
