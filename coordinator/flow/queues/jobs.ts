/** Work that runs at an interval, because it has no due rows. It fails like an item of a queue. */
import { errorMessage } from '../../../common/errors.ts'
import { repeat, type Stop } from '../../background.ts'
import { isDatabaseUnavailable } from '../../store/db/errors.ts'
import { forgetFailures, saveFailure, wholeQueue } from '../../store/queues/failures.ts'
import type { DatabaseContext } from '../context.ts'

/** `name` is for the metric and the log. With a capital, it is what the operator reads in a fault. */
export type Job = { name: string; everyMs: number; run(): Promise<unknown> }

export function startJob(context: DatabaseContext, { name, everyMs, run }: Job): Stop {
  const { system } = context.database
  // An earlier process may have left a failure.
  let mayHaveFailed = true
  return repeat(context, name, everyMs, async () => {
    try {
      await run()
    } catch (error) {
      if (isDatabaseUnavailable(error)) throw error
      mayHaveFailed = true
      await saveFailure(system, {
        queue: name,
        item: wholeQueue,
        title: name.charAt(0).toUpperCase() + name.slice(1),
        error: errorMessage(error),
        delaysAlerts: false,
        waitMsMax: everyMs,
      })
      throw error
    }
    if (mayHaveFailed) await forgetFailures(system, name, [wholeQueue])
    mayHaveFailed = false
  })
}
