import { errorMessage } from '../../common/errors.ts'
import { printable } from '../../common/printable.ts'
import { storableText } from '../../common/storable.ts'
import type { Alert } from '../core/notifications/alert.ts'
import type { ChannelKind } from '../core/notifications/channels.ts'
import { describeAlert } from '../core/notifications/message.ts'
import { customerToName } from '../core/notifications/reader.ts'
import type { Channel, Destination, OutgoingMessage, SendOptions, Sent } from './channel.ts'
import { discord } from './discord/channel.ts'
import { email } from './email/channel.ts'
import { ntfy } from './ntfy/channel.ts'
import { pagerduty } from './pagerduty/channel.ts'
import { hideSecrets } from './secrets.ts'
import { slack } from './slack/channel.ts'
import { sms } from './sms/channel.ts'
import { teams } from './teams/channel.ts'
import { telegram } from './telegram/channel.ts'
import { voice } from './voice/channel.ts'
import { webhook } from './webhook/channel.ts'

export const channels: Record<ChannelKind, Channel> = {
  sms,
  voice,
  email,
  ntfy,
  telegram,
  slack,
  teams,
  discord,
  pagerduty,
  webhook,
}

const saidLengthMax = 300

/** Never throws. */
export async function sendTo(
  destination: Destination,
  outgoing: OutgoingMessage,
  way: SendOptions,
): Promise<Sent> {
  const channel = channels[destination.kind]
  const sent = await channel
    .send(destination, outgoing, way)
    .catch((error: unknown): Sent => ({ outcome: 'unknown', said: errorMessage(error) }))
  const providerId = sent.providerId && storableText(sent.providerId.slice(0, 200))
  const hide = (text: string) => fitToStore(hideSecrets(text, channel, destination, outgoing, way.outlets))
  const attempts = sent.attempts?.map((one) =>
    one.error === undefined ? one : { ...one, error: hide(one.error) },
  )
  const cause = sent.cause ?? (sent.outcome === 'gone' ? 'address' : undefined)
  return {
    ...sent,
    ...(cause && { cause }),
    providerId,
    said: hide(sent.said),
    ...(attempts && { attempts }),
  }
}

export const fitToStore = (said: string): string =>
  storableText(printable(said.slice(0, saidLengthMax)).trim())

/** Builds a message that bypasses the outbox and belongs to no incident. */
export const standaloneMessage = (
  id: string,
  alert: Alert,
  created_ms: number,
  customer: OutgoingMessage['customer'] = null,
  hasOneCustomer = false,
): OutgoingMessage => ({
  id,
  created_ms,
  alert,
  customer,
  incident: null,
  link: null,
  escalated: false,
  message: describeAlert(alert, customerToName(customer, hasOneCustomer)),
})
