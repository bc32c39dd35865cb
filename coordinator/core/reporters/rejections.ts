/** When a receiving provider counts as rejecting a server's mail, whatever that server's volume. */
import type { ProviderCounts } from '../../../common/wire/server-traffic.ts'

/** One recipient's own rule, or one message with a bad attachment, says nothing about the server. */
const recipientsMin = 3
const messagesMin = 2
const deliveriesToClear = 2

export function isRejecting(counts: ProviderCounts): boolean {
  const { delivered, rejected, rejected_recipients, rejected_messages } = counts.recent
  const isBroad = rejected_recipients >= recipientsMin && rejected_messages >= messagesMin
  return rejected > delivered && isBroad && !isAccepting(counts)
}

/** Only deliveries show that a block has ended: people may just have given up writing. */
export function isAccepting({ recent: { delivered, rejected }, last_rejection }: ProviderCounts): boolean {
  // Where much mail flows, a few deliveries in a row also happen during a partial block.
  const inRowMin = Math.max(deliveriesToClear, delivered / 2)
  const isMostlyDelivered = delivered >= deliveriesToClear && delivered >= 4 * rejected
  return isMostlyDelivered || (last_rejection?.delivered_since ?? 0) >= inRowMin
}
