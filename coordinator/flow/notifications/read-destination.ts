/** Finds the address and the secrets with which a notification is sent. */
import { errorMessage } from '../../../common/errors.ts'
import type { Destination, Sent } from '../../channels/channel.ts'
import { channels } from '../../channels/kinds.ts'
import { erased } from '../../core/access/mentions.ts'
import { endsOutage, isFollowUp } from '../../core/notifications/follow-ups.ts'
import type { ReadSecretKeys } from '../../settings/keys/secret-keys.ts'
import { type DestinationKey, findMethodSecret } from '../../store/notifications/destinations.ts'
import { findFormerSecret } from '../../store/notifications/former-destinations.ts'
import type { ClaimedNotification } from '../../store/notifications/outbox.ts'
import type { DatabaseContext } from '../context.ts'

export type ChannelContext = DatabaseContext & { secretKeys: ReadSecretKeys }

const removed: Sent = { outcome: 'refused', said: 'the destination has been removed' }

/**
 * Reads the destination for each attempt, so that a token corrected during an outage takes effect. One that
 * has been removed still learns how its problems end.
 */
export async function destinationOf(
  { database, settings, secretKeys }: ChannelContext,
  { kind, channel, address, contact_method_id }: ClaimedNotification,
  key: DestinationKey,
): Promise<Destination | Sent> {
  // The number may be a destination only for calls.
  if (kind === 'reply_answer') return { kind: channel, address }
  if (address === erased) return removed
  const isOperators = key.customer_id === null
  const own = isOperators && settings.operator.find((one) => one.address === address)
  if (own) return own.destination
  if (!Object.values(channels[channel].fields).some(({ secret }) => secret))
    return !isOperators || endsOutage(kind) ? { kind: channel, address } : removed
  const current = isOperators ? undefined : await findMethodSecret(database.system, key, contact_method_id)
  const secret = current ?? (isFollowUp(kind) ? await findFormerSecret(database.system, key) : undefined)
  if (secret === undefined) return removed
  try {
    return JSON.parse(secretKeys().decrypt(secret))
  } catch (error) {
    return { outcome: 'unavailable', said: `its address cannot be decrypted: ${errorMessage(error)}` }
  }
}
