/**
 * Detects whether a message is an automatic response to one of ours, and extracts its content. It checks for
 * a receipt, then for DSN fields (dsn.ts), and then applies heuristics. Missing details come from the text
 * (bounce-text.ts).
 */

import { findReason, findStatus, isDelay, saysFailure } from './bounce-text.ts'
import { type DsnRecipient, looksLikeBounce, parseDsn, parseDsnInText } from './dsn.ts'
import { isAutoReplied } from './loop-guard.ts'
import {
  blocks,
  contentType,
  headerValue,
  headerValues,
  type Message,
  readMessage,
  tokenHeaderName,
} from './message.ts'
import { ownText, type Part, readParts } from './parts.ts'
import { stampHeaderName } from './stamp.ts'
import { type TokenClaims, testOfEnvelopeId } from './token.ts'

/** `auto_reply` is a receipt or an out-of-office reply, which says nothing about the round trip. */
export type AutomaticResponse = {
  kind: 'bounce' | 'delayed' | 'auto_reply'
  tid?: string
} & Partial<DsnRecipient>

/** Allows for a bounce that was forwarded twice. */
const depthMax = 2

/** Our token and the responder's timestamp, if found anywhere in the message. */
type Ours = { token: TokenClaims | undefined; hasStamp: boolean }

export function readAutomaticResponse(
  message: Message,
  ours: Ours,
  depth = 0,
): AutomaticResponse | undefined {
  const parts = readParts(message)
  const dsn = parseDsn(message, parts) ?? parseDsnInText(parts)
  const tid =
    (dsn?.envelopeId === undefined ? undefined : testOfEnvelopeId(dsn.envelopeId)) ?? ours.token?.tid
  const proved = tid === undefined ? {} : { tid }
  if (isReceipt(message, parts)) return { kind: 'auto_reply', ...proved }
  const text = ownText(parts)
  if (dsn === undefined) {
    const kind = guessKind(message, text, ours)
    if (kind !== undefined) return { kind, ...proved, ...(kind === 'auto_reply' ? {} : completed({}, text)) }
    // A message without its own text only forwards its attachment, which may itself be a report.
    const attached = text.trim() === '' ? parts.find(({ type }) => type === 'message/rfc822') : undefined
    return attached === undefined || depth === depthMax
      ? undefined
      : readAutomaticResponse(readMessage(attached.text), ours, depth + 1)
  }
  const recipient =
    dsn.recipients.find(({ action }) => action === 'failed') ??
    dsn.recipients.find(({ action }) => action === 'delayed')
  // `delivered`, `relayed` and `expanded` say nothing about the round trip.
  if (recipient === undefined) return { kind: 'auto_reply', ...proved }
  const { action, ...words } = recipient
  return { kind: action === 'failed' ? 'bounce' : 'delayed', ...proved, ...completed(words, text) }
}

/**
 * A read receipt or an abuse report, both of which mean that the message arrived. Excludes rejections in this
 * format, which Dovecot sends for a Sieve rule or a full mailbox.
 */
function isReceipt(message: Message, parts: readonly Part[]): boolean {
  const reportType = contentType(message).parameters.get('report-type') ?? ''
  const receipt = parts.find(({ type }) => /^message\/(disposition-notification|feedback-report)$/.test(type))
  if (receipt === undefined) return /^(disposition-notification|feedback-report)$/i.test(reportType)
  return !(/^disposition:[^\n]*;\s*deleted/im.test(receipt.text) && saysFailure(ownText(parts)))
}

/**
 * Classifies a message without DSN fields by its sender and by where our message appears in it. One with its
 * own responder timestamp is a responder's reply, whatever the sender. One with our token in its own text is
 * our own message, unless the text above it reports a failure. One that only quotes or attaches ours, and has
 * its own text, is a report.
 */
function guessKind(
  message: Message,
  text: string,
  { token, hasStamp }: Ours,
): AutomaticResponse['kind'] | undefined {
  const hasHeader = (name: string) => headerValue(message, name) !== undefined
  if (hasHeader(stampHeaderName) || blocks(text, 'STAMP').length > 0) return undefined
  const subject = headerValue(message, 'subject') ?? ''
  const failure = isDelay(`${subject}\n${text}`) ? 'delayed' : 'bounce'
  if (looksLikeBounce(message)) return failure
  if (token === undefined || hasStamp || hasHeader(tokenHeaderName)) return undefined
  if (blocks(text, 'TOKEN').length > 0) {
    const above = text.slice(0, text.indexOf('-----BEGIN MAILSCOUT'))
    return saysFailure(`${subject}\n${above}`) ? failure : undefined
  }
  if (isReply(message) || answersTo(message, token.mid))
    return saysFailure(`${subject}\n${text}`) ? failure : undefined
  if (text.trim() !== '') return failure
  // For example a complaint. Our own subject indicates a plain forward.
  return subject === '' || subject.includes('Mailscout test') ? undefined : 'auto_reply'
}

/** Fills in details from the text if the fields have no diagnostic, or only an exit status. */
function completed(fields: Partial<DsnRecipient>, text: string): Partial<DsnRecipient> {
  const fromFields = fields.diagnostic
  const diagnostic =
    fromFields !== undefined && /\p{L}{3}/u.test(fromFields) ? fromFields : (findReason(text) ?? fromFields)
  const status = fields.status ?? findStatus(diagnostic ?? '') ?? findStatus(text)
  return {
    ...fields,
    ...(status === undefined ? {} : { status }),
    ...(diagnostic === undefined ? {} : { diagnostic }),
  }
}

export const isReply = (message: Message): boolean =>
  isAutoReplied(message) ||
  ['x-autoreply', 'x-autorespond', 'x-autoresponder'].some((name) => headerValue(message, name) !== undefined)

export const answersTo = (message: Message, messageId: string): boolean =>
  headerValues(message, 'in-reply-to').some((value) => value.includes(messageId))
