/** Learns from a monitor's past reply times when a reply is overdue. */
import { overdueSMin, timesFor } from '../../../common/follow-up.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'

export type Reply = Pick<ResultDetail, 'mailbox_wait_ms' | 'login_delay_s'> & {
  started_ms: number
  /** Without the time in which the server refused the message. */
  rtt_ms: number
}

/** The newest passes of scheduled tests outside incidents, and the newest of any kind. Newest first. */
export type ReplyHistory = { scheduled: readonly Reply[]; newest: readonly Reply[] }
export const repliesRead = { scheduled: 30, newest: 8 }

/** A mailbox agent may poll only every five minutes, even if its replies happen to have been quick. */
const agentSMin = 60

const secondsOf = ({ rtt_ms, mailbox_wait_ms, login_delay_s = 0 }: Reply): number =>
  Math.max(rtt_ms / 1000, login_delay_s, mailbox_wait_ms === undefined ? 0 : agentSMin)

/** Tests that start closer together than this return together from any server. */
const apartMsMin = 30_000

/**
 * A slow server returns messages as far apart as they were sent. Those that have waited for the end of an
 * outage return together.
 */
const isOfBacklog = (reply: Reply, all: readonly Reply[]): boolean =>
  secondsOf(reply) >= overdueSMin &&
  all.some((other) => {
    const sentApartMs = Math.abs(reply.started_ms - other.started_ms)
    const backApartMs = Math.abs(reply.started_ms + reply.rtt_ms - other.started_ms - other.rtt_ms)
    return sentApartMs >= apartMsMin && backApartMs < sentApartMs / 2
  })

/** The value moves in steps that double, because each change causes new assignments. */
export function overdueSOf({ scheduled, newest }: ReplyHistory): number {
  const slowestFirst = scheduled.map(secondsOf).toSorted((a, b) => b - a)
  // If a server has just become slow, its scheduled tests time out early, so only other tests show it.
  const lately = newest.filter((reply) => !isOfBacklog(reply, newest)).slice(0, 2)
  const usualS = Math.max(
    slowestFirst[Math.ceil(slowestFirst.length / 10)] ?? 0,
    lately.length === 0 ? 0 : Math.min(...lately.map(secondsOf)),
  )
  // One deferred message is chance. With two in so few, a message and its follow-up would soon both be late.
  const deferredS = slowestFirst[1] ?? 0
  let overdueS = overdueSMin
  while (overdueS < 2 * usualS || timesFor(overdueS).timeoutS <= deferredS) overdueS *= 2
  return overdueS
}
