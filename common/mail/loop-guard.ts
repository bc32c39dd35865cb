/** Checks that need no signature. Each stops a mail loop in its first round (RFC 3834). */
import { contentType, headerValue, headerValues, type Message } from './message.ts'

export const hopHeaderName = 'X-Mailscout-Hop'
/** Only a loop reaches this many hops. Mail servers stop it much later, at 30 to 100. */
const receivedMax = 25

export type LoopReason = 'own_answer' | 'auto_replied' | 'report' | 'null_sender' | 'too_many_hops'
export type Answerable = { answer: true } | { answer: false; reason: LoopReason }

/** `sender` is the envelope sender, if known. Otherwise the topmost Return-Path is used. */
export function answerable(message: Message, envelope: { sender?: string | undefined } = {}): Answerable {
  const reason = loopReason(message, envelope.sender ?? headerValue(message, 'return-path'))
  return reason === undefined ? { answer: true } : { answer: false, reason }
}

function loopReason(message: Message, sender: string | undefined): LoopReason | undefined {
  if (headerValue(message, hopHeaderName) !== undefined) return 'own_answer'
  // A test message is `auto-generated`, which a service may reply to. An automatic reply must never get one.
  if (isAutoReplied(message)) return 'auto_replied'
  if (contentType(message).type === 'multipart/report') return 'report'
  if (sender !== undefined && isNullSender(sender)) return 'null_sender'
  return headerValues(message, 'received').length > receivedMax ? 'too_many_hops' : undefined
}

/** According to the Auto-Submitted header (RFC 3834). */
export const isAutoReplied = (message: Message): boolean =>
  headerValues(message, 'auto-submitted').some((value) => /^auto-(replied|notified)\b/i.test(value))

/** When it pipes a message to a command, Postfix writes the null sender as MAILER-DAEMON without a domain. */
const isNullSender = (sender: string): boolean => /^<?(mailer-daemon)?>?$/i.test(sender.trim())
