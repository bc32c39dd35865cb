/** Decides what the agent may do with a message in a mailbox that people also use. Pure. */
import { lateMailMsMax } from '../../common/limits.ts'
import { findTokens, headerValue, readMessage, texts, tokenHeaderName } from '../../common/mail/message.ts'
import { findStamp } from '../../common/mail/stamp.ts'
import { recipientHash } from '../../common/mail/token.ts'
import { firstGenuine } from '../decide.ts'
import type { Place } from './mailbox.ts'

export type Disposition =
  | { action: 'leave'; reason: 'no_token' | 'not_genuine' | 'other_recipient' | 'only_quoted' }
  | { action: 'remove'; reason: 'sent_copy' | 'too_old'; tid: string }
  /** `isOurs`: this is the test message itself, which is removed after the reply, not one that quotes it. */
  | { action: 'answer'; tid: string; isOurs: boolean }

export function dispositionOf(
  mail: { raw: Uint8Array; place: Place; ageMs: number },
  { address, rootKeysX }: { address: string; rootKeysX: readonly string[] },
): Disposition {
  const message = readMessage(mail.raw)
  const candidates = findTokens(message)
  if (candidates.length === 0) return { action: 'leave', reason: 'no_token' }
  const verified = firstGenuine(candidates, rootKeysX)
  if ('refusal' in verified) return { action: 'leave', reason: 'not_genuine' }
  const { tid, mid, rcpt } = verified.token
  if (rcpt !== recipientHash(address)) return { action: 'leave', reason: 'other_recipient' }

  const quoted: Disposition = { action: 'leave', reason: 'only_quoted' }
  if (mail.place === 'sent') {
    const isAnswer =
      headerValue(message, 'in-reply-to') === mid && findStamp(message, texts(message), tid) !== undefined
    return isAnswer ? { action: 'remove', reason: 'sent_copy', tid } : quoted
  }
  const isOurs =
    headerValue(message, 'message-id') === mid || headerValue(message, tokenHeaderName) !== undefined
  if (mail.ageMs <= lateMailMsMax) return { action: 'answer', tid, isOurs }
  // No probe is still waiting for the reply.
  return isOurs ? { action: 'remove', reason: 'too_old', tid } : quoted
}
