/** Facts of any shape as readable `name value` pairs: `{ rtt_ms: 3 }` becomes `rtt 3 ms`. */
export function plainFacts(value: unknown): string[] {
  if (value === null || value === undefined || value === '') return []
  if (typeof value !== 'object') return [String(value)]
  if (Array.isArray(value)) return value.flatMap(plainFacts)
  return Object.entries(value).flatMap(([name, fact]) => {
    if (fact === null || fact === undefined || fact === '') return []
    const label = name.replace(/_(s|ms|at)$/, '').replaceAll('_', ' ')
    if (typeof fact !== 'object') return [`${label} ${factValue(name, fact)}`]
    const inner = plainFacts(fact)
    return inner.length === 0 ? [] : [`${label} ${inner.join(', ')}`]
  })
}

function factValue(name: string, fact: unknown): string {
  if (typeof fact === 'boolean') return fact ? 'yes' : 'no'
  if (typeof fact === 'number')
    return name.endsWith('_ms') ? `${fact} ms` : name.endsWith('_s') ? `${fact} s` : String(fact)
  return String(fact)
}
