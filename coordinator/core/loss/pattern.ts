/**
 * Tells a server that keeps losing mail from chance and from one interruption. The thresholds are measured by
 * test/sim/loss-goals.ts. All lists have only arrived and lost messages, oldest first.
 */
import { minuteMs } from '../../../common/durations.ts'
import type { SentMessage } from './messages.ts'

export const messagesConsidered = 150
export const runsMin = 3
/** The first finds heavy loss quickly, and the second light loss at all. */
const thresholds = [
  { runs: runsMin, amongMessages: 20 },
  { runs: 5, amongMessages: messagesConsidered },
]
/** During one interruption some messages may get through, as when only one MX restarts. */
export const interruptionMsMax = 5 * minuteMs

export const isLost = ({ status }: SentMessage): boolean => status === 'lost'

/** Messages that are lost in a row probably have one cause, so they count once. */
const runsOf = (messages: readonly SentMessage[]) =>
  messages.flatMap((message, index) =>
    isLost(message) && messages[index - 1]?.status !== 'lost' ? { index, start_ms: message.sent_ms } : [],
  )

/** When the losses began that reach a threshold, or null if none do. */
export function losingSinceMs(messages: readonly SentMessage[], apartMs = interruptionMsMax): number | null {
  const all = runsOf(messages)
  for (const { runs, amongMessages } of thresholds) {
    for (const first of all) {
      const near = all.filter(({ index }) => index >= first.index && index < first.index + amongMessages)
      const lasts = near.some(({ start_ms }) => start_ms - first.start_ms > apartMs)
      if (near.length >= runs && lasts) return first.start_ms
    }
  }
  return null
}

/** Late replies have left too few losses for any threshold. */
export const isRefuted = (messages: readonly SentMessage[]): boolean => runsOf(messages).length < runsMin

const arrivalsMin = 30
const expectedLosses = 10

/** So many messages have arrived in a row that at the earlier rate about ten would have been lost. */
export function hasStopped(messages: readonly SentMessage[], rate: number): boolean {
  const inARow = messages.length - 1 - messages.findLastIndex(isLost)
  return inARow >= Math.min(messagesConsidered, Math.max(arrivalsMin, expectedLosses / rate))
}
