/** What this probe may do with a message in the mailbox that all probes share. Pure. */
import { minuteMs } from '../../common/durations.ts'
import { lateMailMsMax } from '../../common/limits.ts'
import { isForwardedCopy } from '../../common/mail/forwarded-copy.ts'
import { verifiedOrUndefined } from '../../common/mail/inbound-mail.ts'
import { findTokens, readMessage } from '../../common/mail/message.ts'
import type { ReturnedMail } from '../inbox/inbox.ts'

/** `awaited` and `left_over`: another probe's, which that may still read, or has not read in time. */
export type Claim = 'own' | 'awaited' | 'left_over' | 'foreign'

/** A message that comes after its test has ended still shows its own probe that mail was late, not lost. */
const graceMs = 10 * minuteMs

/**
 * `newestArrivalMs`: the latest INTERNALDATE seen, which the mailbox's own clock has at least reached. That
 * clock and ours must both say that a message is old, so one that jumps deletes nothing.
 */
export function claimOf(
  {
    raw,
    receivedAtWallMs: nowMs,
    internalDateMs = nowMs,
  }: Pick<ReturnedMail, 'raw' | 'receivedAtWallMs' | 'internalDateMs'>,
  { rootX, probeX }: { rootX: string; probeX: string },
  newestArrivalMs: number,
): Claim {
  const message = readMessage(raw)
  const verified = findTokens(message).flatMap((text) => verifiedOrUndefined(text, [rootX]) ?? [])
  if (verified.some(({ certificate }) => certificate.x === probeX)) return 'own'
  const token = verified[0]?.token
  if (token === undefined || !isForwardedCopy(message, token)) return 'foreign'
  const timeoutMs = (token.exp - token.iat) * 1000 - lateMailMsMax
  const ageMs = Math.min(nowMs, newestArrivalMs) - internalDateMs
  return ageMs > timeoutMs + graceMs ? 'left_over' : 'awaited'
}
