/** Whether senders can report TLS failures to the domain (RFC 8460 §3). */
import type { DnsClient } from '../../../common/dns/client.ts'
import { findMisplaced, formats, type Selection, selectRecords } from './near-misses.ts'
import { recordOf } from './records.ts'
import { badTagRemark, badUriRemark, mailtoDomain, tagsOf, urisOf } from './report-tags.ts'
import {
  absent,
  bad,
  excused,
  good,
  listed,
  lookupFailed,
  outcome,
  parsedCharsMax,
  tooLong,
  type Verdict,
  type VerdictWithRecords,
  withRemarks,
} from './verdict.ts'

export async function checkTlsRpt(domain: string, dns: DnsClient): Promise<VerdictWithRecords> {
  const name = `_smtp._tls.${domain}`
  const answer = await dns.ask(name, 'TXT')
  // No delivery depends on this record.
  if (answer.status === 'failed') return outcome(excused(lookupFailed('TXT', name, answer)))
  const selection = selectRecords(name, answer.records, formats.tls_rpt)
  const record = recordOf('tls_rpt', name, selection.values)
  if (selection.values.length > 0) return outcome(evaluate(name, selection), record)
  const missing = absent('tls_rpt_missing', `There is no TLS-RPT record at ${name}.`)
  return outcome(withRemarks(missing, await findMisplaced(name, domain, formats.tls_rpt, dns)), record)
}

function evaluate(name: string, { records, remarks }: Selection): Verdict {
  const invalid = (detail: string) => bad('tls_rpt_invalid', detail)
  const [text] = records
  if (text === undefined) return invalid(remarks.join(' '))
  if (records.length > 1)
    return invalid(`${name} has ${records.length} TLS-RPT records, so senders ignore all of them.`)
  if (text.length > parsedCharsMax) return tooLong(`The record at ${name}`)
  const tags = tagsOf(text)
  const uris = urisOf(tags, 'rua')
  const valid = uris.filter((uri) => mailtoDomain(uri) || (/^https:\/\/\S+$/i.test(uri) && URL.canParse(uri)))
  return withRemarks(
    valid.length > 0
      ? good(`TLS reports go to ${listed(valid)}.`)
      : invalid(`The record at ${name} has no valid address in a rua tag.`),
    [
      ...uris.filter((uri) => !valid.includes(uri)).map(badUriRemark),
      ...tags.filter((tag) => tag.name !== 'rua').map(badTagRemark),
      ...remarks,
    ],
  )
}
