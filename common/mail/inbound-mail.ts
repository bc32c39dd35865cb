/**
 * Classifies a message that arrived at the return address, by checking for our token, then for a delivery
 * report, then for the responder's timestamp.
 *
 * A round trip counts only with a verified token and a timestamp in a message that is not a bounce. Subject,
 * References and Message-ID prove nothing.
 */

import { durationMsMax } from '../limits.ts'
import { answersTo, isReply, readAutomaticResponse } from './automatic-response.ts'
import type { DsnRecipient } from './dsn.ts'
import { isForwardedCopy } from './forwarded-copy.ts'
import { findTokens, readMessage, texts } from './message.ts'
import { findStamp } from './stamp.ts'
import { type TokenClaims, type VerifiedToken, verifyToken } from './token.ts'

export type InboundMail =
  | {
      kind: 'returned'
      token: TokenClaims
      /** When the responder received this copy. Prefer `firstStampMs` for calculations if it is set. */
      stampMs: number
      firstStampMs?: number
      /** How long it waited in a mailbox until the agent read it, by the mailbox's and the agent's clocks. */
      mailboxWaitMs?: number
      clockSuspect: boolean
      responderVersion: string
    }
  | { kind: 'echo'; token: TokenClaims }
  | ({ kind: 'bounce' | 'delayed'; tid?: string } & Pick<
      DsnRecipient,
      'status' | 'diagnostic' | 'remoteMta' | 'finalRecipient'
    >)
  | { kind: 'auto_reply'; tid?: string }
  | { kind: 'foreign' }

/**
 * Never throws. `probeX` is this probe's public key, and tokens of other probes are ignored. `awaitsForward`:
 * whether this test passes by its echo alone, which then may have any form that a forward gives it.
 */
export function readReturnedMail(
  raw: Uint8Array | string,
  trusted: { rootKeysX: readonly string[]; probeX: string },
  awaitsForward: (tid: string) => boolean = () => false,
): InboundMail {
  const message = readMessage(raw)
  const bodyTexts = texts(message)
  const token = ownToken(findTokens(message, bodyTexts), trusted)
  const stamp = token === undefined ? undefined : findStamp(message, bodyTexts, token.tid)
  const needsCopy = token !== undefined && stamp === undefined && awaitsForward(token.tid)
  if (needsCopy && isForwardedCopy(message, token)) return { kind: 'echo', token }
  const report = readAutomaticResponse(message, { token, hasStamp: stamp !== undefined })
  if (report !== undefined) return report
  if (token === undefined) return { kind: isReply(message) ? 'auto_reply' : 'foreign' }

  if (stamp !== undefined) {
    const { atMs, firstMs, readMs, clockSuspect, responderVersion } = stamp
    const first = firstMs === undefined ? {} : { firstStampMs: firstMs }
    const wait =
      readMs === undefined ? {} : { mailboxWaitMs: Math.min(Math.max(0, readMs - atMs), durationMsMax) }
    return { kind: 'returned', token, stampMs: atMs, ...first, ...wait, clockSuspect, responderVersion }
  }
  // An out-of-office reply that quotes our message is not an echo.
  return needsCopy || isReply(message) || answersTo(message, token.mid)
    ? { kind: 'auto_reply', tid: token.tid }
    : { kind: 'echo', token }
}

export function ownToken(
  candidates: readonly string[],
  trusted: { rootKeysX: readonly string[]; probeX: string },
): TokenClaims | undefined {
  for (const candidate of candidates) {
    const verified = verifiedOrUndefined(candidate, trusted.rootKeysX)
    if (verified?.certificate.x === trusted.probeX) return verified.token
  }
  return undefined
}

export function verifiedOrUndefined(
  candidate: string,
  rootKeysX: readonly string[],
): VerifiedToken | undefined {
  try {
    return verifyToken(candidate, rootKeysX)
  } catch {
    // Ignore a candidate that does not verify, because the message may contain another.
    return undefined
  }
}
