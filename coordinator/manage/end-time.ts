import { formatDuration, secondMs } from '../../common/durations.ts'
import type { EndTime } from '../contract/end-time.ts'
import { fieldError } from './errors.ts'

/** The end that a request asks for. The schema has already limited `duration_s`. */
export function endMsOf({ duration_s, ends_at }: EndTime, nowMs: number, msMax: number): number {
  if (ends_at === undefined) {
    if (duration_s === undefined) throw fieldError('duration_s', 'is missing: send it, like 30m, or ends_at')
    return nowMs + duration_s * secondMs
  }
  if (duration_s !== undefined) throw fieldError('ends_at', 'cannot be combined with duration_s')
  const endMs = Date.parse(ends_at)
  // A leap second parses as NaN.
  if (!(endMs > nowMs)) throw fieldError('ends_at', 'must be a time in the future')
  if (endMs > nowMs + msMax) throw fieldError('ends_at', `must be at most ${formatDuration(msMax)} from now`)
  return endMs
}
