/** What the other features do with a committed batch. Each step may get a record late, or more than once. */

import type { BatchSender, Rejection } from '../../core/ingest/admission.ts'
import { type BatchRecords, type RecordKind, spamFolderStep } from '../../core/ingest/step-retries.ts'
import { suggestsWarning } from '../../core/warnings/kinds.ts'
import { announce, announceAll, announceResults } from '../../store/db/announce.ts'
import { wakeForTrials } from '../../store/fleet/track-records.ts'
import { deleteMissingMessages } from '../../store/loss/messages.ts'
import { requestLossReviews } from '../../store/loss/states.ts'
import { deferralOutcomes, saveAttempts } from '../../store/monitors/failed-attempts.ts'
import { requestEvaluations } from '../../store/monitors/monitor-changes.ts'
import { requestReviews } from '../../store/warnings/reviews.ts'
import type { DatabaseContext } from '../context.ts'
import { noteRelayCaps } from '../fleet/relay-caps.ts'
import { noteRefusals } from '../monitors/forwards/refusals.ts'
import { noteJunkReturns } from '../monitors/junk-returns.ts'
import { ingestRouteTests } from '../monitors/route-tests.ts'

export type StepAfterIngest = {
  /** The operator reads it in a fault. It is stored with waiting work, so a change needs a migration. */
  name: string
  /** The records that it looks at. Only these are kept for a retry. */
  takes: readonly RecordKind[]
  /** The review of warnings reads what it stores, so it comes before that step, and a retry asks for one. */
  feedsWarnings?: true
  /** Returns the records that it rejects. */
  run(
    context: DatabaseContext,
    records: BatchRecords,
    probe: BatchSender,
  ): Promise<Rejection[]> | Promise<void>
}

const ofPresentTarget = (results: BatchRecords['results']) =>
  results.filter(({ target_domain, isTrial }) => target_domain !== null && !isTrial)

export const stepsAfterIngest: readonly StepAfterIngest[] = [
  {
    name: 'failed attempts',
    takes: ['attempts'],
    async run({ database: { system } }, { attempts }, probe) {
      await saveAttempts(system, probe.id, attempts)
      const deferred = attempts.flatMap(({ customer_id, monitor_id: id, failure }) =>
        deferralOutcomes.includes(failure?.outcome ?? '') ? { customer_id, id } : [],
      )
      if (deferred.length === 0) return
      await requestEvaluations(system, deferred)
      await announce(system, 'judge')
    },
  },
  {
    name: 'dashboard updates',
    takes: ['results', 'overdues', 'attempts'],
    async run({ database: { system } }, { results, overdues, attempts }) {
      await announceResults(system, results)
      await announceAll(
        system,
        'live',
        [...overdues, ...attempts].map(({ customer_id, monitor_id: id }) => ({
          kind: 'monitor',
          customer_id,
          id,
        })),
      )
    },
  },
  {
    name: 'placement tests',
    takes: ['results'],
    async run({ database: { system } }, { results }) {
      const tried = results.flatMap(({ isTrial, monitor_id }) => (isTrial ? monitor_id : []))
      if ((await wakeForTrials(system, tried)) > 0) await announce(system, 'assign')
    },
  },
  {
    name: spamFolderStep,
    takes: ['results'],
    feedsWarnings: true,
    run: (context, { results }, probe) => noteJunkReturns(context, probe, ofPresentTarget(results)),
  },
  {
    name: 'refused forwards',
    takes: ['results'],
    feedsWarnings: true,
    run: ({ database: { system } }, { results }) => noteRefusals(system, ofPresentTarget(results)),
  },
  {
    name: 'relay caps',
    takes: ['results'],
    run: (context, { results }, probe) => noteRelayCaps(context, probe.id, results),
  },
  {
    name: 'lost mail',
    takes: ['results', 'lates'],
    async run({ database: { system } }, { results, lates }) {
      await requestLossReviews(system, [
        ...ofPresentTarget(results).filter(({ outcome }) => outcome === 'timeout'),
        ...lates,
      ])
      // After the request, which waits for any review that has not seen these replies.
      await deleteMissingMessages(system, lates)
    },
  },
  {
    name: 'warnings',
    takes: ['results'],
    async run({ database: { system } }, { results }) {
      const present = ofPresentTarget(results)
      const suspected = present.filter((result) =>
        suggestsWarning(result, result.finished_at + (result.clock_offset_ms ?? 0)),
      )
      await requestReviews(system, { ifOpen: present.map(({ monitor_id }) => monitor_id), suspected })
    },
  },
  {
    name: 'per-MX checks',
    takes: ['routes'],
    run: (context, { routes }, probe) => ingestRouteTests(context, probe, routes),
  },
]
