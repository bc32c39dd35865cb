/** Normal forms of DNS records, so that only a change of meaning counts as a change. They are never shown. */
import type { DomainRecord } from '../wire/deliverability.ts'

export function meaningOf({ kind, values }: Pick<DomainRecord, 'kind' | 'values'>): string[] {
  return values.map((value) => normalForm(kind, value)).toSorted()
}

function normalForm(kind: DomainRecord['kind'], value: string): string {
  if (kind === 'spf') return normalSpf(value)
  // A report has these characters as escapes.
  const text = value.replace(/\\u000[9ad]/g, ' ')
  if (kind === 'dkim') return normalKey(text)
  // Receivers ignore a quoted record because of how it is written.
  const isTagList = ['dmarc', 'mta_sts', 'tls_rpt'].includes(kind) && !value.startsWith('"')
  return isTagList
    ? normalTags(
        text
          .trim()
          .replace(/ +/g, ' ')
          .replace(/ ?([;=,]) ?/g, '$1'),
        'p',
      )
    : value
}

/** In a DKIM record, whitespace may also stand inside a value (RFC 6376 §3.6.1). */
export const normalKey = (text: string): string => normalTags(text.replace(/[ \t\r\n]/g, ''))

/**
 * Sorts a tag list (RFC 6376 §3.2). A leading version tag stays first, the only place where it is valid.
 * `leading` comes next, as in the hashes that are stored.
 */
function normalTags(text: string, leading?: string): string {
  const tags = text.split(';').filter((tag) => tag !== '')
  const rank = (tag: string) => (tag.startsWith('v=') ? 2 : tag.startsWith(`${leading}=`) ? 0 : 1)
  const version = tags[0]?.startsWith('v=') ? tags.splice(0, 1) : []
  return [...version, ...tags.sort().sort((a, b) => rank(a) - rank(b))].join('; ')
}

/**
 * The first matching mechanism decides, so only adjacent terms with the same qualifier may be reordered.
 * Modifiers may appear anywhere (RFC 7208 §4.6.3).
 */
function normalSpf(text: string): string {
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
