# ---- the report, as common/wire/server-report.ts defines it ----------------------------------------------

function spool_json() {
  if (!has_spool) return "null"
  return object(member("free_bytes", number(free_bytes)) member("total_bytes", number(total_bytes)) \
    member("needed_bytes", number(needed_bytes + 0)) \
    member("free_inodes", free_inodes == "" ? "null" : number(free_inodes + 0)))
}

function entry(name, json) { return ",\n  \"" name "\": " json }

function print_report(   head, tests) {
  if (mail_system == "exim") finish_exim(); else finish_postfix()
  head = "{\n  \"v\": 1" entry("host", quoted(host == "" ? "localhost" : host, 255)) \
    entry("system", quoted(mail_system, 20)) entry("is_running", boolean(is_running)) \
    entry("log", log_name ~ /^(journal|\/[A-Za-z0-9_.\/+-]+)$/ ? quoted(log_name, 200) : "null") \
    entry("queue", queue_json()) entry("spool", spool_json()) entry("problems", problems_json()) \
    entry("refusals", refusals_json()) entry("traffic", traffic == "" || log_name == "" ? "null" : traffic)
  # The rest is for the names around the tests.
  tests = tests_json(256 * 1024 - length(head) - 100)
  print head entry("tests", tests) entry("omitted", number(omitted)) "\n}"
}
