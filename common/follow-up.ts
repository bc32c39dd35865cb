/** The timing of follow-up tests. Probes follow it, and the coordinator derives the time to alert from it. */
import { usualGreylistingS } from './greylisting.ts'

/** Applies to monitors whose replies normally take at most half this long. */
export const overdueSMin = 30

/** Counted from the start of the first message, except for `waitS`. */
export type FollowUpTimes = {
  /** When the other locations are asked to confirm. */
  overdueS: number
  /** When the same location sends again: so late that a one-minute restart cannot affect both messages. */
  sendS: number
  /** How long the follow-up must have gone unanswered. */
  waitS: number
  /** When the first message times out, if the follow-up is unanswered too. */
  timeoutS: number
}

export const timesFor = (overdueS: number): FollowUpTimes => ({
  overdueS,
  sendS: overdueS + 60,
  waitS: overdueS + 30,
  timeoutS: 2 * overdueS + 120,
})

/** `overdue_s`: learned from the monitor's history; absent or null if its follow-up tests are off. */
export type Timed = { overdue_s?: number | null; slow_s: number; timeout_s: number }

/** Null if follow-up tests are off, or the monitor is too slow for them to fit into its timeout. */
export function followUpTimes({ overdue_s, slow_s, timeout_s }: Timed): FollowUpTimes | null {
  if (overdue_s === undefined || overdue_s === null) return null
  // A reply that is merely slow by the monitor's own threshold must still have a minute to spare.
  const times = timesFor(Math.max(overdue_s, Math.ceil((slow_s - 60) / 2)))
  return times.timeoutS <= timeout_s ? times : null
}

/**
 * How long after a relayed message a new one passes greylisting, without waiting for the relay's retry. The
 * first message is taken to have reached the server by the time that it was overdue.
 */
export const relayWaitS = (times: FollowUpTimes | null): number =>
  usualGreylistingS + (times?.overdueS ?? overdueSMin)
