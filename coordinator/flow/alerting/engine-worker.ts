/** Runs the alerting engine. Large runs go to a worker process, so that other owners do not wait for them. */
import { isMailscoutError } from '../../../common/errors.ts'
import { reportFailure } from '../../background.ts'
import { nextReviewDue } from '../../store/alerting/reviews.ts'
import { shares, Turns } from '../../store/db/turns.ts'
import type { DatabaseContext } from '../context.ts'
import type { HeavyWork } from '../heavy-work.ts'
import { startWorker, type Worker } from '../worker.ts'
import { type LargeReviews, postponeAfter, reviewAlertsNext, reviewOwner, reviewTask } from './engine.ts'

/** Detecting a large run delays the other owners, so the result is cached for this long. */
const rememberMs = 30_000
/** If a worker dies, this process does a part of its run, so that alerts never depend on a worker. */
const fallbackSizeMax = 10_000

export function startEngine(context: DatabaseContext & { heavyWork: HeavyWork }): Worker {
  const { database, runtime, logger, heavyWork } = context
  const name = 'escalate'
  const turns = new Turns(shares.looks, runtime)
  const running = new Map<string, Promise<void>>()
  const foundLargeMs = new Map<string, number>()
  const review = async (owner: string): Promise<void> => {
    try {
      await heavyWork.run({ owner, name: 'alerting' }, reviewTask, () => owner)
    } catch (error) {
      if (!isMailscoutError(error, 'RESOURCE_LIMIT')) throw error
      await reviewOwner(context, owner, fallbackSizeMax)
    }
  }
  const run = async (owner: string): Promise<void> => {
    try {
      await review(owner).catch((error: unknown) => postponeAfter(error, context, owner))
      queueMicrotask(worker.wake)
    } catch (error) {
      reportFailure(logger, name, error, { owner })
    } finally {
      running.delete(owner)
    }
  }
  const large: LargeReviews = {
    owners: () => [...running.keys()],
    isLikely(owner) {
      for (const [one, atMs] of foundLargeMs)
        if (runtime.monotonicMs() > atMs + rememberMs) foundLargeMs.delete(one)
      return foundLargeMs.has(owner)
    },
    start(owner) {
      running.set(owner, run(owner))
      if (!foundLargeMs.has(owner)) foundLargeMs.set(owner, runtime.monotonicMs())
    },
  }
  const worker = startWorker({
    name,
    concurrency: 1,
    runtime,
    logger,
    runOne: () => reviewAlertsNext(context, turns, large),
    nextDue: () => nextReviewDue(database.system, large.owners()),
  })
  return {
    ...worker,
    async stop() {
      await worker.stop()
      await Promise.all(running.values())
    },
  }
}
