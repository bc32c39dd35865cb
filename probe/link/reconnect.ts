/**
 * Decides which coordinator to connect to next, and when. Each round tries them all in quick succession, and
 * the pause between rounds doubles. A coordinator that rejects the probe is skipped for a while, because an
 * early retry would fail too. Pure.
 */
import type { ErrorCode } from '../../common/errors.ts'

const pauseMsMin = 1000
/**
 * Kept short, because a restarted coordinator must wait for the probes to reconnect before it can evaluate
 * what happened in the meantime.
 */
const pauseMsMax = 10_000
/** Maximum jitter between two attempts in one round, which spreads out the probes of a failed coordinator. */
const jitterMsMax = 500
const refusalMs = 10 * 60_000
/** Without this pause, two processes with the same identity would keep displacing each other's session. */
const supersededMs = 60_000
/** A session that lasts this long resets the failure count. */
const stableMs = 10_000

export type Attempts = {
  readonly next: number
  /** Consecutive disconnects or failed attempts since the last stable session. */
  readonly failures: number
  /** Until when each address is skipped, on the monotonic clock. */
  readonly heldUntilMs: readonly number[]
}

export type End = { code: ErrorCode; openForMs: number }

/** Permanent errors: the coordinator does not know us, or cannot prove it belongs to our installation. */
const refusals: ReadonlySet<ErrorCode> = new Set([
  'PROBE_UNKNOWN',
  'VERSION_UNSUPPORTED',
  'ENROLMENT_REFUSED',
  'FORBIDDEN',
  'ISSUER_UNKNOWN',
  'SIGNATURE_INVALID',
  'CERTIFICATE_INVALID',
  'AUDIENCE_WRONG',
  'DOCUMENT_TYPE_WRONG',
  'DOCUMENT_REPLAYED',
])

export const isRefusal = (code: ErrorCode): boolean => refusals.has(code)

export const firstAttempt = (addresses: number): Attempts => ({
  next: 0,
  failures: 0,
  heldUntilMs: Array(addresses).fill(0),
})

export function afterEnd(attempts: Attempts, end: End, nowMs: number): Attempts {
  const { next, heldUntilMs } = attempts
  const held = heldUntilMs.map((untilMs, index) => {
    if (end.code === 'SESSION_SUPERSEDED') return nowMs + supersededMs
    return index === next && isRefusal(end.code) ? nowMs + refusalMs : untilMs
  })
  const failures = end.openForMs >= stableMs ? 1 : attempts.failures + 1
  return { next: (next + 1) % heldUntilMs.length, failures, heldUntilMs: held }
}

/** `random` is in [0, 1). */
export function planAttempt(
  attempts: Attempts,
  nowMs: number,
  random: number,
): { attempts: Attempts; delayMs: number } {
  const count = attempts.heldUntilMs.length
  const inTurn = attempts.heldUntilMs.map((_, offset) => (attempts.next + offset) % count)
  const holdMs = (index: number): number => Math.max(0, (attempts.heldUntilMs[index] ?? 0) - nowMs)
  const next =
    inTurn.find((index) => holdMs(index) === 0) ?? inTurn.reduce((a, b) => (holdMs(b) < holdMs(a) ? b : a))
  return {
    attempts: { ...attempts, next },
    delayMs: Math.round(Math.max(holdMs(next), pauseMs(attempts.failures, count, random))),
  }
}

function pauseMs(failures: number, addresses: number, random: number): number {
  if (failures === 0) return 0
  if (failures % addresses !== 0) return jitterMsMax * random
  const round = failures / addresses
  return Math.min(pauseMsMax, pauseMsMin * 2 ** Math.min(round - 1, 16)) * (0.5 + random / 2)
}
