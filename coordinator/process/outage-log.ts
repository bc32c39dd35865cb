/** When the database is down, everything fails at once. This reduces those errors to one line a minute. */
import { minuteMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import type { LogFilter } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import { isDatabaseUnavailable } from '../store/db/errors.ts'

export function outageInOneLine(runtime: Pick<Runtime, 'monotonicMs'>): LogFilter {
  let loggedMs = Number.NEGATIVE_INFINITY
  return function (line, write) {
    const { err } = line[0] as { err?: unknown }
    if (!isDatabaseUnavailable(err)) return write.apply(this, line)
    if (runtime.monotonicMs() - loggedMs < minuteMs) return
    loggedMs = runtime.monotonicMs()
    this.error({ reason: errorMessage(err) }, 'the database is unavailable; all work is paused')
  }
}
