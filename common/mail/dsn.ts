/** Parses delivery status notifications strictly: RFC 3464 inside RFC 6522, and qmail's QSBMF. */
import { anyOf } from '../patterns.ts'
import { findStatus, isDelay, readable, saysFailure } from './bounce-text.ts'
import { plainText } from './headers.ts'
import { contentType, type Header, headerValue, type Message, readHeaders } from './message.ts'
import { ownText, type Part, readParts } from './parts.ts'

export type DsnRecipient = {
  finalRecipient?: string
  /** failed, delayed, delivered, relayed or expanded. */
  action: string
  /** RFC 3463: `5.1.1`. */
  status?: string
  /** The rejecting server's response, without the type prefix. */
  diagnostic?: string
  remoteMta?: string
}
export type Dsn = { envelopeId?: string; recipients: DsnRecipient[] }

const recipientsMax = 20
const textMax = 1000
const actions = new Set(['failed', 'delayed', 'delivered', 'relayed', 'expanded'])

/** Undefined if the message has no delivery-status part. */
export function parseDsn(message: Message, parts: readonly Part[] = readParts(message)): Dsn | undefined {
  return parts
    .filter(({ type }) => /^message\/(global-)?delivery-status$/.test(type))
    .map(({ text }) => readFields(text))
    .find((report) => report !== undefined)
}

/** Parses the same fields from a text part, where older Sendmail derivatives and Amazon WorkMail put them. */
export function parseDsnInText(parts: readonly Part[]): Dsn | undefined {
  const texts = parts
    .filter(({ type }) => /^(text|multipart)\//.test(type))
    .map(({ text }) => text.slice(0, 16_000))
  const report = texts.find((text) => /^(final|original)-recipient: *rfc822;/im.test(text))
  return report === undefined ? undefined : readFields(report)
}

/** Recognizes a bounce without DSN fields by its headers, its opening text, or its sender and content. */
export function looksLikeBounce(message: Message): boolean {
  const senders = ['from', 'sender', 'return-path'].map((name) =>
    (headerValue(message, name) ?? '').slice(0, 500),
  )
  return (
    contentType(message).type === 'multipart/report' ||
    headerValue(message, 'x-failed-recipients') !== undefined ||
    (senders.some((sender) => systemSender.test(sender)) && readsLikeReport(message)) ||
    qsbmf.test(message.body.slice(0, 200))
  )
}

/** It speaks of a failure or, in any language, returns a message. `postmaster@` sends ordinary mail too. */
function readsLikeReport(message: Message): boolean {
  const parts = readParts(message)
  const text = ownText(parts)
  // What follows is ours, and has the monitor's name.
  const [above = ''] = text.split(/This is a test message\.|-----BEGIN MAILSCOUT/, 1)
  const words = `${headerValue(message, 'subject') ?? ''}\n${above.slice(0, 16_000)}`
  return (
    saysFailure(words) ||
    isDelay(words) ||
    findStatus(words) !== undefined ||
    /^[> \t]*(message-id|received|x-mailscout-token):/im.test(above) ||
    (text.trim() !== '' && parts.some(({ type }) => type.includes('rfc822')))
  )
}

const systemSender = anyOf(
  '(^|[<\\s"])(mailer-?daemon|postmaster|system[ .]?administrator)\\b',
  '(^|[<\\s"])mail[ ._-]?(delivery|administrator|system)\\b',
)
/** QSBMF (qmail). */
const qsbmf = /^\s*Hi\. This is the /

function readFields(text: string): Dsn | undefined {
  const groups = text
    .trim()
    .split(/\r?\n(?:[ \t]*\r?\n)+/, recipientsMax + 1)
    .map((group) => ({ headers: readHeaders(group) }))
  const recipients = groups.flatMap((group) => readRecipient(group))
  const envelopeId = groups
    .map((group) => headerValue(group, 'original-envelope-id'))
    .find((id) => id !== undefined)
  if (recipients.length === 0) return undefined
  return { ...(envelopeId === undefined ? {} : { envelopeId: plainText(envelopeId, 100) }), recipients }
}

function readRecipient(group: { headers: Header[] }): DsnRecipient[] {
  const action = (headerValue(group, 'action') ?? '').toLowerCase()
  if (!actions.has(action)) return []
  const finalRecipient = typed(headerValue(group, 'final-recipient'), 320)
  const status = /^([245]\.\d{1,3}\.\d{1,3})\b/.exec(headerValue(group, 'status') ?? '')?.[1]
  const diagnostic = typed(headerValue(group, 'diagnostic-code'), textMax, readable)
  const remoteMta = typed(headerValue(group, 'remote-mta'), 255)
  return [
    {
      action,
      ...(finalRecipient === undefined ? {} : { finalRecipient }),
      ...(status === undefined ? {} : { status }),
      ...(diagnostic === undefined ? {} : { diagnostic }),
      ...(remoteMta === undefined ? {} : { remoteMta }),
    },
  ]
}

/** `rfc822; user@example.com` without its type. */
function typed(value: string | undefined, charsMax: number, shown = plainText): string | undefined {
  if (value === undefined) return undefined
  const text = shown(value.replace(/^[\w-]+\s*;/, ''), charsMax)
  return text === '' ? undefined : text
}
