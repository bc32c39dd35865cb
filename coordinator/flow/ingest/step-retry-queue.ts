/** Repeats the steps after ingest that have failed, for one monitor at a time. */
import { batchesOf } from '../../core/ingest/step-retries.ts'
import {
  claimStepRetries,
  finishStepRetry,
  type StepRetry,
  stepsToRetry,
} from '../../store/ingest/step-retries.ts'
import { requestReview } from '../../store/warnings/reviews.ts'
import type { DatabaseContext } from '../context.ts'
import type { Queue } from '../queues/queue.ts'
import { withTimeLimit } from '../time-limit.ts'
import { stepsAfterIngest } from './steps.ts'

const leaseMs = 30_000
/** Longer than the timeout of a lock, whose error says more. */
const retryMsMax = 12_000
/** Even if all of them hang, the first is tried again before its failure has expired. */
const atOnce = 10

export function stepRetryQueue(context: DatabaseContext & { signal: AbortSignal }): Queue<StepRetry> {
  const done = new WeakSet<StepRetry>()
  return {
    rows: stepsToRetry,
    title: 'Processing results',
    leaseMs,
    claim: (sql, selection) => claimStepRetries(sql, selection, atOnce, leaseMs),
    keyOf: ({ monitor_id, step }) => `${monitor_id}/${step}`,
    async perform(stepRetry) {
      context.signal.throwIfAborted()
      await withTimeLimit(context.runtime, retryMsMax, retry(context, stepRetry))
      done.add(stepRetry)
    },
    // A step that fails for every monitor must not keep the database busy.
    goesOn: (batch) => batch.some((stepRetry) => done.has(stepRetry)),
  }
}

async function retry(context: DatabaseContext, stepRetry: StepRetry): Promise<void> {
  const { database, logger } = context
  const { customer_id, monitor_id, entries } = stepRetry
  const step = stepsAfterIngest.find(({ name }) => name === stepRetry.step)
  if (step === undefined) throw new Error(`There is no step called ${stepRetry.step}`)
  for (const { probe, records } of batchesOf(entries))
    for (const refusal of (await step.run(context, records, probe)) ?? [])
      logger.warn({ probe: probe.id, ...refusal }, 'a record was rejected')
  if (step.feedsWarnings) await requestReview(database.system, { customer_id, monitor_id })
  await finishStepRetry(database.system, stepRetry)
}
