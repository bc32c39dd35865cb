/**
 * Processes a probe's results for a domain or a message:
 *
 *   lock ─► tally in core ─► store, with changes ─► ask other probes, review warnings ─► commit
 */

import { isDeepStrictEqual } from 'node:util'
import { type CheckName, domainChecks, messageChecks } from '../../../common/deliverability/checks.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { CheckResult, DomainCheckResults, MessageSample } from '../../../common/wire/deliverability.ts'
import { type KnownRecord, withRecords } from '../../core/domains/records.ts'
import { confirming, withProblem } from '../../core/domains/schedule.ts'
import { recentSenders } from '../../core/domains/senders.ts'
import {
  hasProblem,
  isUnsettled,
  type Location,
  type Observer,
  withResults,
} from '../../core/domains/tally.ts'
import { requestMxReviews } from '../../store/domains/left-mx.ts'
import { expediteLookUps, markUnlinked } from '../../store/domains/registrations.ts'
import {
  changeSchedule,
  insertChanges,
  type LockedLink,
  lockDomain,
  lockLink,
  requestDomainReview,
  saveDomain,
  saveLink,
} from '../../store/domains/results.ts'
import { noteSigns } from '../../store/early-tests/signs.ts'
import { requestReview } from '../../store/warnings/reviews.ts'
import type { DatabaseContext } from '../context.ts'

/** Undefined if the probe is not among the locations, because the monitor may have been reassigned. */
function observerAmong(probeId: string, { locations, now_ms }: Omit<Observer, 'by'>): Observer | undefined {
  const own = locations.find(({ probe_id }: Location) => probe_id === probeId)
  return own && { by: { probe_id: probeId, region: own.region }, locations, now_ms }
}

const among = (checks: readonly CheckName[], results: readonly CheckResult[]) =>
  results.filter(({ check }) => checks.includes(check))

const mxOf = (records: readonly KnownRecord[]): string[] =>
  records.find(({ kind }) => kind === 'mx')?.values.toSorted() ?? []

export async function takeDomainResults(
  { database, runtime }: DatabaseContext,
  probeId: string,
  report: DomainCheckResults,
): Promise<void> {
  await database.system.begin(async (sql) => {
    const domain = await lockDomain(sql, report.domain_id)
    const observer = domain && observerAmong(probeId, domain)
    if (domain === undefined || observer === undefined) return
    const tallies = withResults(domain.tallies, among(domainChecks, report.results), observer)
    const seen = domain.customer_id === null ? [] : report.records
    const { records, changes } = withRecords(domain.records, seen, observer)
    await saveDomain(sql, { ...domain, tallies, records })
    await insertChanges(
      sql,
      domain,
      changes.map((change) => ({ ...change, id: uuidv7(runtime) })),
    )
    const { customer_id, id } = domain
    if (customer_id !== null && changes.some(({ kind }) => kind === 'mx')) {
      await noteSigns(sql, [{ kind: 'domain', id }])
      await requestMxReviews(sql, id)
    }
    if (!isDeepStrictEqual(mxOf(domain.records), mxOf(records))) await markUnlinked(sql, domain.id)
    // A hold first shows as missing records.
    if (mxOf(domain.records).length > 0 && mxOf(records).length === 0) await expediteLookUps(sql, domain.id)
    if (tallies.some(isUnsettled) || changes.length > 0)
      await changeSchedule(sql, domain.id, (schedule) => confirming(schedule, observer.now_ms))
    if (hasProblem(tallies) && !hasProblem(domain.tallies))
      await changeSchedule(sql, domain.id, (schedule) => withProblem(schedule, observer.now_ms))
    if (hasProblem(domain.tallies) || hasProblem(tallies)) await requestDomainReview(sql, domain.id)
  })
}

export async function takeSample(
  { database }: DatabaseContext,
  probeId: string,
  { results, monitor_id, domain, ...message }: MessageSample,
): Promise<void> {
  await database.system.begin(async (sql) => {
    const link = await lockLink(sql, monitor_id)
    const observer = link?.domain === domain ? observerAmong(probeId, link) : undefined
    // A message counts once, even if it is reported repeatedly.
    if (link === undefined || observer === undefined || link.sample?.test_id === message.test_id) return
    const { by, now_ms } = observer
    const tallies = withResults(link.tallies, among(messageChecks, results), observer)
    const seen = message.sender === null ? [] : [{ ...message.sender, seen_ms: now_ms }]
    const senders = recentSenders([...link.senders, ...seen])
    await saveLink(sql, { ...link, tallies, senders, sample: { ...message, ...by } })
    if (tallies.some(isUnsettled) || hasNewsForDomain(link, message))
      await changeSchedule(sql, link.domain_id, (schedule) => confirming(schedule, now_ms))
    if (hasProblem(tallies) && !hasProblem(link.tallies))
      await changeSchedule(sql, link.domain_id, (schedule) => withProblem(schedule, now_ms))
    if (hasProblem(link.tallies) || hasProblem(tallies)) await requestReview(sql, link)
  })
}

/**
 * Whether there is a new address to look up in the blocklists, or a new key to watch. Shared provider
 * addresses are ignored, because they change with every message.
 */
function hasNewsForDomain(
  { senders, sample }: LockedLink,
  { sender, selectors }: Pick<MessageSample, 'sender' | 'selectors'>,
): boolean {
  const isNewSender = sender?.shared === false && !senders.some(({ address }) => address === sender.address)
  return isNewSender || !isDeepStrictEqual(selectors, sample?.selectors ?? [])
}
