/**
 * Tells what has come to the return address: bytes → message → our token? → report? → stamp? → one of six
 * kinds.
 *
 * A round trip is proved by a verified token and a stamp in a mail that is no bounce. Subject, References and
 * Message-ID prove nothing.
 */
import { durationMsMax } from '../limits.ts'
import type { DsnRecipient } from './dsn.ts'
import { findTokens, readMessage, texts } from './message.ts'
import { answersTo, isReply, readReport } from './report.ts'
import { findStamp } from './stamp.ts'
import { type TokenClaims, type VerifiedToken, verifyToken } from './token.ts'

export type InboundMail =
  | {
      kind: 'returned'
      token: TokenClaims
      /** When the responder received this copy. Compute with `firstStampMs` instead if it is there. */
      stampMs: number
      firstStampMs?: number
      /** How long it lay in a mailbox until the agent read it, by the clocks of those two. */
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

/** Never throws. `probeX` is this probe's public key: a token of another probe proves nothing here. */
export function readReturnedMail(
  raw: Uint8Array | string,
  trusted: { rootKeysX: readonly string[]; probeX: string },
): InboundMail {
  const message = readMessage(raw)
  const bodyTexts = texts(message)
  const token = ownToken(findTokens(message, bodyTexts), trusted)
  const stamp = token === undefined ? undefined : findStamp(message, bodyTexts, token.tid)
  const report = readReport(message, { token, hasStamp: stamp !== undefined })
  if (report !== undefined) return report
  if (token === undefined) return { kind: isReply(message) ? 'auto_reply' : 'foreign' }

  if (stamp !== undefined) {
    const { atMs, firstMs, readMs, clockSuspect, responderVersion } = stamp
    const first = firstMs === undefined ? {} : { firstStampMs: firstMs }
    const wait =
      readMs === undefined ? {} : { mailboxWaitMs: Math.min(Math.max(0, readMs - atMs), durationMsMax) }
    return { kind: 'returned', token, stampMs: atMs, ...first, ...wait, clockSuspect, responderVersion }
  }
  // An absence note that quotes our mail is not its return.
  return isReply(message) || answersTo(message, token.mid)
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

function verifiedOrUndefined(candidate: string, rootKeysX: readonly string[]): VerifiedToken | undefined {
  try {
    return verifyToken(candidate, rootKeysX)
  } catch {
    // Whatever does not verify is not a token; the mail may hold another one.
    return undefined
  }
}
