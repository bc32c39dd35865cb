/** Selects TXT records as strictly as receivers do, and explains those that were meant to be selected. */
import type { DnsClient } from '../../../common/dns/client.ts'
import { quoted } from './verdict.ts'

/** Receivers use what matches `exact`. What matches only `meant` is a near miss. */
type Format = { start: string; exact: RegExp; meant: RegExp }

export const formats = {
  spf: { start: 'v=spf1 ', exact: /^v=spf1(?: |$)/i, meant: /v\W{1,3}spf|^\W*spf1/i },
  dmarc: {
    start: 'v=DMARC1;',
    exact: /^[vV][ \t]*=[ \t]*DMARC1[ \t]*(?:;|$)/,
    meant: /v\W{1,3}dmarc|dmarc1\b/i,
  },
  mta_sts: { start: 'v=STSv1;', exact: /^v=STSv1[ \t]*;/, meant: /v\W{1,3}sts|stsv1/i },
  tls_rpt: { start: 'v=TLSRPTv1;', exact: /^v=TLSRPTv1[ \t]*;/, meant: /tls-?rpt/i },
} satisfies Record<string, Format>

export type Selection = {
  records: string[]
  /** A sentence for each near miss. */
  remarks: string[]
  /** For the report. Near misses are in quotation marks, which show a space at the start. */
  values: string[]
}

export function selectRecords(name: string, texts: readonly string[], format: Format): Selection {
  const records = texts.filter((text) => format.exact.test(text))
  const misses = texts.filter((text) => !format.exact.test(text) && format.meant.test(text)).sort()
  return {
    records,
    remarks: misses.map(
      (text) => `The record ${quoted(text)} at ${name} is ignored: it ${whyMissed(text, format.start)}.`,
    ),
    values: [...records, ...misses.map((text) => `"${text}"`)],
  }
}

/** Completes "The record …", for one that should begin with `start`. */
export function whyMissed(text: string, start: string): string {
  if (/^[ \t]/.test(text)) return 'starts with a space'
  if (/^["'\u201c\u201e]/.test(text)) return 'starts with a quotation mark, which was published as part of it'
  if (/[^\t -~]/.test(text)) return 'has a character that is not ASCII, or not printable'
  const byCase = text.toLowerCase().startsWith(start.toLowerCase())
  return `does not start with "${start}"${byCase ? ', in which upper and lower case matter' : ''}`
}

/** Looks for a missing record on the domain itself, and where a DNS editor has appended the domain twice. */
export async function findMisplaced(
  name: string,
  domain: string,
  format: Format,
  dns: DnsClient,
): Promise<string[]> {
  const remarks = await Promise.all(
    [domain, `${name}.${domain}`].map(async (other) => {
      const answer = await dns.ask(other, 'TXT')
      const isThere = answer.status === 'found' && answer.records.some((text) => format.exact.test(text))
      return isThere ? [`There is one at ${other}, where nobody looks for it.`] : []
    }),
  )
  return remarks.flat()
}
