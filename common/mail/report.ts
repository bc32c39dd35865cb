/**
 * Is a mail a report about one of ours, and what does it say?
 *
 *   receipt? → fields for programs (dsn.ts) → else its looks → words from the text (report-text.ts)
 */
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
import { findStatus, findWords, isDelay, saysFailure } from './report-text.ts'
import { stampHeaderName } from './stamp.ts'
import { type TokenClaims, testOfEnvelopeId } from './token.ts'

/** `auto_reply`: it arrived, or somebody is away; that says nothing of a return. */
export type Report = { kind: 'bounce' | 'delayed' | 'auto_reply'; tid?: string } & Partial<DsnRecipient>

/** A report that is passed on, and passed on again. */
const depthMax = 2

/** What was found of ours anywhere in the mail. */
type Ours = { token: TokenClaims | undefined; hasStamp: boolean }

export function readReport(message: Message, ours: Ours, depth = 0): Report | undefined {
  const parts = readParts(message)
  const dsn = parseDsn(message, parts) ?? parseDsnInText(parts)
  const tid =
    (dsn?.envelopeId === undefined ? undefined : testOfEnvelopeId(dsn.envelopeId)) ?? ours.token?.tid
  const proved = tid === undefined ? {} : { tid }
  if (isReceipt(message, parts)) return { kind: 'auto_reply', ...proved }
  const text = ownText(parts)
  if (dsn === undefined) {
    const kind = kindByLooks(message, text, ours)
    if (kind !== undefined) return { kind, ...proved, ...(kind === 'auto_reply' ? {} : completed({}, text)) }
    // Without a word of its own it only passes on what is attached, which may be a report itself.
    const attached = text.trim() === '' ? parts.find(({ type }) => type === 'message/rfc822') : undefined
    return attached === undefined || depth === depthMax
      ? undefined
      : readReport(readMessage(attached.text), ours, depth + 1)
  }
  const recipient =
    dsn.recipients.find(({ action }) => action === 'failed') ??
    dsn.recipients.find(({ action }) => action === 'delayed')
  // `delivered`, `relayed` and `expanded` say nothing about a return.
  if (recipient === undefined) return { kind: 'auto_reply', ...proved }
  const { action, ...words } = recipient
  return { kind: action === 'failed' ? 'bounce' : 'delayed', ...proved, ...completed(words, text) }
}

/**
 * From a reader, or from somebody who complains: both had the mail. Not where a mailbox refused it in this
 * form, as Dovecot does by Sieve or for a full one.
 */
function isReceipt(message: Message, parts: readonly Part[]): boolean {
  const reportType = contentType(message).parameters.get('report-type') ?? ''
  const receipt = parts.find(({ type }) => /^message\/(disposition-notification|feedback-report)$/.test(type))
  if (receipt === undefined) return /^(disposition-notification|feedback-report)$/i.test(reportType)
  return !(/^disposition:[^\n]*;\s*deleted/im.test(receipt.text) && saysFailure(ownText(parts)))
}

/**
 * Without fields the sender tells, and where our mail stands. What carries a stamp itself is the answer of a
 * responder, whoever it comes from; what carries our token itself is our own mail, unless words above it
 * speak of a failure. A mail that only quotes ours or has it attached, with words of its own, reports on it.
 */
function kindByLooks(message: Message, text: string, { token, hasStamp }: Ours): Report['kind'] | undefined {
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
  // A complaint, say. Our subject is that of a plain forward.
  return subject === '' || subject.includes('Mailscout test') ? undefined : 'auto_reply'
}

/** With words from the text where the fields have none, or no more than an exit status. */
function completed(fields: Partial<DsnRecipient>, text: string): Partial<DsnRecipient> {
  const told = fields.diagnostic
  const diagnostic = told !== undefined && /\p{L}{3}/u.test(told) ? told : (findWords(text) ?? told)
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
