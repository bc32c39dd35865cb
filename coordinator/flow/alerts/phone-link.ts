/** The link in an SMS about open trouble, by which its reader can answer without a key. */

import { createHash } from 'node:crypto'
import type { Runtime } from '../../../common/runtime.ts'
import type { Delivery } from '../../channels/sms/gateways/failover.ts'
import type { PageKind } from '../../contract/pages.ts'
import { addLink } from '../../core/sms/text.ts'
import type { ClaimedPage } from '../../store/alerts/outbox.ts'
import type { FlowContext, Transaction } from '../context.ts'

export const phonePath = '/a'
const linkedKinds: readonly PageKind[] = ['down', 'unconfirmed', 'fleet', 'blind']

/** Asks for an answer. A customer need not answer the message that his mail is not watched. */
const isQuestion = ({ kind, recipient }: ClaimedPage): boolean =>
  linkedKinds.includes(kind) && (kind !== 'unconfirmed' || recipient === 'operator')

const thisMachine = /^(localhost|.+\.localhost|127(\.\d+){3}|\[::1\])$/

/**
 * No phone can open an address of this machine, so it is used only if every SMS is read in a terminal here.
 */
export function urlForPhones(config: {
  publicUrl: string
  gateways: readonly { kind: string }[]
}): string | null {
  const isReadHere = config.gateways.every(({ kind }) => kind === 'console')
  return thisMachine.test(new URL(config.publicUrl).hostname) && !isReadHere ? null : config.publicUrl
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
export const linkRoom = ({ publicUrl }: Pick<FlowContext, 'publicUrl'>): number =>
  publicUrl === null ? 0 : ` ${linkOf(publicUrl, 'x'.repeat(tokenLengthMax))}`.length

/** Runs in the transaction that claims the page, so that every link that is sent is stored. */
export async function giveLink(
  tx: Transaction,
  page: ClaimedPage | undefined,
): Promise<ClaimedPage | undefined> {
  const { publicUrl } = tx
  if (page === undefined || publicUrl === null || page.outdated || !isQuestion(page)) return page
  const token = makeToken(tx.runtime)
  await tx.insertPhoneLink({ token_hash: hashToken(token), customer_id: page.customer_id, page_id: page.id })
  return { ...page, link: linkOf(publicUrl, token) }
}

/** The text as it is sent. The stored text has no link. */
export const linked = ({ link }: ClaimedPage, text: string): string =>
  link === undefined ? text : addLink(text, link)

const quotedLink = /(\/a\/|%2Fa%2F)[\w-]+/gi

/** Removes links from the gateways' answers, which may quote the message and are stored and logged. */
export const withoutLinks = (delivery: Delivery): Delivery => ({
  ...delivery,
  attempts: delivery.attempts.map((attempt) =>
    attempt.error === undefined
      ? attempt
      : { ...attempt, error: attempt.error.replaceAll(quotedLink, '$1…') },
  ),
})
