/** Probes without the capability `blocklist_codes` take any code up to 127.0.0.127 for a listing. */
import { listingText, readCodes } from '../../../common/deliverability/blocklist-codes.ts'
import type { Blocklist, CheckResult } from '../../../common/wire/deliverability.ts'

/** Withdraws a listing that is none. Those versions name the codes only in their text. */
export function withoutFalseListing(result: CheckResult, lists: readonly Blocklist[]): CheckResult {
  const { check, subject, status, detail } = result
  const [address = '', name] = subject.split(' ')
  const list = lists.find((one) => one.name === name)
  const codes = detail.split(', which answers ')[1]?.match(/127(?:\.\d+){3}/g)
  if (check !== 'blocklist' || status !== 'bad' || list === undefined || !codes) return result
  const reading = readCodes(codes, list)
  if (reading.kind !== 'not_listed') return result
  return { check, subject, status: 'good', detail: listingText(address, list.name, reading) }
}
