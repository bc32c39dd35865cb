/** Finds the address and the secrets with which a notification is sent. */
import { errorMessage } from '../../../common/errors.ts'
import type { Destination, Sent } from '../../channels/channel.ts'
import { channels } from '../../channels/kinds.ts'
import type { ReadSecretKeys } from '../../settings/keys/secret-keys.ts'
import { type DestinationKey, findMethodSecret } from '../../store/notifications/destinations.ts'
import type { ClaimedNotification } from '../../store/notifications/outbox.ts'
import type { DatabaseContext } from '../context.ts'

export type ChannelContext = DatabaseContext & { secretKeys: ReadSecretKeys }

/** Reads the destination for each attempt, so that a token corrected during an outage takes effect. */
export async function destinationOf(
  { database, settings, secretKeys }: ChannelContext,
  { kind, channel, address, contact_method_id }: ClaimedNotification,
  key: DestinationKey,
): Promise<Destination | Sent> {
  // The number may be a destination only for calls.
  if (kind === 'reply_answer') return { kind: channel, address }
  const removed: Sent = { outcome: 'refused', said: 'the destination has been removed' }
  if (key.customer_id === null)
    return settings.operator.find((one) => one.address === address)?.destination ?? removed
  if (!Object.values(channels[channel].fields).some(({ secret }) => secret)) return { kind: channel, address }
  const secret = await findMethodSecret(database.system, key, contact_method_id)
  if (secret === undefined) return removed
  try {
    return JSON.parse(secretKeys().decrypt(secret))
  } catch (error) {
    return { outcome: 'unavailable', said: `its address cannot be decrypted: ${errorMessage(error)}` }
  }
}
