/** Tells from a failed SMTP session whose failure it was, and whether a retry can help. */
import { DialogueFailure, responseIn } from '../../../common/dialogue/failure.ts'
import { loginAdvice } from '../../../common/dialogue/login-advice.ts'
import { isSendingLimit } from '../../../common/smtp/sending-limits.ts'
import { type Cause, isAccountCause } from '../../core/notifications/blame.ts'
import type { Sent } from '../channel.ts'

/** Providers reject the account at any stage, often only after the message. The first match decides. */
const ofAccount: readonly (readonly [RegExp, Cause])[] = [
  [/SendAsDenied|\b5\.7\.60\b|\bsender (address )?(rejected|verify failed|is not)/i, 'sender'],
  [/address is not verified|verified sender|domain is not verified|\b5\.1\.7\b/i, 'sender'],
  [/authentication (is )?required|not authenticated/i, 'login'],
  [/OutboundSpam|bad outbound sender|\b5\.7\.(50[123]|70[58]|750)\b/i, 'account'],
  [/sending (is )?(paused|suspended|disabled)|not (allowed to send|authorized to perform)/i, 'account'],
  [/relay(ing)? (access )?(denied|not permitted)|unable to relay|client host rejected/i, 'account'],
]

const noSuchAddress = /\b[45]\.1\.([1-3]|10)\b/
/** Only in response to RCPT. Later, Microsoft uses the same words for the sender's own mailbox. */
const ofMailbox = /\b[45]\.2\.[12]\b|user unknown|unknown user|no such user|unrouteable address/i
const overQuota = /\b5\.4\.5\b|quota|credits|rate limit|sending rate/i
const blocked = /\baccount\b.{0,30}\b(suspended|disabled|blocked|locked|under review)/i
const ofContent = /\b5\.(3\.4|2\.3|6\.\d)\b|too (large|big)|size exceeds|spam|virus/i

function causeOf(error: DialogueFailure): Cause | undefined {
  const { category, stage, reply } = error
  if (category === 'unsupported') return 'login'
  if (category !== 'permanent' && category !== 'temporary') return 'outage'
  // A customer's address could have any of the words.
  const text = responseIn(error).replace(/\S+@\S+/g, '')
  const known = ofAccount.find(([pattern]) => pattern.test(text))?.[1]
  if (known !== undefined) return known
  if (noSuchAddress.test(text) || (stage === 'rcpt' && ofMailbox.test(text))) return 'address'
  if (isSendingLimit(text) || (stage !== 'rcpt' && overQuota.test(text))) return 'limit'
  if (loginAdvice(text) !== undefined) return 'login'
  if (stage === 'rcpt') return reply?.code === 421 ? 'outage' : undefined
  if (blocked.test(text)) return 'account'
  if (category === 'temporary') return 'outage'
  if (stage === 'auth') return 'login'
  if (stage !== 'mail' && !isAfterRecipient(error)) return 'account'
  if (ofContent.test(text)) return 'content'
  return stage === 'mail' ? 'sender' : undefined
}

const isAfterRecipient = ({ stage }: DialogueFailure): boolean => stage === 'data' || stage === 'accept'

/**
 * Only a dead mailbox or a rejected message is final. The account may be corrected during the outage. A retry
 * has the same Message-ID.
 */
export function failureOf(error: unknown): Pick<Sent, 'outcome' | 'cause'> {
  if (!(error instanceof DialogueFailure)) return { outcome: 'unavailable', cause: 'outage' }
  if (error.acceptedUnknown) return { outcome: 'unknown', cause: 'outage' }
  const cause = causeOf(error)
  const isFinal = cause === undefined ? isAfterRecipient(error) : !isAccountCause(cause)
  return { outcome: isFinal && error.category === 'permanent' ? 'refused' : 'unavailable', cause }
}
