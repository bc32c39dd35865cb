# ---- Exim: the fields of a delivery line ------------------------------------------------------------------

function exim_field(text, name) { text = between(text, " " name "=", " "); sub(/:$/, "", text); return text }

# In the form that Postfix uses.
function exim_host(text) {
  if (!match(text, / H=[^ ]+ [[][^ ]+[]](:[0-9]+)?/)) return ""
  text = substr(text, RSTART + 3, RLENGTH - 3); sub(/ /, "", text)
  return text
}

function exim_error(text) {
  if (match(text, / defer [(]| R=/)) text = substr(text, RSTART)
  gsub(/ DN="[^"]*"| DT=[0-9.]+s$/, "", text)
  return after(text, ": ")
}

function exim_next(text, name,   transport, driver) {
  transport = exim_field(text, "T"); driver = driver_of[transport]
  if (transport == "mailscout" || text ~ /mailscout-responder|[.]forward/) return "command"
  if (transport ~ /amavis|spam|filter|scan/) return "filter"
  if (driver == "appendfile" || driver == "lmtp" || transport ~ /lmtp/) return "mailbox"
  if (driver == "pipe") return transport ~ mailbox_programs ? "mailbox" : "command"
  if (name ~ /[[](127[.]|::1[]])/ && transport !~ /smart|relay/) return "filter"
  return driver == "smtp" || text ~ /host lookup|lookup of host/ ? "server" : ""
}
