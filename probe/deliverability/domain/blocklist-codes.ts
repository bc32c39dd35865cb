/** What the A records of a blocklist mean. Only a known code is a listing. */
import type { DnsAnswer } from '../../../common/dns/records.ts'
import type { Blocklist } from '../../../common/wire/deliverability.ts'
import { failureText, listed } from './verdict.ts'

export type ListAnswer =
  | { kind: 'listed'; codes: string }
  | { kind: 'not_listed' }
  /** `reason` is a sentence. `failed`: DNS gave no answer. `error`: the list's answer is no listing. */
  | { kind: 'failed' | 'error'; reason: string }

const spamhausLists: Record<string, string> = {
  '127.0.0.2': 'SBL',
  '127.0.0.3': 'CSS',
  '127.0.0.4': 'XBL',
  '127.0.0.5': 'XBL',
  '127.0.0.6': 'XBL',
  '127.0.0.7': 'XBL',
  '127.0.0.9': 'DROP',
  '127.0.0.10': 'PBL',
  '127.0.0.11': 'PBL',
  '127.0.0.30': 'BCL',
}

const spamhausErrors: Record<string, string> = {
  '127.255.255.250': 'the key is disabled',
  '127.255.255.251': 'the key is used in a way that is not allowed',
  '127.255.255.252': 'the zone name is wrong',
  '127.255.255.254': 'it refuses queries through this resolver',
  '127.255.255.255': 'it has had too many queries',
}

/** Lists refuse a client with 127.0.0.1, with 127.0.0.255, or with an address outside 127.0.0.0/24. */
function isStandardListing(code: string): boolean {
  const last = Number(/^127\.0\.0\.(\d+)$/.exec(code)?.[1])
  return last >= 2 && last <= 127
}

export function readListAnswer(answer: DnsAnswer<string>, { name, codes }: Blocklist): ListAnswer {
  if (answer.status === 'failed')
    return { kind: 'failed', reason: `The look-up in ${name} ${failureText[answer.reason]}.` }
  const found = [...new Set(answer.records)].sort()
  if (found.length === 0) return { kind: 'not_listed' }
  const isSpamhaus = codes === 'spamhaus'
  const refusal = found.find((code) => code.startsWith('127.255.255.'))
  const listings = found.filter((code) => (isSpamhaus ? code in spamhausLists : isStandardListing(code)))
  if (refusal === undefined && listings.length > 0) {
    const named = listings.map((code) => (isSpamhaus ? `${code} (${spamhausLists[code]})` : code))
    return { kind: 'listed', codes: listed(named) }
  }
  const code = refusal ?? found[0] ?? ''
  const meaning = isSpamhaus ? spamhausErrors[code] : undefined
  const end = meaning === undefined ? 'is not a code for a listing' : `means that ${meaning}`
  return { kind: 'error', reason: `${name} answers ${code}, which ${end}.` }
}
