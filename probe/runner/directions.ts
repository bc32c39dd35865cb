/**
 * Evaluates a mailbox test in both directions. The two messages travel concurrently, so each has the whole
 * timeout. The incoming one is `found` in the mailbox, and the outgoing one reaches the probe as an `echo`.
 * Pure.
 */
import { isFailure, isPossibleFailure } from '../../common/outcomes.ts'
import type { Ending, ReceivedReply, RoundTrip } from './round-trip-state.ts'

/** The later of the two arrivals; null while one is missing. */
export function bothArrived({ found, echo }: RoundTrip): ReceivedReply | null {
  if (found === undefined || echo === null) return null
  const { hops } = echo.detail
  const back = hops === undefined ? found.back : { ...found.back, detail: { ...found.back.detail, hops } }
  return echo.at.monotonicMs > back.at.monotonicMs ? { ...back, at: echo.at } : back
}

/** Adds the direction that is at fault to the ending. */
export function withDirection(state: RoundTrip, ending: Ending): Ending {
  const { course, found, echo, back } = state
  const { outcome, detail } = ending
  if (!(course.bothWays || course.outgoing) || detail.direction !== undefined) return ending
  const blaming = (direction: 'incoming' | 'outgoing' | 'both') => ({
    ...ending,
    detail: { ...detail, direction },
  })
  if (course.outgoing) return isFailure(outcome) ? blaming('outgoing') : ending
  if (outcome === 'slow') return blaming(back?.at === echo?.at ? 'outgoing' : 'incoming')
  // A `port` means that the mailbox could not be read, which says nothing about either direction.
  if (!isPossibleFailure(outcome) || detail.port !== undefined) return ending
  if (outcome !== 'timeout') return blaming('incoming')
  if (found === undefined) return blaming(echo === null ? 'both' : 'incoming')
  const reason = 'The submission server accepted the message, but it did not reach the probe in time.'
  return { ...ending, detail: { ...found.outgoing, reason, direction: 'outgoing' } }
}
