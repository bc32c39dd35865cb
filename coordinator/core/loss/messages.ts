/** Decides which of the messages that a server accepted are lost. */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import type { MonitorRules } from '../evaluation/evidence.ts'
import type { TestWithVerdict } from '../evaluation/verdict.ts'
import { possibleSpansOf } from '../history/availability.ts'
import type { CorrectedPast } from '../history/corrections.ts'
import { classify } from '../incidents/failure-table.ts'
import type { Server } from '../monitors/servers.ts'
import type { Span } from '../time/spans.ts'

/**
 * `unverified`: it timed out, and it is not known yet whether its probe was healthy. `awaited`: the probe
 * was, but the message may still come. `excluded`: it says nothing about loss.
 */
export type MessageStatus = 'arrived' | 'unverified' | 'awaited' | 'lost' | 'excluded'

export type SentMessage = Server & {
  test_id: string
  probe_id: string
  region: string
  sent_ms: number
  status: MessageStatus
  /** Null unless it has arrived, in time or late. */
  rtt_ms: number | null
  /** The host that accepted it. Null behind a relay. */
  mx: string | null
}

/** A timeout counts under the same conditions as a failing vote. One that is too old has no verdict. */
export function statusOfTimeout(
  verdict: TestWithVerdict['verdict'] | undefined,
  detail: ResultDetail,
  { seesLateMail }: { seesLateMail: boolean },
): MessageStatus {
  const cause = classify({ outcome: 'timeout', detail, late: null })?.cause
  if (cause !== 'nothing' && cause !== 'relayed') return 'excluded'
  // The probe stopped looking early, so the message may well have arrived within the timeout.
  if (detail.short_timeout_s !== undefined && !seesLateMail) return 'excluded'
  if (verdict === 'waiting') return 'unverified'
  return verdict === 'fail' ? 'awaited' : 'excluded'
}

/** The times in which missing mail is expected, or is reported as an incident, even a corrected one. */
export const excludedSpans = (past: CorrectedPast): Span[] => [
  { start_ms: 0, end_ms: past.watched_since_ms ?? Number.POSITIVE_INFINITY },
  ...past.pending_again,
  ...past.paused,
  ...past.maintenance,
  ...past.recorded.incidents.flatMap(possibleSpansOf),
]

export const isDuring = (spans: readonly Span[], atMs: number): boolean =>
  spans.some(({ start_ms, end_ms }) => start_ms <= atMs && atMs <= end_ms)

/** `loss_wait_ms`: how long a mail server may keep a message before it tries again. */
export type LossRules = MonitorRules & { loss_wait_ms?: number }

/** Postfix retries a deferred message within ten minutes. */
export const lossWaitMsDefault = 10 * minuteMs

export const waitMsMin = ({ timeout_s, loss_wait_ms = lossWaitMsDefault }: LossRules): number =>
  Math.max(timeout_s * 1000, loss_wait_ms)

/** Short enough that one very late reply does not hide losses for days. */
const delayMemoryMs = 2 * hourMs

/** How long a message may take before it is lost. While a server delays mail, that grows with the delay. */
export function waitMsOf(
  messages: readonly SentMessage[],
  excluded: readonly Span[],
  rules: LossRules,
  nowMs: number,
): number {
  const recentRttsMs = messages.flatMap(({ sent_ms, rtt_ms }) =>
    rtt_ms !== null && sent_ms + rtt_ms > nowMs - delayMemoryMs && !isDuring(excluded, sent_ms) ? rtt_ms : [],
  )
  return Math.max(waitMsMin(rules), 2 * Math.max(...recentRttsMs))
}

/** Gives up on the awaited messages that were sent by `dueMs`. `messages`: oldest first. */
export function withLosses(
  messages: readonly SentMessage[],
  excluded: readonly Span[],
  dueMs: number,
): SentMessage[] {
  // Until a later message arrives, a missing one may be the start of an outage.
  const lastArrival = messages.findLastIndex(({ status }) => status === 'arrived')
  return messages.map((message, index) => {
    if (message.status === 'arrived') return message
    if (isDuring(excluded, message.sent_ms)) return { ...message, status: 'excluded' }
    const isLost = message.status === 'awaited' && message.sent_ms <= dueMs && index < lastArrival
    return isLost ? { ...message, status: 'lost' } : message
  })
}
