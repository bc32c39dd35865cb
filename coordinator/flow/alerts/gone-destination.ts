/** Disables a permanently unreachable destination, and reports that through another destination. */
import { chooseFallbacks } from '../../core/alerts/fallbacks.ts'
import {
  contactNameOf,
  type DestinationKey,
  disableDestination,
  listFallbacks,
} from '../../store/alerts/destinations.ts'
import type { ClaimedNotification } from '../../store/alerts/outbox.ts'
import type { Transaction } from '../context.ts'
import { writeNotices } from './write-notifications.ts'

export async function disableGone(
  tx: Transaction,
  { channel, address, contact_method_id }: ClaimedNotification,
  key: DestinationKey,
  reason: string,
): Promise<void> {
  const { sql } = tx
  if (!(await disableDestination(sql, key, reason))) return
  const { customer_id } = key
  tx.logger.warn(
    { customer: customer_id, channel, address, reason },
    'a destination is gone and was disabled',
  )
  const name =
    customer_id === null ? 'the operator' : await contactNameOf(sql, customer_id, contact_method_id)
  const alert = {
    type: 'destination_disabled',
    owner: name ?? 'a contact',
    channel,
    address,
    reason,
  } as const
  const others = customer_id === null ? [] : chooseFallbacks(await listFallbacks(sql, key))
  await writeNotices(tx, customer_id, alert, others.length > 0 ? others : undefined)
}
