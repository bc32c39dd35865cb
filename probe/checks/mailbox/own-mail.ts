/** Distinguishes our test messages from other people's mail in a mailbox. Pure. */

import { lateMailMsMax } from '../../../common/limits.ts'
import { ownToken, readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { answerable } from '../../../common/mail/loop-guard.ts'
import { findTokens, headerValue, readHeaders, readMessage } from '../../../common/mail/message.ts'
import { recipientHash } from '../../../common/mail/token.ts'

/** `left_over`: from one of our tests that ended without deleting it. */
export type Claim = 'wanted' | 'left_over' | 'not_ours'

/** Matching messages are read first, regardless of age. The token then proves whether they are ours. */
export const mayBeOurs = (headers: string): boolean => /mailscout/i.test(headers)

/** Whether its last server received it after `sinceMs`, by the first Received header or else by Date. */
export function arrivedSince(headers: string, sinceMs: number): boolean {
  const message = { headers: readHeaders(headers) }
  const date = headerValue(message, 'received')?.split(';').at(-1) ?? headerValue(message, 'date')
  return Date.parse(date ?? '') >= sinceMs
}

/** `testId` is the test whose message is wanted. Another test may still be waiting for its own message. */
export function claimOf(
  raw: Uint8Array | string,
  testId: string,
  trusted: { rootX: string; probeX: string },
  nowMs: number,
): Claim {
  const keys = { rootKeysX: [trusted.rootX], probeX: trusted.probeX }
  const mail = readReturnedMail(raw, keys)
  // An `echo` has our token and no responder timestamp, so it is the message exactly as we sent it.
  if (mail.kind !== 'echo') {
    // A gateway may attach or quote our message below its own text, and a responder would reply to that.
    // Accept it only during its test: later it could be a person's message about it, which must not be
    // deleted.
    const message = readMessage(raw)
    const token = answerable(message).answer ? ownToken(findTokens(message), keys) : undefined
    return token?.tid === testId && token.rcpt !== recipientHash(token.ret) ? 'wanted' : 'not_ours'
  }
  // A copy of the outgoing message, as some servers keep for the sender, shows nothing about incoming mail.
  if (mail.token.rcpt === recipientHash(mail.token.ret)) return 'left_over'
  if (mail.token.tid === testId) return 'wanted'
  const deadlineMs = mail.token.exp * 1000 - lateMailMsMax
  return nowMs > deadlineMs ? 'left_over' : 'not_ours'
}

/** The id of the test that sent this message to the mailbox, if it is one of ours. */
export function incomingTestOf(
  raw: Uint8Array | string,
  trusted: { rootX: string; probeX: string },
): string | undefined {
  const mail = readReturnedMail(raw, { rootKeysX: [trusted.rootX], probeX: trusted.probeX })
  return mail.kind === 'echo' && mail.token.rcpt !== recipientHash(mail.token.ret)
    ? mail.token.tid
    : undefined
}

export const hasTokenOf = (
  raw: Uint8Array | string,
  testId: string,
  { rootX, probeX }: { rootX: string; probeX: string },
): boolean => ownToken(findTokens(readMessage(raw)), { rootKeysX: [rootX], probeX })?.tid === testId
