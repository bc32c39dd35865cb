/** The IP addresses that recently sent a customer's mail. They are looked up in the blocklists. */
import { domainCheckLimits } from '../../../common/deliverability/limits.ts'
import { hourMs } from '../../../common/durations.ts'
import type { SendingAddress } from '../../../common/wire/deliverability.ts'

export type Sender = SendingAddress & { seen_ms: number }

/** An address that is in use is seen about hourly. */
const unusedMsMax = 6 * hourMs
/** A large provider has thousands of shared addresses, and one is enough as a sample. */
const sharedMax = 1

/** Newest first. Age is measured from the newest message, so addresses do not expire during an outage. */
export function recentSenders(senders: readonly Sender[]): Sender[] {
  const oldestFirst = senders.toSorted((a, b) => a.seen_ms - b.seen_ms)
  const newestMs = oldestFirst.at(-1)?.seen_ms ?? 0
  const recent = [...new Map(oldestFirst.map((sender) => [sender.address, sender])).values()]
    .filter(({ seen_ms }) => newestMs - seen_ms < unusedMsMax)
    .toSorted((a, b) => b.seen_ms - a.seen_ms)
  const own = recent.filter((one) => !one.shared)
  const shared = recent.filter((one) => one.shared)
  return [...own, ...shared.slice(0, sharedMax)].slice(0, domainCheckLimits.addresses)
}
