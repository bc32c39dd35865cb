/** Decides which arriving reports are stored for a domain. Anybody can send one, and send it again. */
import { dayMs } from '../../../../common/durations.ts'
import { registrantOf } from '../../../core/domains/organization.ts'
import { amount } from '../../../core/text/numbers.ts'
import { aggregateLimits } from './limits.ts'
import { type AggregateReport, dayOf, type Refusal, type Signed } from './report.ts'

export type Copy = Pick<
  AggregateReport,
  'kind' | 'reporter' | 'report_id' | 'begin_ms' | 'end_ms' | 'records'
> &
  Signed

export type Admission = { status: 'stored' | 'duplicate' } | { status: 'refused'; refusal: Refusal }

/** Of two copies of a report, the one with the higher rank counts. */
export const rankOf = ({ signer, reporter }: Pick<Copy, 'signer' | 'reporter'>): number =>
  signer === null ? 0 : signer === reporter ? 2 : 1

const keyOf = ({ kind, reporter, report_id, begin_ms, end_ms }: Copy): string =>
  JSON.stringify([kind, reporter, report_id, begin_ms, end_ms])

/** Each signing organization has its own quota, so that nobody can use up another's. */
const quotaOf = (copy: Copy): string =>
  `${dayOf(copy)} ${copy.signer === null ? '' : registrantOf(copy.signer.split('@').at(-1) ?? '')}`

const { reportsPerDay, recordsPerDay } = aggregateLimits
const overLimit: Refusal = {
  code: 'over_limit',
  reason:
    `exceeds the limit for one reporting organization, domain and day: ${amount(reportsPerDay)} reports or ` +
    `${amount(recordsPerDay)} records`,
}

/** A period that has not begun would stay the domain's latest for good. */
export const refusalOfDate = (report: AggregateReport, nowMs: number): Refusal | null =>
  Date.parse(dayOf(report)) > nowMs + dayMs ? { code: 'future', reason: 'is about days in the future' } : null

/** `stored`: the domain's reports for the days of `arriving`. `kept` is what remains of both. */
export function admit<Stored extends Copy, Arriving extends Copy>(
  stored: readonly Stored[],
  arriving: readonly Arriving[],
): { admissions: Map<Arriving, Admission>; kept: Set<Stored | Arriving> } {
  const copies = new Map<string, Stored | Arriving>()
  const used = new Map<string, { reports: number; records: number }>()
  const usedWith = (copy: Copy) => {
    const { reports = 0, records = 0 } = used.get(quotaOf(copy)) ?? {}
    return { reports: reports + 1, records: records + copy.records }
  }
  const keep = (copy: Stored | Arriving) => {
    copies.set(keyOf(copy), copy)
    used.set(quotaOf(copy), usedWith(copy))
  }
  const decide = (copy: Arriving): Admission => {
    const known = copies.get(keyOf(copy))
    if (known !== undefined && rankOf(known) >= rankOf(copy)) return { status: 'duplicate' }
    const { reports, records } = usedWith(copy)
    if (reports > reportsPerDay || records > recordsPerDay) return { status: 'refused', refusal: overLimit }
    keep(copy)
    return { status: known === undefined ? 'stored' : 'duplicate' }
  }
  for (const copy of stored) keep(copy)
  const admissions = new Map(arriving.map((copy) => [copy, decide(copy)]))
  return { admissions, kept: new Set(copies.values()) }
}
