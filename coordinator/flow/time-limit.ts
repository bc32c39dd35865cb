import { formatDuration } from '../../common/durations.ts'
import type { Runtime } from '../../common/runtime.ts'

export class TimeLimitError extends Error {
  constructor(limitMs: number) {
    super(`no answer within ${formatDuration(limitMs)}`)
  }
}

/** Only the waiting ends. The work goes on until the timeout of its statement or file call. */
export function withTimeLimit<T>(runtime: Runtime, limitMs: number, work: T | PromiseLike<T>): Promise<T> {
  const late = Promise.withResolvers<never>()
  const cancel = runtime.setTimer(limitMs, () => late.reject(new TimeLimitError(limitMs)))
  return Promise.race([work, late.promise]).finally(cancel)
}
