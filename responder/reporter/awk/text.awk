# ---- text and JSON ---------------------------------------------------------------------------------------

# The text before or after the first such mark. Without the mark: all of it, and nothing.
function before(text, mark,   at) { return (at = index(text, mark)) ? substr(text, 1, at - 1) : text }
function after(text, mark,   at) { return (at = index(text, mark)) ? substr(text, at + length(mark)) : "" }
function between(text, opening, closing) { return before(after(text, opening), closing) }

function local_part(address) { sub(/@[^@]*$/, "", address); return tolower(address) }
function domain_of(address) { sub(/.*@/, "", address); return tolower(address) }

function repeated(text, times,   all) { while (times-- > 0) all = all text; return all }

# The first value of that name in a line of JSON, with plain characters in place of escapes.
function json_value(line, name) {
  line = after(line, "\"" name "\":")
  if (!sub(/^ *"/, "", line)) return ""
  if (index(line, "\\")) {
    gsub(/\\\\/, "/", line); gsub(/\\"/, "\001", line); gsub(/\\[nrt]/, " ", line)
    gsub(/\\u..../, "?", line); line = before(line, "\""); gsub(/\001/, "\"", line)
    return line
  }
  return before(line, "\"")
}

# The awks disagree about backslashes in the replacement of gsub, except for this form.
function quoted(text, most) {
  if (length(text) > most) text = substr(text, 1, most - 3) "..."
  gsub(/\\/, "&&", text); gsub(/"/, "\\\\&", text)
  return "\"" text "\""
}
function quoted_or_null(text, most) { return text == "" ? "null" : quoted(text, most) }
function response_json(text) { return quoted(text, 500) }
# With %d, mawk stops at 2^31.
function number(value) { return sprintf("%.0f", value > 1e15 ? 1e15 : value > 0 ? value : 0) }
function boolean(value) { return value ? "true" : "false" }
function member(name, json) { return ", \"" name "\": " json }
function object(members) { return "{" substr(members, 3) "}" }
function item(json) { return ",\n    " json }
function list(items) { return items == "" ? "[]" : "[" substr(items, 2) "\n  ]" }
