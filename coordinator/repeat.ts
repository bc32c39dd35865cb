import type { Runtime } from '../common/runtime.ts'

/** Ends what was started, and resolves once it is over. */
export type Stop = () => Promise<void>

/** Runs `work` again and again, `pauseMs` apart. The first run comes within a minute. */
export function repeat(runtime: Runtime, pauseMs: number, work: () => Promise<void>): Stop {
  let stopped = false
  let cancel = () => {}
  let running = Promise.resolve()
  const next = (waitMs = pauseMs) => {
    if (stopped) return
    cancel = runtime.setTimer(waitMs, () => {
      running = work().finally(next)
    })
  }
  next(Math.min(pauseMs, 60_000))
  return async () => {
    stopped = true
    cancel()
    await running
  }
}
