/**
 * Reads a file as systemd's `EnvironmentFile=` does. A shell or dotenv would differ: here `#` and quotes
 * inside a value are part of it, `$` expands nothing, and `export` is not allowed.
 */

/** `ignored`: the numbers of the lines that systemd skips although they are no comments. */
export type EnvironmentFile = { settings: Record<string, string>; ignored: number[] }

const quoted = String.raw`'[^']*'?|"(?:\\.|[^"\\])*"?`
const comment = String.raw`[#;][^\r\n]*`
const value = String.raw`(?<quotes>(?:[ \t]*(?:${quoted}))*)[ \t]*(?<rest>(?:\\.|[^\\\r\n])*)`
const assignment = String.raw`(?<name>[^=\r\n]+)=${value}`
const statements = new RegExp(String.raw`(?=[^ \t\r\n])(?:${comment}|${assignment}|[^\r\n]+)`, 'gs')

export function parseEnvironmentFile(text: string): EnvironmentFile {
  const file: EnvironmentFile = { settings: {}, ignored: [] }
  for (const match of text.matchAll(statements)) {
    if (/^[#;]/.test(match[0])) continue
    const { name = '', quotes = '', rest = '' } = match.groups ?? {}
    const key = /^([A-Za-z_]\w*)[ \t]*$/.exec(name)?.[1]
    if (key === undefined) file.ignored.push(text.slice(0, match.index).split('\n').length)
    else file.settings[key] = withoutQuotes(quotes) + withoutEscapes(rest)
  }
  return file
}

/** Within double quotes, a backslash escapes only what it escapes in a shell. */
const withoutQuotes = (text: string): string =>
  text.replace(/[ \t]*(?:'([^']*)'?|"((?:\\.|[^"\\])*)"?)/gs, (_, single?: string, double = '') =>
    single === undefined ? double.replace(/\\(?:\n|(["\\`$]))/g, '$1') : single,
  )

/** Also drops the spaces at the end, unless they are escaped. */
const withoutEscapes = (text: string): string => text.replace(/\\[\r\n]|\\(.)|[ \t]+$/gs, '$1')

/** Sets these variables, or removes those that are undefined. Comments and the other lines stay. */
export function editEnvironmentFile(
  text: string,
  changes: Readonly<Record<string, string | undefined>>,
): string {
  const { settings } = parseEnvironmentFile(text)
  const changed = new Map(Object.entries(changes).filter(([name, value]) => settings[name] !== value))
  const kept = text.replace(new RegExp(`${statements.source}\r?\n?`, 'gs'), (statement, name = '') =>
    changed.has(name.trim()) ? '' : statement,
  )
  const added = [...changed].map(([name, value]) =>
    value === undefined ? '' : `${name}=${withQuotes(value)}\n`,
  )
  return kept.replace(/[^\n]$/, '$&\n') + added.join('')
}

const withQuotes = (text: string): string =>
  /^[\w@%+=:,./-]*$/.test(text) ? text : `"${text.replace(/["\\`$]/g, '\\$&')}"`
