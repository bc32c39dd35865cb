import type { Hop } from '../../contract/history/hops.ts'
import { howLong, timeOf } from './time.ts'

export const legTitles: Record<Hop['leg'], string> = {
  out: 'Test message, to the responder',
  back: 'Back to the probe',
}

/** Headers have whole seconds, so a difference of 1 s may really be a few milliseconds. */
const noticeableMs = 2000

/**
 * Undefined if no hop took noticeably long. One wrong clock causes a jump forward and then back, so a delay
 * counts only to the extent that all earlier and all later timestamps confirm it.
 */
export function slowestHop(hops: readonly Hop[]): Hop | undefined {
  const timed = hops.filter(({ at }) => at !== null)
  const times = timed.map(({ at }) => timeOf(at))
  const delays = times.map((_, index) =>
    index === 0 ? 0 : Math.min(...times.slice(index)) - Math.max(...times.slice(0, index)),
  )
  return timed[delays.indexOf(Math.max(noticeableMs, ...delays))]
}

export function delayText({ at, delay_ms }: Hop): string {
  if (delay_ms === null) return at === null ? 'no time' : 'start'
  return delay_ms < 0 ? `clock ${howLong(-delay_ms)} behind` : `+${howLong(delay_ms)}`
}

export const routeText = ({ from, protocol }: Hop): string =>
  [from && `from ${from}`, protocol && `with ${protocol}`].filter(Boolean).join(' ')
