/** Learns from a monitor's past reply times when a reply is overdue. */
import { overdueSMin, timesFor } from '../../../common/follow-up.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'

export type Reply = Pick<ResultDetail, 'mailbox_wait_ms' | 'login_delay_s'> & {
  rtt_ms: number
  /** It was slow, and its test started during an incident. Only the newest replies have this. */
  is_of_backlog?: boolean
}

/** The newest passes of scheduled tests, and the newest of any kind. */
export type ReplyHistory = { scheduled: readonly Reply[]; newest: readonly Reply[] }
export const repliesRead = { scheduled: 30, newest: 2 }

/** A mailbox agent may poll only every five minutes, even if its replies happen to have been quick. */
const agentSMin = 60

const secondsOf = ({ rtt_ms, mailbox_wait_ms, login_delay_s = 0 }: Reply): number =>
  Math.max(rtt_ms / 1000, login_delay_s, mailbox_wait_ms === undefined ? 0 : agentSMin)

/** The value moves in steps that double, because each change causes new assignments. */
export function overdueSOf({ scheduled, newest }: ReplyHistory): number {
  const slowestFirst = scheduled.map(secondsOf).toSorted((a, b) => b - a)
  const usualS = Math.max(
    slowestFirst[Math.ceil(slowestFirst.length / 10)] ?? 0,
    // If a server has just become slow, its scheduled tests time out early, so only other tests show it.
    newest.length === 0 ? 0 : Math.min(...newest.map(secondsOf)),
  )
  // One deferred message is chance. With two in so few, a message and its follow-up would soon both be
  // deferred. Nor is it chance after an outage, when the next message may wait in the same backlog.
  const backlog = newest.filter(({ is_of_backlog }) => is_of_backlog)
  const deferredS = Math.max(slowestFirst[1] ?? 0, ...backlog.map(secondsOf))
  let overdueS = overdueSMin
  while (overdueS < 2 * usualS || timesFor(overdueS).timeoutS <= deferredS) overdueS *= 2
  return overdueS
}
