/** Starts a coordinator's queues and jobs. */

import { type Problem, stalledWorker } from '../core/operations/self-monitoring.ts'
import { SupervisedJob } from '../flow/queues/jobs.ts'
import { startRunner } from '../flow/queues/runner.ts'
import type { Stop } from '../helpers/background.ts'
import type { DueRows } from '../store/queues/due-rows.ts'
import { declareJobs, type JobContext } from './jobs.ts'
import { declareQueues, type QueueContext } from './queues.ts'

export type Workers = {
  dueRows: readonly DueRows[]
  /** A queue that alerts wait for has stalled, or a job that reports failures has stopped completing. */
  findProblem(): Problem | null
  stop: Stop
}

export async function startWorkers(context: Omit<QueueContext & JobContext, 'signal'>): Promise<Workers> {
  const stopping = new AbortController()
  const stoppable = { ...context, signal: stopping.signal }
  const queues = declareQueues(stoppable)
  const runner = await startRunner(context, queues)
  const jobs = declareJobs(stoppable, queues).map((job) => new SupervisedJob(context, job))
  const stopJobs = jobs.map((job) => job.start())
  return {
    dueRows: queues.map(({ rows }) => rows),
    findProblem() {
      const nowMs = context.runtime.monotonicMs()
      const stalled = Object.entries(runner.stalledMs())
      const progress = Object.fromEntries(stalled.map(([worker, stalledMs]) => [worker, nowMs - stalledMs]))
      return stalledWorker(progress, nowMs) ?? jobs.find(({ problem }) => problem !== null)?.problem ?? null
    },
    async stop() {
      const stopped = Promise.all([runner.stop(), ...stopJobs.map((stop) => stop())])
      stopping.abort()
      await stopped
    },
  }
}
