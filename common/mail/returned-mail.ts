/** Builds the responder's reply from scratch. Only sanitized text is copied from the test message. */
import { MailscoutError } from '../errors.ts'
import { domainOf, header, isRecipient, mailDate, plainText, tokenHeader } from './headers.ts'
import { hopHeaderName } from './loop-guard.ts'
import { block, tokenBlock, tokenHeaderName } from './message.ts'
import { isVersion, type Stamp, stampHeaderName, stampPairs } from './stamp.ts'
import type { VerifiedToken } from './token.ts'

export type ReturnedMail = {
  verified: VerifiedToken
  originalSubject: string
  /** The test message's Received headers, newest first. */
  receivedLines: readonly string[]
  /** When the responder received this copy; UTC by its own clock, milliseconds since the epoch. */
  stampMs: number
  /** When it received the first copy, if this delivery is a duplicate. */
  firstStampMs?: number
  /** When a mailbox agent read it. */
  readMs?: number | undefined
  clockSuspect: boolean
  responderVersion: string
  /** The target address, unless the configuration overrides it. */
  from: string
  messageId: string
  dateMs: number
}

const subjectCharsMax = 160
const traceCharsMax = 16 * 1024
const traceLineChars = 74

/** The whole message with CRLF line endings. Throws ADDRESS_INVALID or HEADER_UNSAFE. */
export function buildReturnedMail(mail: ReturnedMail): string {
  const { token, text } = mail.verified
  if (!isRecipient(mail.from)) {
    throw new MailscoutError(
      'ADDRESS_INVALID',
      'The sender of the reply must be a plain address: set "from".',
      {
        field: 'from',
      },
    )
  }
  const stamp = stampOf(mail)
  const subject = plainText(mail.originalSubject, subjectCharsMax) || 'Mailscout test'
  const headers = [
    header('Date', mailDate(mail.dateMs)),
    header('From', mail.from),
    header('To', token.ret),
    header('Subject', `${subject} @${new Date(stamp.firstMs ?? stamp.atMs).toISOString()}`),
    header('Message-ID', mail.messageId),
    header('In-Reply-To', token.mid),
    header('References', token.mid),
    header('Auto-Submitted', 'auto-replied'),
    header('X-Auto-Response-Suppress', 'All'),
    header(hopHeaderName, '1'),
    header(stampHeaderName, stampPairs(stamp).join(' ')),
    header('MIME-Version', '1.0'),
    header('Content-Type', 'text/plain; charset=us-ascii'),
    header('Content-Transfer-Encoding', '7bit'),
    tokenHeader(tokenHeaderName, text),
  ]
  return `${headers.join('')}\r\n${bodyLines(mail, stamp).join('\r\n')}\r\n`
}

/**
 * A new Message-ID for each reply, because mail systems drop a message whose id they have already seen. It
 * begins with the test's id, by which the reporter finds the reply in the mail log.
 */
export const replyMessageId = (tid: string, id: string, from: string): string =>
  `<${tid}.${id}@${domainOf(from)}>`

function stampOf(mail: ReturnedMail): Stamp {
  return {
    tid: mail.verified.token.tid,
    atMs: mail.stampMs,
    ...(mail.firstStampMs === undefined ? {} : { firstMs: mail.firstStampMs }),
    ...(mail.readMs === undefined ? {} : { readMs: mail.readMs }),
    clockSuspect: mail.clockSuspect,
    responderVersion: isVersion(mail.responderVersion) ? mail.responderVersion : 'unknown',
  }
}

function bodyLines(mail: ReturnedMail, stamp: Stamp): string[] {
  return [
    "This is the Mailscout responder's reply to a verified test message.",
    '',
    ...block('STAMP', stampPairs(stamp)),
    '',
    ...tokenBlock(mail.verified.text),
    '',
    'Route of the test message, last hop first:',
    '',
    ...block('TRACE', traceLines(mail.receivedLines)),
  ]
}

/** Quotes whole hops with `> `, up to 16 KiB. Runs of hyphens are shortened so none looks like a marker. */
function traceLines(receivedLines: readonly string[]): string[] {
  const lines: string[] = []
  let chars = 0
  for (const value of receivedLines) {
    const plain = plainText(value, 2000).replace(/-{5,}/g, '----')
    const wrapped = wrap(`Received: ${plain}`).map((line) => `> ${line}`)
    chars += wrapped.reduce((sum, line) => sum + line.length + 2, 0)
    if (chars > traceCharsMax) break
    lines.push(...wrapped)
  }
  return lines
}

/** Folds at spaces, like a header. Very long words are split; only a hostile server sends them. */
function wrap(text: string): string[] {
  const lines: string[] = []
  let line = ''
  for (const word of text.split(' ').flatMap((part) => (part === '' ? [] : (part.match(/.{1,70}/g) ?? [])))) {
    if (line === '') line = word
    else if (line.length + 1 + word.length <= traceLineChars) line = `${line} ${word}`
    else {
      lines.push(line)
      line = `  ${word}`
    }
  }
  return line === '' ? lines : [...lines, line]
}
