/** Tells our test mails from the mail of others in a mailbox. Pure. */

import { lateMailMsMax } from '../../../common/limits.ts'
import { ownToken, readReturnedMail } from '../../../common/mail/inbound-mail.ts'
import { answerable } from '../../../common/mail/loop-guard.ts'
import { findTokens, headerValue, readHeaders, readMessage } from '../../../common/mail/message.ts'
import { recipientHash } from '../../../common/mail/token.ts'

/** `left_over`: of a test of ours that has ended and could not delete it. */
export type Claim = 'wanted' | 'left_over' | 'not_ours'

/** Such a message is read first, and however old it is. Its token then proves whose it is. */
export const mayBeOurs = (headers: string): boolean => /mailscout/i.test(headers)

/** Whether its last server received it after `sinceMs`, by the first Received header or else by Date. */
export function arrivedSince(headers: string, sinceMs: number): boolean {
  const message = { headers: readHeaders(headers) }
  const date = headerValue(message, 'received')?.split(';').at(-1) ?? headerValue(message, 'date')
  return Date.parse(date ?? '') >= sinceMs
}

/** `testId`: the test whose mail is wanted. Another test of ours may still look for its own. */
export function claimOf(
  raw: Uint8Array | string,
  testId: string,
  trusted: { rootX: string; probeX: string },
  nowMs: number,
): Claim {
  const keys = { rootKeysX: [trusted.rootX], probeX: trusted.probeX }
  const mail = readReturnedMail(raw, keys)
  // With its token and without a stamp it is the very mail that we sent.
  if (mail.kind !== 'echo') {
    // A gateway may attach or quote our message below words of its own, and a responder would answer that.
    // Only while its test runs: later it could be somebody's letter about it, which must not be deleted.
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
