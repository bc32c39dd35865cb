/** Who is to blame for a bounce of a forward: it follows from who refused, and why. Pure. */
import { isBlockedForward } from '../../common/mail/blocked-forward.ts'
import { readMessage } from '../../common/mail/message.ts'
import { ownText, readParts } from '../../common/mail/parts.ts'
import { addressesIn, mailboxOf } from '../../common/mail/plus-address.ts'
import { anyOf } from '../../common/patterns.ts'
import type { ForwardRefusal } from '../../common/reason-codes.ts'
import type { ResultDetail } from '../../common/wire/results.ts'
import { isQuotaBounce } from '../relay/quota-bounces.ts'
import { rejectionTopicOf } from '../runner/refusal.ts'
import type { MailboxServers } from './mailbox-servers.ts'
import { hasNoRoute } from './no-route.ts'
import { type Refuser, refuserOf } from './refuser.ts'

type Blame = 'forward_not_sent' | ForwardRefusal

/** What a smart host says to a client, or about a sender, that it does not serve. */
const noRelaying = anyOf(
  '\\brelay(ing)?( access)? (denied|not (allowed|permitted))|\\b(unable|not permitted) to relay\\b',
  '\\bauth(entication)? (is )?(required|failed)\\b|\\bmust authenticate\\b|\\bnot authenticated\\b',
  '\\baddress is not verified\\b|\\bverified sender identity\\b|\\bSendAsDenied|\\bnot owned by user\\b',
)

/** RFC 3463: disabled or full. Only the mailbox's own server knows that. */
const mailboxState = /^[45]\.2\.[12]$/

/** Undefined if the bounce is about another recipient. */
export function blameFor(
  {
    raw,
    recipient,
    detail,
  }: { raw: Uint8Array | string; recipient: string | undefined; detail: ResultDetail },
  mailbox: MailboxServers,
): Blame | undefined {
  const text = reportText(raw)
  // Exim's fields name the alias, and only its text the address behind it.
  const named = addressesIn([detail.dsn_words, recipient, isAboutSeveral(text) ? '' : text].join(' '))
  if (!named.some((address) => mailboxOf(address) === mailboxOf(mailbox.address))) return undefined
  return blameOn(refuserOf(detail, text, mailbox), detail)
}

/** The address behind the alias that Exim's fields name. Any other in the text may be the sender's. */
export function aliasTargetIn(raw: Uint8Array | string): string | undefined {
  const text = reportText(raw)
  if (isAboutSeveral(text)) return undefined
  return /^ +(\S+)\r?\n +\((?:ultimately )?generated from /m.exec(text)?.[1]
}

const isAboutSeveral = (text: string): boolean => new Set(text.match(/^final-recipient:.*/gim)).size > 1

function reportText(raw: Uint8Array | string): string {
  const parts = readParts(readMessage(raw))
  const fields = parts.filter(({ type }) => type.endsWith('delivery-status')).map(({ text }) => text)
  const [own = ''] = ownText(parts).split(/^(?:received|return-path):/im, 1)
  return [...fields, own].join('\n').slice(0, 16_000)
}

function blameOn(refuser: Refuser, detail: ResultDetail): Blame {
  const { dsn_words = '', dsn_status = '' } = detail
  if (isBlockedForward(dsn_words, dsn_status) || hasNoRoute(detail, refuser)) return 'forward_not_sent'
  const topic = rejectionTopicOf(dsn_status, dsn_words)
  const isOfSmartHost = isQuotaBounce(detail) || (topic !== 'authentication' && noRelaying.test(dsn_words))
  if (refuser !== 'mailbox' && isOfSmartHost) return 'forward_not_sent'
  // A server that we do not know may also stand behind a filter that is the mailbox's MX.
  const isOfLastServer = topic === 'recipient' || topic === 'authentication'
  if (refuser === 'other') return isOfLastServer ? 'refusal_unclear' : 'forward_not_sent'
  if (topic === 'client' || topic === 'helo') return 'sender_refused'
  const isOwnReason = {
    mailbox: isOfLastServer || topic === 'receiver',
    provider: isOfLastServer,
    unknown: mailboxState.test(dsn_status),
  }
  return isOwnReason[refuser] ? 'mailbox_refused' : 'refusal_unclear'
}
