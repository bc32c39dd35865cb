/** Builds the test message that a probe sends: 7-bit, below 8 KiB, without a URL, and self-explanatory. */
import { MailscoutError } from '../errors.ts'
import { header, isMailAddress, isRecipient, mailDate, plainText, tokenHeader } from './headers.ts'
import { tokenBlock, tokenHeaderName } from './message.ts'
import { shortTestId } from './token.ts'

export type TestMail = {
  /** `certificate~token`. */
  token: string
  from: string
  /** The target address. */
  to: string
  messageId: string
  /** UTC, milliseconds since the epoch. */
  dateMs: number
  /** The test id. Its last characters appear in the Subject. */
  tid: string
  subject?: string
  monitorName?: string
  /** What becomes of the message, which its text explains. Default: `responder`. */
  destination?: keyof typeof explanations
}

/** The whole message with CRLF line endings, not dot-stuffed. Throws ADDRESS_INVALID or HEADER_UNSAFE. */
export function buildTestMail(mail: TestMail): string {
  const field = !isMailAddress(mail.from) ? 'from' : !isRecipient(mail.to) ? 'to' : undefined
  if (field !== undefined)
    throw new MailscoutError('ADDRESS_INVALID', `"${field}" must be a plain address.`, { field })
  const headers = [
    header('Date', mailDate(mail.dateMs)),
    header('From', `Mailscout <${mail.from}>`),
    header('To', mail.to),
    // Released responders and probes recognize a test message by these words.
    header('Subject', mail.subject ?? `Mailscout test ${shortTestId(mail.tid)}`),
    header('Message-ID', mail.messageId),
    header('Auto-Submitted', 'auto-generated'),
    header('MIME-Version', '1.0'),
    header('Content-Type', 'text/plain; charset=us-ascii'),
    header('Content-Transfer-Encoding', '7bit'),
    tokenHeader(tokenHeaderName, mail.token),
  ]
  return `${headers.join('')}\r\n${bodyLines(mail).join('\r\n')}\r\n`
}

function bodyLines(mail: TestMail): string[] {
  const monitor = mail.monitorName === undefined ? [] : [`Monitor: ${plainText(mail.monitorName, 60)}`]
  return [
    ...explanations[mail.destination ?? 'responder'],
    '',
    ...monitor,
    `Test: ${mail.tid}`,
    '',
    ...tokenBlock(mail.token),
  ]
}

/** Probes of every version must agree on it (forwarded-copy.ts). */
export const testTextStart = 'This is a test message.'

const forResponder: readonly string[] = [
  `${testTextStart} It checks that this address receives mail and that`,
  'your mail server can send it. A program on your mail server, the Mailscout',
  'responder, verifies the signed text below and replies automatically.',
  '',
  'You do not need to read, answer or keep it. If you see such messages in your',
  'own inbox, please tell your mail administrator: the responder is not running',
  'for this address.',
]

const forMailbox: readonly string[] = [
  `${testTextStart} It checks that this address receives mail.`,
  'Mailscout looks for it in this mailbox, identifies it by the signed text',
  'below and deletes it.',
  '',
  'You do not need to read, answer or keep it.',
]

const forForward: readonly string[] = [
  `${testTextStart} It checks that this address receives mail and that`,
  'your mail server can send it. A forwarding rule passes it on to Mailscout,',
  'which identifies it by the signed text below.',
  '',
  'You do not need to read, answer or keep it.',
]

const explanations = { responder: forResponder, mailbox: forMailbox, forward: forForward }
