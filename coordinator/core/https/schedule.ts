/** When to ask the authority for a certificate. The budgets keep within the limits of Let's Encrypt. */
import { dayMs, hourMs, minuteMs, secondMs } from '../../../common/durations.ts'

export type Validity = { from_ms: number; until_ms: number }

/** `unreached`: the authority was not asked to validate, and so has counted nothing. */
export type Attempt =
  | { at_ms: number; outcome: 'issued'; lifetime_ms: number }
  | { at_ms: number; outcome: 'failed' | 'unreached'; retry_after_ms?: number }

export type Plan = {
  certificate: Validity | null
  /** The oldest first. */
  attempts: readonly Attempt[]
  /** The cause may have been removed: there was a restart, a `mailscout sign-in` or a change in DNS. */
  is_asked: boolean
  /** The name had no address at the last attempt, and still has none that we can see. */
  is_still_unknown: boolean
}

const weekMs = 7 * dayMs
/** By the number of failures within an hour. The first fixes are tried at once, and five is the limit. */
const pausesMs = [0, 0, 0, 5 * minuteMs, 15 * minuteMs]
/** An authority suspends a name that fails for weeks on end, as it would in a restart loop. */
const failuresPerDay = 12
/** Of the five that are allowed, one is left for a new installation. */
const certificatesPerWeek = 4
const attemptsKept = 40

export const lifetimeOf = ({ from_ms, until_ms }: Validity): number => until_ms - from_ms

/** With a third of the lifetime left, or with half of a short one. */
export function renewalMs(certificate: Validity): number {
  const lifetimeMs = lifetimeOf(certificate)
  return certificate.until_ms - lifetimeMs / (lifetimeMs < 10 * dayMs ? 2 : 3)
}

/** Renewal has had a tenth of its time, which is several attempts. */
export function overdueMs(certificate: Validity): number {
  const dueMs = renewalMs(certificate)
  return dueMs + (certificate.until_ms - dueMs) / 10
}

/** Drops the attempts from a clock that was far ahead, which would otherwise block all others. */
export const recentAttempts = (attempts: readonly Attempt[], nowMs: number): Attempt[] =>
  attempts.filter(({ at_ms }) => at_ms > nowMs - weekMs && at_ms < nowMs + hourMs).slice(-attemptsKept)

/** A time in the past means now. */
export function nextAttemptMs(plan: Plan): number {
  const { certificate, attempts } = plan
  return Math.max(certificate === null ? 0 : renewalMs(certificate), budgetMs(attempts), retryMs(plan))
}

/** What nobody can hurry. */
function budgetMs(attempts: readonly Attempt[]): number {
  const failures = attempts.flatMap(({ outcome, at_ms }) => (outcome === 'failed' ? at_ms : []))
  const lastMs = failures.at(-1) ?? 0
  const ofHour = failures.filter((atMs) => atMs > lastMs - hourMs)
  const ofDay = failures.filter((atMs) => atMs > lastMs - dayMs)
  const pauseMs = pausesMs[ofHour.length]
  const issued = attempts.filter(({ outcome }) => outcome === 'issued').at(-certificatesPerWeek)
  return Math.max(
    pauseMs === undefined ? (ofHour.at(-pausesMs.length) ?? 0) + hourMs : lastMs + pauseMs,
    ofDay.length < failuresPerDay ? 0 : lastMs + 2 * hourMs,
    // An authority whose certificates last only hours has to allow more of them.
    issued?.outcome === 'issued' ? issued.at_ms + Math.min(weekMs, 1.5 * issued.lifetime_ms) : 0,
    ...attempts.map((one) =>
      one.outcome === 'issued' ? 0 : one.at_ms + Math.min(weekMs, one.retry_after_ms ?? 0),
    ),
  )
}

function retryMs({ certificate, attempts, is_asked, is_still_unknown }: Plan): number {
  const last = attempts.at(-1)
  if (last === undefined || last.outcome === 'issued') return 0
  const inRow = attempts.length - 1 - attempts.findLastIndex(({ outcome }) => outcome !== last.outcome)
  const [firstMs, longestMs] = last.outcome === 'failed' ? [10 * minuteMs, 6 * hourMs] : [minuteMs, hourMs]
  const backoffMs = Math.min(
    firstMs * 2 ** (inRow - 1),
    longestMs,
    certificate === null ? longestMs : lifetimeOf(certificate) / 20,
  )
  if (!is_asked) return last.at_ms + backoffMs
  // Our resolver may be wrong, as with split DNS or a cached answer, so it only delays the attempt.
  if (is_still_unknown) return last.at_ms + Math.min(backoffMs, 5 * minuteMs)
  return last.at_ms + (last.outcome === 'unreached' ? Math.min(backoffMs, 5 * secondMs) : 0)
}
