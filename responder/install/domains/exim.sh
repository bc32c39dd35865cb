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

# Our first router accepts the test address wherever our second takes its test messages.
exim_verdicts() {
  cat >"$work/asked"
  [ -s "$work/asked" ] || return 0
  xargs "$(command -v exim4 || command -v exim)" -v -bv <"$work/asked" 2>/dev/null |
    awk '/router = mailscout_verify/ { print address } /^[^ ]/ { address = $1 }' >"$work/accepted"
  among "$work/accepted" <"$work/asked" | sed 's/$/ free/'
  except "$work/accepted" <"$work/asked" | sed 's/$/ foreign/'
}

check_exim() {
  exim_command -bP router_list | head -n 1 | grep -qx mailscout_verify ||
    fault "The routers of the responder are not the first in Exim's configuration."
}
