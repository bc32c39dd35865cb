/**
 * Supervises background jobs. A failure is logged and counted, and the job runs again. It never ends the
 * process. Work that is kept in the database goes through flow/queues, which builds on this.
 */
import { Counter } from '@prometheus-io/client'
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'

/** Stops something that was started, and resolves once it has stopped. */
export type Stop = () => Promise<void>

export const backgroundFailures = new Counter({
  name: 'mailscout_background_failures_total',
  help: 'Failed runs of background jobs; each is in the log, and is tried again',
  labelNames: ['task'],
  registers: [],
})

export function reportFailure(logger: Logger, name: string, error: unknown, facts: object = {}): void {
  backgroundFailures.inc({ task: name })
  logger.error({ worker: name, err: error, ...facts }, `${name}: ${errorMessage(error)}; trying again`)
}

/** Timers stand still while a machine is suspended, so a long pause also looks at the wall clock. */
const wallCheckMs = 10_000

/** Runs `work` repeatedly, with `pauseMs` between runs. The first run starts within a minute. */
export function repeat(
  { runtime, logger }: { runtime: Runtime; logger: Logger },
  name: string,
  pauseMs: number,
  work: () => Promise<unknown>,
): Stop {
  let stopped = false
  let cancel = () => {}
  let running = Promise.resolve()
  const wallLeadMs = () => runtime.wallMs() - runtime.monotonicMs()
  let leadAtRunMs = wallLeadMs()
  const run = async () => {
    leadAtRunMs = wallLeadMs()
    try {
      await work()
    } catch (error) {
      if (!stopped) reportFailure(logger, name, error)
    }
    if (!stopped) schedule(pauseMs)
  }
  const schedule = (waitMs: number) => {
    const leftMs = waitMs - wallCheckMs
    cancel = runtime.setTimer(Math.min(waitMs, wallCheckMs), () => {
      const suspendedMs = wallLeadMs() - leadAtRunMs
      if (leftMs > Math.max(0, suspendedMs)) schedule(leftMs)
      else running = run()
    })
  }
  schedule(Math.min(pauseMs, 60_000))
  return async () => {
    stopped = true
    cancel()
    await running
  }
}
