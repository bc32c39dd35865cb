/** Runs the engine. A large look goes to a worker process, and the other owners do not wait for it. */
import { reportFailure } from '../../background.ts'
import { nextReviewDue } from '../../store/alerts/reviews.ts'
import { shares, Turns } from '../../store/db/turns.ts'
import type { DatabaseContext } from '../context.ts'
import type { HeavyWork } from '../heavy-work.ts'
import { startWorker, type Worker } from '../worker.ts'
import { type LargeLooks, lookTask, postponeAfter, reviewAlertsNext } from './engine.ts'

export function startEngine(context: DatabaseContext & { heavyWork: HeavyWork }): Worker {
  const { database, runtime, logger, heavyWork } = context
  const name = 'escalate'
  const turns = new Turns(shares.looks, runtime)
  const running = new Map<string, Promise<void>>()
  const run = async (owner: string): Promise<void> => {
    try {
      await heavyWork
        .run({ owner, name: 'alerting' }, lookTask, () => owner)
        .catch((error: unknown) => postponeAfter(error, context, owner))
      queueMicrotask(worker.wake)
    } catch (error) {
      reportFailure(logger, name, error, { owner })
    } finally {
      running.delete(owner)
    }
  }
  const large: LargeLooks = {
    owners: () => [...running.keys()],
    start: (owner) => void running.set(owner, run(owner)),
  }
  const worker = startWorker({
    ...{ name, concurrency: 1, runtime, logger },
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
