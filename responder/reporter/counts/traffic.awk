# ---- the counts, as common/wire/server-traffic.ts defines them --------------------------------------------

function traffic_json(   surges) {
  surges = surges_members()
  return object(member("covered_s", number(smaller(present - began, DAY + present % HOUR))) \
    member("is_partial", boolean(is_behind || recall("place", "gap") != "")) \
    member("providers", providers_json()) surges fault_member("open_filter") fault_member("broken_blocklist"))
}
