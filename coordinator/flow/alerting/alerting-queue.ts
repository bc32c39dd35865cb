/** The alerting engine's queue. Large runs go to a worker process, so that other owners do not wait. */
import { isMailscoutError } from '../../../common/errors.ts'
import {
  alertReviews,
  claimDueOwner,
  keyOfReview,
  nextReviewDue,
  type Review,
  takeDueReviews,
} from '../../store/alerting/reviews.ts'
import { planOnce, preferIndexes } from '../../store/db/batch.ts'
import type { DatabaseContext } from '../context.ts'
import type { HeavyWork } from '../heavy-work.ts'
import { HandOff, type Queue } from '../queues/queue.ts'
import { engineTask, type LargeRun, runEngine, runEngineInWorker } from './engine.ts'
import { RunTooLarge } from './read-inputs.ts'

/** A run of this size takes some tens of milliseconds. */
const sizeMax = 2000
/** Detecting a large run delays the other owners, so the result is cached for this long. */
const rememberMs = 30_000
/** If a worker dies, this process does a part of its run, so that alerts never depend on a worker. */
const fallbackSizeMax = 10_000

type Claimed = Review & { now_ms: number; waited_ms: number; isIsolated: boolean }

const ownersOf = (reviews: readonly Review[]): string[] => [...new Set(reviews.map((one) => one.owner_id))]

/** Each batch is the due requests of one customer, or of the on-call team. */
export function alertingQueue(context: DatabaseContext & { heavyWork: HeavyWork }): Queue<Claimed> {
  const { database, runtime, precedence } = context
  const foundLargeMs = new Map<string, number>()
  const isLikelyLarge = (owner: string): boolean => {
    for (const [one, atMs] of foundLargeMs)
      if (runtime.monotonicMs() > atMs + rememberMs) foundLargeMs.delete(one)
    return foundLargeMs.has(owner)
  }
  return {
    rows: alertReviews,
    title: 'Alerting',
    share: 5,
    // Otherwise a second lane would mostly take time from the confirmations that are still to come.
    lanes: () => (precedence?.areAlertsLate ? 2 : 1),
    urgent: {
      channel: 'alerts',
      worker: 'escalation',
      nextDue: (inHand) => nextReviewDue(database.system, ownersOf(inHand)),
    },
    async claim(sql, selection, inHand) {
      const [, , due] = await Promise.all([
        preferIndexes(sql),
        planOnce(sql),
        claimDueOwner(sql, selection, ownersOf(inHand)),
      ])
      if (due === undefined) return []
      const reviews = await takeDueReviews(sql, selection, due.owner_id)
      const isIsolated = selection.only !== null
      const { now_ms, due_at } = due
      return reviews.map((review) => ({ ...review, now_ms, waited_ms: now_ms - due_at, isIsolated }))
    },
    keyOf: keyOfReview,
    async handle(tx, reviews) {
      const [first] = reviews
      if (first === undefined) return
      const { owner_id } = first
      const due = { ...first, reviews }
      try {
        if (!isLikelyLarge(owner_id)) {
          if (await runEngine(tx, due, { sizeMax })) precedence?.noteFirstAlert(first.waited_ms)
          return
        }
      } catch (error) {
        if (!(error instanceof RunTooLarge)) throw error
        foundLargeMs.set(owner_id, runtime.monotonicMs())
      }
      throw new HandOff((only, isIsolated) => reviewInWorker(context, { owner_id, only, isIsolated }))
    },
  }
}

async function reviewInWorker(
  context: DatabaseContext & { heavyWork: HeavyWork },
  run: LargeRun,
): Promise<void> {
  try {
    await context.heavyWork.run({ owner: run.owner_id, name: 'alerting' }, engineTask, () => run)
  } catch (error) {
    if (!isMailscoutError(error, 'RESOURCE_LIMIT')) throw error
    await runEngineInWorker(context, { ...run, size: fallbackSizeMax })
  }
}
