/** Normalizes DNS records so that only a change of meaning shows as a change, and fits them into a report. */
import { createHash } from 'node:crypto'
import type { RecordKind } from '../../../common/deliverability/checks.ts'
import { domainCheckLimits as limits } from '../../../common/deliverability/limits.ts'
import type { DomainRecord } from '../../../common/wire/deliverability.ts'

/** The limit for all values of a record together. Every change is stored with its old and new values. */
const recordCharsMax = 4000
export const nameCharsMax = 320

export function recordOf(kind: RecordKind, name: string, values: readonly string[]): DomainRecord {
  const sorted = values.map((value) => withinLength(ascii(value))).sort()
  const kept: string[] = []
  let chars = 0
  for (const value of sorted) {
    chars += value.length
    if (chars > recordCharsMax || (sorted.length > limits.values && kept.length === limits.values - 1)) break
    kept.push(value)
  }
  const rest = sorted.slice(kept.length)
  if (rest.length > 0) kept.push(`and ${rest.length} more ${hashOf(rest.join('\n'))}`)
  return { kind, name: ascii(name).slice(0, nameCharsMax), values: kept }
}

/** DNS allows any byte. Escaping shows invisible characters and keeps them from controlling a terminal. */
export const ascii = (text: string): string =>
  text.replace(/[^ -~]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`)

const hashOf = (text: string): string =>
  `(SHA-256 ${createHash('sha256').update(text).digest('hex').slice(0, 16)})`

function withinLength(value: string): string {
  if (value.length <= limits.valueChars) return value
  const end = `... ${hashOf(value)}`
  return value.slice(0, limits.valueChars - end.length) + end
}

/**
 * Normalizes a tag list (RFC 6376 §3.2) and removes its whitespace. A leading version tag stays first, the
 * only place where it is valid. `leading` comes next for readability, and the other tags are sorted.
 */
export function normalTags(text: string, leading?: string): string {
  const tags = text
    .replace(/[ \t\r\n]/g, '')
    .split(';')
    .filter((tag) => tag !== '')
  const rank = (tag: string) => (tag.startsWith('v=') ? 2 : tag.startsWith(`${leading}=`) ? 0 : 1)
  const version = tags[0]?.startsWith('v=') ? tags.splice(0, 1) : []
  return [...version, ...tags.sort().sort((a, b) => rank(a) - rank(b))].join('; ')
}

/**
 * The first matching mechanism decides, so only adjacent terms with the same qualifier may be reordered.
 * Modifiers may appear anywhere (RFC 7208 §4.6.3).
 */
export function normalSpf(text: string): string {
  const [version = '', ...terms] = text
    .split(' ')
    .filter((term) => term !== '')
    // Macro letters are case-sensitive (§7.3).
    .map((term) => (term.includes('%') ? term : term.toLowerCase()))
    .map((term) => (term === 'all' ? '+all' : term.replace(/^\+(?=[a-z])(?!all$)/, '')))
  const isModifier = (term: string) => /^[^:/]*=/.test(term)
  const runs: { key: string; terms: string[] }[] = []
  for (const term of terms.filter((term) => !isModifier(term))) {
    const key = /^[-+~?](?:all$)?/.exec(term)?.[0] ?? ''
    const last = runs.at(-1)
    if (last?.key === key) last.terms.push(term)
    else runs.push({ key, terms: [term] })
  }
  return [version, ...runs.flatMap((run) => run.terms.sort()), ...terms.filter(isModifier).sort()].join(' ')
}
