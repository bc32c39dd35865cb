/** Records a destination's failures. Its review (flow/warnings/destinations.ts) then warns of them. */
import type { Sent } from '../../channels/channel.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import { countsAsFailing } from '../../core/warnings/kinds/destination/failing.ts'
import { countFailure, markFailing } from '../../store/notifications/destination-failures.ts'
import { type DestinationKey, disableDestination } from '../../store/notifications/destinations.ts'
import type { Transaction } from '../context.ts'

type Failure = Pick<Sent, 'outcome' | 'said' | 'cause'> & {
  channel: ChannelKind
  isMonthlyTest: boolean
  isUndelivered?: true
}

export async function recordFailure(
  { sql }: Transaction,
  key: DestinationKey,
  failure: Failure,
): Promise<void> {
  const { outcome, said: reason, channel, isMonthlyTest, isUndelivered = false, cause = null } = failure
  if (outcome === 'gone') return await disableDestination(sql, key, reason)
  const isRejected = outcome === 'refused'
  const count = await countFailure(sql, key, { channel, isRejected, isUndelivered, cause })
  if (countsAsFailing(count, { isRejected, isMonthlyTest })) await markFailing(sql, key, reason)
}
