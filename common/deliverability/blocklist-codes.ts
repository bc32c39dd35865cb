/** What the A records of a blocklist mean, by its own table or the operator's. */
import { isWithin } from '../domains.ts'
import type { Blocklist } from '../wire/deliverability.ts'
import { matchesPatterns } from './code-patterns.ts'

/** By pattern, what the list calls it. */
type Meanings = Record<string, string>
/** `harmless`: the list knows the address, but does not ask receivers to reject it. */
type Table = { listed: Meanings; harmless?: Meanings; errors?: Meanings }

/** Lists refuse a client with 127.0.0.1, with 127.0.0.255, or with an address outside 127.0.0.0/24. */
const standard: Table = { listed: { '127.0.0.[2..127]': '' } }

const spamhaus: Table = {
  listed: {
    '127.0.0.2': 'SBL',
    '127.0.0.3': 'CSS',
    '127.0.0.[4..7]': 'XBL',
    '127.0.0.9': 'DROP',
    '127.0.0.[10;11]': 'PBL',
    '127.0.0.20': 'AuthBL',
    '127.0.0.30': 'BCL',
  },
  errors: {
    '127.255.255.250': 'the key is disabled',
    '127.255.255.251': 'the key is used in a way that is not allowed',
    '127.255.255.252': 'the zone name is wrong',
    '127.255.255.254': 'it refuses queries through this resolver',
    '127.255.255.255': 'it has had too many queries',
  },
}

const byZone: Record<string, Table> = {
  'hostkarma.junkemailfilter.com': {
    listed: { '127.0.0.2': 'black' },
    harmless: {
      '127.0.0.1': 'trusted',
      '127.0.0.3': 'mixed',
      '127.0.0.4': 'too little spam for a listing',
      '127.0.0.5': 'do not block',
      '127.0.[1;2].[1..3]': 'information',
    },
  },
  'mailspike.net': {
    listed: { '127.0.0.2': '', '127.0.0.[10..12]': 'bad reputation' },
    harmless: { '127.0.0.13': 'suspicious', '127.0.0.[14..16]': 'neutral', '127.0.0.[17..20]': 'good' },
  },
  'mail.abusix.zone': {
    listed: {
      '127.0.0.[2;3;200]': 'spam',
      '127.0.0.4': 'exploit',
      '127.0.0.11': 'generic reverse DNS',
      '127.0.0.12': 'no reverse DNS',
    },
  },
  'spamrats.com': {
    listed: {
      '127.0.0.36': 'Dyna',
      '127.0.0.37': 'NoPtr',
      '127.0.0.38': 'Spam',
      '127.0.0.43': 'Auth',
      ...standard.listed,
    },
  },
}

function tableOf({ name, codes, listing }: Blocklist): Table {
  const known =
    codes === 'spamhaus' ? spamhaus : Object.entries(byZone).find(([zone]) => isWithin(name, [zone]))?.[1]
  if (listing === undefined) return known ?? standard
  return { ...known, listed: { [listing]: '' }, harmless: { '127.[0..254].[0..255].[0..254]': '' } }
}

const meaningOf = (code: string, meanings: Meanings = {}): string | undefined =>
  Object.entries(meanings).find(([patterns]) => matchesPatterns(code, patterns))?.[1]

/** `codes`: each with its meaning. `reason` is a sentence. */
export type CodeReading =
  { kind: 'listed' | 'not_listed'; codes: string[] } | { kind: 'error'; reason: string }

export function readCodes(answered: readonly string[], list: Blocklist): CodeReading {
  const found = [...new Set(answered)].sort()
  const { listed, harmless, errors } = tableOf(list)
  const among = (meanings: Meanings | undefined) =>
    found.flatMap((code) => {
      const meaning = meaningOf(code, meanings)
      return meaning === undefined ? [] : `${code}${meaning && ` (${meaning})`}`
    })
  const refusal = found.find((code) => code.startsWith('127.255.255.'))
  if (refusal === undefined && among(listed).length > 0) return { kind: 'listed', codes: among(listed) }
  const code = refusal ?? found.find((one) => meaningOf(one, harmless) === undefined)
  if (code === undefined) return { kind: 'not_listed', codes: among(harmless) }
  const meaning = meaningOf(code, errors)
  const end = meaning === undefined ? 'is not a code for a listing' : `means that ${meaning}`
  return { kind: 'error', reason: `${list.name} answers ${code}, which ${end}.` }
}

export function listingText(
  address: string,
  list: string,
  { kind, codes }: Exclude<CodeReading, { kind: 'error' }>,
): string {
  const answers = codes.length === 0 ? '' : `, which answers ${codes.slice(0, 5).join(' and ')}`
  return `${address} is ${kind === 'listed' ? 'listed' : 'not listed'} on ${list}${answers}.`
}
