type Entry = { level: string; msg?: string; reason?: string; err?: { stack?: string } }

/** What a developer should see of a line that a process has logged, or null if it reports no error. */
export function problemIn(line: string): string | null {
  const entry = parse(line)
  // Node prints a syntax error or a crash as plain text.
  if (entry === null) return line
  if (entry.level !== 'error' && entry.level !== 'fatal') return null
  return [entry.msg, entry.reason, entry.err?.stack].filter(Boolean).join('\n')
}

function parse(line: string): Entry | null {
  try {
    return line.startsWith('{') ? JSON.parse(line) : null
  } catch {
    return null
  }
}
