/** Rewrites SQL as PostgreSQL prints it into SQL as people write it, with the same meaning. */

const columnsMax = 110
const quoted = /('(?:[^']|'')*'|"[^"]*")/

const shorterForms: [RegExp, string][] = [
  [/\btimestamp with time zone\b/g, 'timestamptz'],
  [/\binteger\b/g, 'int'],
  [/\bpublic\./g, ''],
  [/ using btree\b/g, ''],
  [/ on only /g, ' on '],
]

export function tidy(sql: string): string {
  const shorten = (code: string) =>
    shorterForms.reduce((text, [long, short]) => text.replace(long, short), code.toLowerCase())
  return sql
    .split(quoted)
    .map((part, index) => (index % 2 === 0 ? shorten(part) : part))
    .join('')
    .replace(/'::(text|uuid|jsonb)\b(\[\])?/g, "'")
    .replace(/= any \(array\[([^\]]*)\]\)/g, 'in ($1)')
    .replace(/<> all \(array\[([^\]]*)\]\)/g, 'not in ($1)')
}

const word = /(?:'[^']*'|\S)+/g
const clauseStart = / (?=(?:where|with check|(?<!with )check|for each|execute function|generated|language) )/

/** Breaks a long statement before a clause, or else between words, and leaves room for a comma. */
export function wrap(statement: string): string {
  const indent = /^ */.exec(statement)?.[0] ?? ''
  const fits = (line: string) => line.length < columnsMax
  const [first = '', ...pieces] = statement
    .trim()
    .split(clauseStart)
    .flatMap((clause) => (fits(`${indent}  ${clause}`) ? [clause] : (clause.match(word) ?? [])))
  const lines = [`${indent}${first}`]
  for (const piece of pieces) {
    const longer = `${lines.at(-1)} ${piece}`
    if (fits(longer)) lines[lines.length - 1] = longer
    else lines.push(`${indent}  ${piece}`)
  }
  return lines.join('\n')
}
