/** The hops of a message in words. */
import type { Hop } from '../../contract/hops.ts'
import { howLong } from './time.ts'

export const legTitles: Record<Hop['leg'], string> = {
  out: 'Test message, to the responder',
  back: 'Back to the probe',
}

/** Headers count whole seconds, so a difference of one may be a few milliseconds. */
const noticeableMs = 2000

/** Undefined if no hop took noticeably long. */
export function slowestHop(hops: readonly Hop[]): Hop | undefined {
  const longestMs = Math.max(noticeableMs, ...hops.map(({ delay_ms }) => delay_ms ?? 0))
  return hops.find(({ delay_ms }) => delay_ms === longestMs)
}

export function delayWords({ at, delay_ms }: Hop): string {
  if (delay_ms === null) return at === null ? 'no time' : 'start'
  return delay_ms < 0 ? `clocks differ by ${howLong(-delay_ms)} or more` : `+${howLong(delay_ms)}`
}

export const routeWords = ({ from, protocol }: Hop): string =>
  [from && `from ${from}`, protocol && `with ${protocol}`].filter(Boolean).join(' ')
