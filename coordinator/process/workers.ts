/** Starts a coordinator's queues and jobs. */
import type { Stop } from '../background.ts'
import { startJob } from '../flow/queues/jobs.ts'
import { startRunner } from '../flow/queues/runner.ts'
import type { DueRows } from '../store/queues/due-rows.ts'
import { declareJobs, type JobContext } from './jobs.ts'
import { declareQueues, type QueueContext } from './queues.ts'

export type Workers = {
  dueRows: readonly DueRows[]
  /** When each worker that an alert depends on last made progress, by the monotonic clock. */
  progress(): Record<string, number>
  stop: Stop
}

export async function startWorkers(context: Omit<QueueContext, 'signal'> & JobContext): Promise<Workers> {
  const stopping = new AbortController()
  const queues = declareQueues({ ...context, signal: stopping.signal })
  const runner = await startRunner(context, queues)
  const stopJobs = declareJobs(context, queues).map((job) => startJob(context, job))
  return {
    dueRows: queues.map(({ rows }) => rows),
    progress() {
      const nowMs = context.runtime.monotonicMs()
      const stalled = Object.entries(runner.stalledMs())
      return Object.fromEntries(stalled.map(([worker, stalledMs]) => [worker, nowMs - stalledMs]))
    },
    async stop() {
      const stopped = Promise.all([runner.stop(), ...stopJobs.map((stop) => stop())])
      stopping.abort()
      await stopped
    },
  }
}
