/** The link in an alert about open trouble, by which its reader can answer without a key. */

import { createHash } from 'node:crypto'
import type { Runtime } from '../../../common/runtime.ts'
import type { NotificationKind } from '../../core/alerts/alert.ts'
import type { ClaimedNotification } from '../../store/alerts/outbox.ts'
import { insertPhoneLink } from '../../store/alerts/phone-links.ts'
import type { DatabaseContext } from '../context.ts'

export const phonePath = '/a'
export const linkedKinds: readonly NotificationKind[] = ['down', 'unconfirmed', 'fleet', 'blind']

/** Asks for an answer. A customer need not answer the message that his mail is not watched. */
const isQuestion = ({ kind, recipient, listed }: ClaimedNotification): boolean =>
  (listed ?? []).length > 0 ||
  (linkedKinds.includes(kind) && (kind !== 'unconfirmed' || recipient === 'operator'))

type Linking = {
  publicUrl: string | null
  settings: { publicUrl?: string | null; gateways: readonly { kind: string }[] }
}

const baseOfLinks = ({ publicUrl, settings }: Linking): string | null => settings.publicUrl ?? publicUrl

const thisMachine = /^(localhost|.+\.localhost|127(\.\d+){3}|\[::1\])$/

/**
 * No phone can open an address of this machine, so it is used only if every SMS is read in a terminal here.
 */
export function urlForPhones(context: Linking): string | null {
  const publicUrl = baseOfLinks(context)
  if (publicUrl === null) return null
  const isReadHere = context.settings.gateways.every(({ kind }) => kind === 'console')
  return thisMachine.test(new URL(publicUrl).hostname) && !isReadHere ? null : publicUrl
}

/** 72 bits: 12 characters, or 13. */
const tokenBytes = 9
const tokenLengthMax = 13

/** Some phones cut a dash off the end of a link. */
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

/** Stored before the page is sent, so that every link that arrives works. */
export async function giveLink(
  context: DatabaseContext,
  notification: ClaimedNotification,
): Promise<string | null> {
  const url = notification.channel === 'sms' ? urlForPhones(context) : baseOfLinks(context)
  if (url === null || notification.customer_id === null || !isQuestion(notification)) return null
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
