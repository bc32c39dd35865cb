/** The link in an alert about an open problem, which lets the recipient respond without an API key. */

import { createHash } from 'node:crypto'
import type { Runtime } from '../../../common/runtime.ts'
import type { Alert, NotificationKind } from '../../core/notifications/alert.ts'
import { isSystem } from '../../core/notifications/channels.ts'
import type { ClaimedNotification } from '../../store/notifications/outbox.ts'
import { insertPhoneLink } from '../../store/notifications/phone-links.ts'
import type { DatabaseContext } from '../context.ts'

export const phonePath = '/a'
export const linkedKinds: readonly NotificationKind[] = ['down', 'unconfirmed', 'fleet', 'blind', 'drill']

export const isFaultToAcknowledge = (alert: Alert): boolean =>
  alert.type === 'fault' && alert.code !== undefined

/** Whether the notification asks for an acknowledgement. If unconfirmed, only the operator's does. */
function needsAcknowledgement({ kind, recipient, listed, customer_id, facts, channel }: ClaimedNotification) {
  if (customer_id === null) return isFaultToAcknowledge(facts) && !isSystem(channel)
  if (kind === 'drill') return !isSystem(channel)
  const isLinked = linkedKinds.includes(kind) && (kind !== 'unconfirmed' || recipient === 'operator')
  return isLinked || (listed ?? []).length > 0
}

type Linking = {
  publicUrl: string | null
  settings: { publicUrl?: string | null; gateways: readonly { kind: string }[] }
}

const baseOfLinks = ({ publicUrl, settings }: Linking): string | null => settings.publicUrl ?? publicUrl

const thisMachine = /^(localhost|.+\.localhost|127(\.\d+){3}|\[::1\])$/

/** A phone cannot open a loopback URL, so it is used only if every SMS is printed on this terminal. */
export function urlForPhones(context: Linking): string | null {
  const publicUrl = baseOfLinks(context)
  if (publicUrl === null) return null
  const isReadHere = context.settings.gateways.every(({ kind }) => kind === 'console')
  return thisMachine.test(new URL(publicUrl).hostname) && !isReadHere ? null : publicUrl
}

/** 72 bits: 12 characters, or 13. */
const tokenBytes = 9
const tokenLengthMax = 13

/** Never ends with `-` or `_`, because some phones cut a dash off the end of a link. */
function makeToken(runtime: Runtime): string {
  const token = Buffer.from(runtime.randomBytes(tokenBytes)).toString('base64url')
  return /[-_]$/.test(token) ? `${token}0` : token
}

export const hashToken = (token: string): string => createHash('sha256').update(token).digest('base64url')

const linkOf = (publicUrl: string, token: string): string => `${publicUrl}${phonePath}/${token}`

/** How many characters a text must leave free for the link and the space before it. */
export function linkRoom(context: Linking): number {
  const url = urlForPhones(context)
  return url === null ? 0 : ` ${linkOf(url, 'x'.repeat(tokenLengthMax))}`.length
}

/** The link is stored before the notification is sent, so that it works as soon as it arrives. */
export async function issueLink(
  context: DatabaseContext,
  notification: ClaimedNotification,
): Promise<string | null> {
  const url = notification.channel === 'sms' ? urlForPhones(context) : baseOfLinks(context)
  if (url === null || !needsAcknowledgement(notification)) return null
  const { link, token_hash } = makeLink(url, context.runtime)
  await insertPhoneLink(context.database.system, {
    token_hash,
    customer_id: notification.customer_id,
    page_id: notification.id,
  })
  return link
}

export function makeLink(publicUrl: string, runtime: Runtime): { link: string; token_hash: string } {
  const token = makeToken(runtime)
  return { link: linkOf(publicUrl, token), token_hash: hashToken(token) }
}
