/**
 * Finishes what storing a report leaves: it names the senders, and then finds the trends that warnings are
 * based on. DNS is asked from the coordinator itself, so that no worker process waits for it.
 */

import { isMailscoutError } from '../../../../common/errors.ts'
import type { HeavyWork, TaskContext } from '../../../flow/heavy-work.ts'
import type { Queue } from '../../../flow/queues/queue.ts'
import { preferIndexes } from '../../../store/db/batch.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import { lockRow } from '../../../store/db/lock-row.ts'
import { addDays, dateOf } from '../core/report.ts'
import { passRateOf } from '../core/summary.ts'
import { findTrends, trendDays } from '../core/trends.ts'
import { readDays, readDueDays, readLatestDays } from '../store/days.ts'
import type { DomainKey } from '../store/domains.ts'
import { saveNames } from '../store/names.ts'
import {
  claimReportDomains,
  continueReview,
  reportDomainsToReview,
  reviewLeaseMs,
  savePassRate,
  saveTrends,
  scheduleReview,
} from '../store/reviews.ts'
import { sumUpDays } from './days.ts'
import { lookUpNames } from './names.ts'

/** One turn. A domain with years of reports takes many, and others get theirs in between. */
const daysPerTurn = 30
const ratedDays = 30
const namesPerTurn = 500
const namesMsMax = 10_000

type Context = Pick<TaskContext, 'database' | 'runtime' | 'setup'> & {
  heavyWork: HeavyWork
  signal: AbortSignal
}

export const reportReviewQueue = (context: Context): Queue<DomainKey> => ({
  rows: reportDomainsToReview,
  title: 'Review of DMARC and TLS reports',
  share: 3,
  claim: claimReportDomains,
  keyOf: ({ id }) => id,
  leaseMs: reviewLeaseMs,
  perform: (domain) => takeTurn(context, domain),
})

async function takeTurn(context: Context, domain: DomainKey): Promise<void> {
  const { database, runtime, setup, heavyWork, signal } = context
  const turn = { owner: 'aggregate reports', name: 'report review' }
  const unnamed = await heavyWork
    .run(turn, { module: import.meta.url, run: reviewDomain }, () => domain)
    .catch(async (error: unknown) => {
      // The workers are busy, or the coordinator is stopping.
      if (isMailscoutError(error, 'NOT_READY')) await continueReview(database.system, domain.id)
      throw error
    })
  if (unnamed.length === 0) return
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(namesMsMax)])
  const names = await lookUpNames(unnamed, { runtime, servers: setup.dnsServers ?? [], signal: deadline })
  if (!signal.aborted) await saveNames(database.system, names)
  await continueReview(database.system, domain.id)
}

/** Returns the addresses whose names it needs to go on. */
export const reviewDomain = ({ database }: TaskContext, { id, name }: DomainKey): Promise<string[]> =>
  database.system.begin(async (sql) => {
    await preferIndexes(sql)
    await lockRow(sql, 'report_domains', id)
    const nowMs = await databaseNowMs(sql)
    const unnamed = await sumUpDays(sql, await readDueDays(sql, id, daysPerTurn), nowMs)
    if (unnamed.length > 0) return unnamed.slice(0, namesPerTurn)
    const days = { first_day: addDays(dateOf(nowMs), -trendDays), last_day: addDays(dateOf(nowMs), 1) }
    const [due] = await readDueDays(sql, id, 1)
    if (due === undefined || due.day < days.first_day)
      await saveTrends(sql, id, findTrends(name, await readDays(sql, id, days, 'trusted')))
    if (due === undefined)
      await savePassRate(sql, id, passRateOf(name, await readLatestDays(sql, id, ratedDays)))
    await scheduleReview(sql, id)
    return []
  })
