/** Whether a response says that the recipient does not exist. */
import type { Brief } from '../notifications/brief.ts'
import type { OfReporter } from './reporter-explanation.ts'

/** RFC 3463 and RFC 7505. Microsoft uses 5.1.10 for an unknown recipient. */
const unknownStatus = /\b5\.1\.(1|6|10)\b/

/** Servers that have no status for it, or a misleading one. Each pattern has a sample in the tests. */
const unknownWords = new RegExp(
  [
    '(user|addressee|recipient) unknown',
    'unknown (user|recipient|local.part)',
    'no such (user|recipient|mailbox)',
    '(user|mailbox|recipient) (not found|does not exist|doesn.t exist)',
    'invalid.recipient',
    'unroute?able address',
    '5\\.4\\.1 .*recipient address(es)? rejected ?: access denied',
  ].join('|'),
  'i',
)

/** Some servers use 5.1.1 for a full mailbox, a rejected sender or a domain that takes no mail. */
const otherReason = /quota|\bfull\b|\bsender\b|null mx/i

export const isUnknownAddress = (response = '', status = ''): boolean =>
  (unknownStatus.test(`${status} ${response}`) || unknownWords.test(response)) && !otherReason.test(response)

export const lacksAddress = ({ code, is_outgoing, response }: OfReporter): boolean =>
  (code === 'rejected' || code === 'bounced') && !is_outgoing && isUnknownAddress(response ?? '')

/** An incident needs an earlier pass, so the address has existed. */
export const vanishedText = (response: string): string =>
  `test address vanished${response}; other mail may work`

export const vanishedBrief: Brief = {
  forms: ['test address vanished, other mail may work', 'test address vanished'],
}
