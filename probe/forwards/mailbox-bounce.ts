/**
 * Who is to blame for a bounce of a forward. A server behind the customer's and one of the mailbox's word
 * their refusals alike, so the customer is blamed only for what the mailbox cannot have caused. Pure.
 */
import { isBlockedForward } from '../../common/mail/blocked-forward.ts'
import { addressesIn, mailboxOf } from '../../common/mail/plus-address.ts'
import { anyOf } from '../../common/patterns.ts'
import type { ResultDetail } from '../../common/wire/results.ts'
import { isQuotaBounce } from '../relay/quota-bounces.ts'

/** A smart host that does not relay. The mailbox's own MX has no reason to say so. */
const noRelaying = anyOf(
  '\\brelay(ing)?( access)? (denied|not (allowed|permitted))|\\bunable to relay\\b',
  '\\bauth(entication)? (is )?(required|failed)\\b|\\bmust authenticate\\b|\\bnot authenticated\\b',
)

/** RFC 3463: no connection, or no route. If the mailbox is down, its control message is lost too. */
const noRoute = /^[45]\.4\.[346]$|^4\.4\.1$/

/** Undefined if the bounce is about another recipient. */
export function blameFor(
  { recipient, detail }: { recipient: string | undefined; detail: ResultDetail },
  mailboxAddress: string,
): 'mailbox' | 'customer' | undefined {
  const { dsn_words = '', dsn_status = '' } = detail
  const named = addressesIn(`${recipient ?? ''} ${dsn_words}`)
  if (!named.some((address) => mailboxOf(address) === mailboxOf(mailboxAddress))) return undefined
  const isCustomers =
    isBlockedForward(dsn_words, dsn_status) ||
    isQuotaBounce(detail) ||
    noRelaying.test(dsn_words) ||
    noRoute.test(dsn_status)
  return isCustomers ? 'customer' : 'mailbox'
}
