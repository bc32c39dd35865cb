/** Reviews one monitor's recent messages: (state, evidence, now) → which are lost, and whether to warn. */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { Span } from '../time/spans.ts'
import {
  isDuring,
  type LossRules,
  lossWaitMsDefault,
  type SentMessage,
  waitMsMin,
  waitMsOf,
  withLosses,
} from './messages.ts'
import {
  hasStopped,
  interruptionMsMax,
  isLost,
  isRefuted,
  losingSinceMs,
  messagesConsidered,
} from './pattern.ts'

export type LossCount = { lost: number; sent: number }

/** The facts of the warning. The counts end with the latest loss. */
export type Loss = LossCount & {
  since_ms: number
  /** When and from where the latest lost message was sent. */
  last_ms: number
  probe_id: string
  region: string
  by_mx: (LossCount & { mx: string })[]
  /** The addresses and names of the servers that lost mail. The first one stays first. */
  servers: string[]
}

export type LossState = {
  loss: Loss | null
  /** Messages sent until then belong to a warning that has ended, and open no other. */
  settled_ms: number
}

export type LossEvidence = {
  /** The newest `messagesToRead`, oldest first. */
  messages: readonly SentMessage[]
  excluded: readonly Span[]
}

export type LossReview = {
  state: LossState
  messages: SentMessage[]
  /** `start`: a message has just been lost, and more would show sooner whether that goes on. */
  extra_tests: 'start' | 'continue' | 'stop'
  wake_ms: number | null
}

const gapMsOf = ({ period_s, vantages }: LossRules): number => (period_s * 1000) / vantages

/** With room for those that are excluded or still awaited. */
export const messagesToRead = (rules: LossRules): number =>
  Math.min(1000, 2 * messagesConsidered + Math.ceil(waitMsMin(rules) / gapMsOf(rules)))

export function reviewLoss(
  before: LossState,
  rules: LossRules,
  evidence: LossEvidence,
  nowMs: number,
): LossReview {
  const waitMs = waitMsOf(evidence.messages, evidence.excluded, rules, nowMs)
  const messages = withLosses(evidence.messages, evidence.excluded, nowMs - waitMs)
  // A shorter wait than the default, as in the demo, shortens the other times alike.
  const pace = Math.min(1, (rules.loss_wait_ms ?? lossWaitMsDefault) / lossWaitMsDefault)
  const pollMs = pace * minuteMs
  const state = nextState(before, messages, pace * interruptionMsMax)
  const hasNewLoss = messages.some(
    (message, index) =>
      isLost(message) && evidence.messages[index]?.status !== 'lost' && message.sent_ms > nowMs - hourMs,
  )
  const needsTests = state.loss === null && !isDuring(evidence.excluded, nowMs)
  // Passing results request no review, so whatever depends on them is polled.
  const wakesMs = messages.flatMap(({ status, sent_ms }) => {
    if (status === 'unverified') return nowMs + pollMs
    if (status !== 'awaited') return []
    return sent_ms + waitMs > nowMs ? Math.min(sent_ms + waitMs, nowMs + waitMsMin(rules)) : nowMs + pollMs
  })
  if (state.loss !== null) wakesMs.push(nowMs + Math.max(pollMs, gapMsOf(rules)))
  return {
    state,
    messages,
    extra_tests: needsTests ? (hasNewLoss ? 'start' : 'continue') : 'stop',
    wake_ms: wakesMs.length === 0 ? null : Math.min(...wakesMs),
  }
}

function nextState(before: LossState, all: readonly SentMessage[], apartMs: number): LossState {
  const decided = all.filter(
    (message) => message.sent_ms > before.settled_ms && (isLost(message) || message.status === 'arrived'),
  )
  const sinceMs = before.loss?.since_ms ?? losingSinceMs(decided, apartMs)
  if (sinceMs === null) return before
  const messages = decided.filter(({ sent_ms }) => sent_ms >= sinceMs)
  const isStartKnown = all.some(({ sent_ms }) => sent_ms <= sinceMs)
  if (isStartKnown && isRefuted(messages)) return { ...before, loss: null }
  const loss = lossIn(messages, sinceMs, before.loss)
  if (loss === null) return before
  // Losses that are over when their results arrive, as from a backlog, are still reported.
  const mayEnd = before.loss !== null && !all.some(({ status }) => status === 'awaited')
  if (mayEnd && hasStopped(messages, loss.lost / loss.sent)) return { loss: null, settled_ms: loss.last_ms }
  return { ...before, loss }
}

const countOf = (messages: readonly SentMessage[]): LossCount => ({
  lost: messages.filter(isLost).length,
  sent: messages.length,
})

/** A domain may have any number of addresses over time. */
const serversMax = 20

export function lossIn(messages: readonly SentMessage[], since_ms: number, known: Loss | null): Loss | null {
  const last = messages.findLast(isLost)
  if (last === undefined || last.sent_ms === known?.last_ms) return known
  const counted = messages.slice(0, messages.indexOf(last) + 1)
  const servers = counted.filter(isLost).flatMap(({ server, server_name }) => [server, server_name])
  return {
    ...countOf(counted),
    since_ms,
    last_ms: last.sent_ms,
    probe_id: last.probe_id,
    region: last.region,
    by_mx: [...Map.groupBy(counted, ({ mx }) => mx)]
      .flatMap(([mx, its]) => (mx === null ? [] : { mx, ...countOf(its) }))
      .sort((a, b) => b.lost - a.lost),
    servers: [...new Set([...(known?.servers ?? []), ...servers])]
      .filter((server) => server !== null)
      .slice(0, serversMax),
  }
}
