/** Reads one `Received` header (RFC 5321 §4.4) as real servers write it. Pure, and never throws. */
import { isIP } from 'node:net'
import { timeMsMax } from '../../common/limits.ts'
import { plainText } from '../../common/mail/headers.ts'

export type Received = {
  /** The word after `from`: the client's HELO name on most servers, its reverse name on Exim and qmail. */
  from: string | null
  helo: string | null
  /** The client's reverse name, as the server looked it up. */
  reverseName: string | null
  /** The address that the server saw, never one that the client only claimed in HELO. */
  address: string | null
  by: string | null
  protocol: string | null
  atMs: number | null
  /** The whole value in printable ASCII. */
  text: string
}

type Clause = { words: string[]; comments: string[] }

const charsMax = 2000
const keywords = new Set(['from', 'by', 'via', 'with', 'id', 'for'])

export function readReceived(value: string): Received {
  const text = plainText(value, charsMax)
  const clauses = clausesOf(text)
  const protocol = clauses.get('with')?.words.slice(0, 3).join(' ')
  return {
    ...clientOf(clauses.get('from')),
    by: hostOf(clauses.get('by')?.words[0]),
    protocol: protocol || null,
    atMs: timeOf(text),
    text,
  }
}

/** Keywords count only outside comments: Postfix writes "(using TLSv1.3 with cipher …)". */
function clausesOf(text: string): Map<string, Clause> {
  const clauses = new Map<string, Clause>()
  let clause: Clause | undefined
  let depth = 0
  let comment = ''
  for (const [token] of text.matchAll(/[();]|[^();\s]+|\s/g)) {
    if (depth > 0 || token === '(') {
      depth += Number(token === '(') - Number(token === ')')
      comment += token
      if (depth > 0) continue
      clause?.comments.push(comment.slice(1, -1))
      comment = ''
    } else if (token === ';') break
    else if (token !== ' ' && token !== ')') {
      const word = token.toLowerCase()
      // A client may call itself "by".
      const isClientName = clause !== undefined && clause === clauses.get('from') && isEmpty(clause)
      if (keywords.has(word) && !clauses.has(word) && !isClientName) {
        clause = { words: [], comments: [] }
        clauses.set(word, clause)
      } else clause?.words.push(token)
    }
  }
  return clauses
}

const isEmpty = ({ words, comments }: Clause): boolean => words.length + comments.length === 0

const heloPattern = /\b(?:helo=|[EH][EH]LO )(\S+)/i

/**
 * Postfix, Sendmail, Gmail: `HELO (NAME [ADDRESS])`. Exchange: `HELO (ADDRESS)`. Exim: `NAME ([ADDRESS]
 * helo=HELO)` or `[ADDRESS] (helo=HELO)`. qmail: `NAME (HELO HELO) (ADDRESS)`. Yahoo: `ADDRESS (EHLO HELO)`.
 */
function clientOf(clause: Clause | undefined): Pick<Received, 'from' | 'helo' | 'reverseName' | 'address'> {
  const { words = [], comments = [] } = clause ?? {}
  const from = hostOf(words[0])
  const namedHelo = hostOf(heloPattern.exec(comments.join(' '))?.[1])
  const seen = [...comments, ...words.slice(1)].map((comment) => comment.replace(heloPattern, '').trim())
  const address = seen.map(addressIn).find((found) => found !== null) ?? null
  if (namedHelo !== null) {
    const own = addressIn(from ?? '')
    return { from, helo: namedHelo, reverseName: own === null ? from : null, address: own ?? address }
  }
  const reverseName = hostOf(/^(?:\S+@)?([\w.-]+) \[/.exec(seen[0] ?? '')?.[1])
  return { from, helo: from, reverseName: reverseName === 'unknown' ? null : reverseName, address }
}

function addressIn(text: string): string | null {
  const candidate = /\[(?:IPv6:)?([\da-f.:]{2,45})(?:%\w{1,20})?\]/i.exec(text)?.[1] ?? text
  const address = candidate.toLowerCase().replace(/^::ffff:(?=\d+\.)/, '')
  return isIP(address) === 0 || address.includes('%') ? null : address
}

const hostOf = (word: string | undefined): string | null => word?.toLowerCase().replace(/\.$/, '') || null

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
/** RFC 5322 §4.3. Other names are ambiguous, and a wrong zone would look like hours of delay. */
const zones: Record<string, string> = {
  ut: '+0000',
  utc: '+0000',
  gmt: '+0000',
  z: '+0000',
  edt: '-0400',
  est: '-0500',
  cdt: '-0500',
  cst: '-0600',
  mdt: '-0600',
  mst: '-0700',
  pdt: '-0700',
  pst: '-0800',
}
const timePattern =
  /(?:(\d\d?) ([a-z]{3}) (\d{4})|(\d{4}-\d\d-\d\d)) (\d\d?):(\d\d)(?::(\d\d))?(?:\.\d+)? ([+-]\d{4}|[a-z]+)/g

/** In whole seconds, which is all that most servers write. */
function timeOf(text: string): number | null {
  const found = [...text.toLowerCase().matchAll(timePattern)].at(-1)
  if (found === undefined) return null
  const [, day = '', month = '', year, isoDate, hour = '', minute, second = '00', zone = ''] = found
  const two = (part: string | number) => String(part).padStart(2, '0')
  const date = isoDate ?? `${year}-${two(months.indexOf(month) + 1)}-${two(day)}`
  const offset = Object.hasOwn(zones, zone) ? (zones[zone] ?? '') : zone
  if (!/^[+-]/.test(offset)) return null
  const atMs = Date.parse(`${date}T${two(hour)}:${minute}:${second}${offset.slice(0, 3)}:${offset.slice(3)}`)
  return atMs >= 0 && atMs <= timeMsMax ? atMs : null
}
