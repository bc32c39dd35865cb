# ---- Exim: the hosted domains are those in its list local_domains ----------------------------------------

# exim_domains [LIST]
exim_domains() {
  exim_command -bP "+${1-local_domains}" | sed 's/^[^=]*= *//' | awk '
    # The text of an expansion may have colons of its own.
    /[$]/ { print; next }
    { separator = ":" }
    /^</ { separator = substr($0, 2, 1); $0 = substr($0, 3) }
    { count = split($0, items, separator); for (at = 1; at <= count; at++) print items[at] }' |
    while read -r item; do
      case $item in
        *'$'*) false ;;
        @) exim_command -n -bP primary_hostname ;;
        +*) (exim_domains "${item#+}") ;;
        dsearch*\;*) ls "${item#*;}" ;;
        /* | *lsearch*\;*) sed -e 's/#.*//' -e 's/[:[:space:]].*//' "${item#*;}" ;;
        *[\;*^]*) false ;;
        *) say "$item" ;;
      esac </dev/null || say "$item" >&2
    done
}

# Our first router accepts the test address wherever the domain is hosted.
exim_verdicts() {
  cat >"$work/asked"
  [ -s "$work/asked" ] || return 0
  xargs "$(command -v exim4 || command -v exim)" -v -bv <"$work/asked" 2>/dev/null |
    awk '/router = mailscout_verify/ { print address } /^[^ ]/ { address = $1 }' >"$work/accepted"
  except "$work/accepted" <"$work/asked" | sed 's/$/ foreign/'
  among "$lists/addresses" <"$work/accepted" | sed 's/$/ free/'
  except "$lists/addresses" <"$work/accepted" | exim_recipients
}

# "ADDRESS VERDICT" for each address on standard input. Exim cannot say whether a router is a catch-all, so an
# address has a mailbox or alias of its own if it is routed unlike another name at its domain.
exim_recipients() {
  cat >"$work/routed"
  sed 'p; s/@/-catch-all@/' "$work/routed" | exim_command -bt 2>/dev/null | awk -v file="$work/routed" '
    # Each answer follows a prompt. The order of mail servers in it is random.
    sub(/^> /, "") { answers++ }
    { gsub(/-catch-all| *[[]duplicate.*/, "") }
    !/^ *host / { route[answers] = route[answers] $0 "\n" }
    END {
      for (at = 1; (getline address < file) > 0; at += 2) {
        if (route[at] ~ /mailscout-responder/) print address, "own-pipe"
        else if (route[at] ~ /cannot be resolved/) print address, "deferred"
        else if (route[at] != route[at + 1]) print address, "mailbox"
        else print address, (route[at] ~ /is undeliverable/ && route[at] !~ /router =/ ? "free" : "shared")
      }
    }'
}

check_exim() {
  exim_command -bP router_list | head -n 1 | grep -qx mailscout_verify ||
    fault "The routers of the responder are not the first in Exim's configuration."
}
