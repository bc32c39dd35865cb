/** Text for the server's clock offset and for delivery and return times, always with the error margin. */
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { measured } from '../../core/text/numbers.ts'
import type { Interval, LegsReading } from '../api/resources.ts'
import { howLong } from './time.ts'

/** `94 s ahead, ± 600 ms`. Null until a reply has carried a timestamp. */
export function clockText({ offset_ms, error_ms }: LegsReading): string | null {
  if (offset_ms === null || error_ms === null) return null
  const bound = `± ${measured(error_ms)}`
  if (Math.abs(offset_ms) <= error_ms) return `accurate (${bound})`
  return `${size(Math.abs(offset_ms))} ${offset_ms > 0 ? 'ahead' : 'behind'}, ${bound}`
}

/** In seconds for up to ten minutes, to match the notice on the same page. */
function size(ms: number): string {
  if (ms < 10 * secondMs) return measured(ms)
  return ms < 10 * minuteMs ? `${Math.round(ms / secondMs)} s` : howLong(ms)
}

/** Why delivery and return times are unavailable, or else what the bars mean. */
export function legsExplanation({ state, runs }: LegsReading): string {
  if (state === 'suppressed')
    return 'Delivery and return times are unavailable: the probes’ clocks are off by more than a second.'
  if (runs === 0) return 'No timestamped replies in the last 24 hours.'
  if (state === 'unknown')
    return 'The server’s clock offset is not known yet, so only delayed messages show separate times.'
  return 'The server’s clock offset is an estimate. The pale part of a bar could be delivery or return time.'
}

/** `1.1 to 1.4 s`, or one number if both ends read the same. */
export function intervalText({ min, max }: Interval): string {
  const low = measured(min)
  const high = measured(max)
  if (low === high) return low
  const unit = / (ms|s)$/.exec(high)?.[0]
  return unit !== undefined && low.endsWith(unit) && !low.includes('min') && !high.includes('min')
    ? `${low.slice(0, -unit.length)} to ${high}`
    : `${low} to ${high}`
}
