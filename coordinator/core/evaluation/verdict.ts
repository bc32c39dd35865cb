/** The verdict on one test, by the rules in counting.ts. Probes only report facts. */
import { dayMs } from '../../../common/durations.ts'
import { isFailure, type Outcome, type TestCause } from '../../../common/wire/results.ts'

export type Verdict = 'pass' | 'slow' | 'fail' | 'abstain' | 'no_data'

export type VerdictReason =
  | 'returned'
  | 'returned_slow'
  | 'failed'
  | 'awaiting_proof'
  | 'probe_unproven'
  | 'fails_widely'
  | 'never_passed_greylisting'
  | 'responder_not_updated'
  | 'sender_blocked'
  | 'not_run'
  | 'no_test_yet'
  | 'stale'

/** One reported test, as far as a judgement needs it. Times are UTC ms. */
export type TestFact = {
  id: string
  cause: TestCause
  attempt: number
  first_test_id: string | null
  started_ms: number
  finished_ms: number
  outcome: Outcome
  /** Of the dialogue with the server, where it failed in one. */
  stage?: string | null
  /**
   * A control trip of the probe was lost while the test ran, and no reference is to blame: the probe itself
   * was not healthy.
   */
  doubted: boolean
  /** A control trip that was sent while the test ran, or within `selfCheckWaitMs` after it, has returned. */
  proved: boolean
  /** Mail to another mail system that was sent since then has come back. */
  proved_since: boolean
  /** Its follow-up went unanswered too, so it has been confirmed at its own location. */
  followed_up?: true
  /** The same port fails for this probe at another server too, so its own firewall may be closed. */
  port_suspect?: true
  /** When a coordinator received it. Only known, and needed, where there is no reference. */
  reported_ms?: number
  /** These three are explained in logins.ts. */
  login_skipped?: 'backoff' | 'delay' | null
  login_delay_s?: number | null
  skipped_until_ms?: number
}

/** What the monitor's other locations say about a failure. counting.ts explains each. */
export type Circumstances = Partial<
  Record<'rejects_all' | 'maybe_ignored' | 'unsupported' | 'port_confirmed' | 'proof_waived', boolean>
>

type Weight = { verdict: Exclude<Verdict, 'no_data'> | 'waiting'; reason: VerdictReason }
export type WeighedTest = TestFact & Weight & Pick<Circumstances, 'proof_waived'>

export type LocationContext = {
  /** Start of the newest test whose mail passed from this probe to this recipient; null: none is known. */
  passed_ms: number | null
  /** Since when the probe has had its return address; null: it never had another. */
  address_since_ms: number | null
  /** Unrelated mail systems that reject the probe as a sender. */
  rejected_by?: number
  /**
   * Unrelated mail domains that fail for this probe, although mail sent later from another region returns.
   */
  contradicted: number
  /** How many monitors the probe holds. */
  monitors_held: number
}

/**
 * How long after a failing test the probe may prove its own health. Without proof its failure does not count.
 */
export const selfCheckWaitMs = 60_000

const hardFailures: ReadonlySet<Outcome> = new Set(['bounced', 'refused', 'blocked', 'dns', 'tls', 'auth'])

/** It ran beside the probe's own timetable and re-tests, and has no effect on those. */
export const isExtra = ({ cause }: TestFact): boolean => cause === 'job' || cause === 'follow_up'

/** The mail came back, in time or late. */
export const isPass = (outcome: Outcome): boolean => outcome === 'ok' || outcome === 'slow'

/** A failure, or a rejection of our address, which counts as one while no location passes. */
export const mayFail = (outcome: Outcome): boolean => isFailure(outcome) || outcome === 'blocked'

/** The answer may be final at once (5xx, bounce, no such domain, no TLS, no login), without any waiting. */
export const isHardFailure = (outcome: Outcome): boolean => hardFailures.has(outcome)

export function verdictOf(
  test: TestFact,
  context: LocationContext,
  nowMs: number,
  { rejects_all, maybe_ignored, unsupported, port_confirmed, proof_waived }: Circumstances = {},
): Weight {
  if (test.outcome === 'ok') return { verdict: 'pass', reason: 'returned' }
  if (test.outcome === 'slow') return { verdict: 'slow', reason: 'returned_slow' }
  if (test.outcome === 'not_run') return { verdict: 'abstain', reason: 'not_run' }
  if (test.outcome === 'blocked' && (!rejects_all || isRejectedWidely(context)))
    return { verdict: 'abstain', reason: 'sender_blocked' }
  if (test.outcome === 'deferred' && test.stage !== 'auth' && !isKnownThere(test.started_ms, context))
    return { verdict: 'abstain', reason: 'never_passed_greylisting' }
  if (maybe_ignored) return { verdict: 'abstain', reason: 'responder_not_updated' }
  if (failsWidely(context)) return { verdict: 'abstain', reason: 'fails_widely' }
  const isDoubted = test.doubted || unsupported || (test.port_suspect && !port_confirmed)
  if (!isDoubted && (isProven(test) || proof_waived)) return { verdict: 'fail', reason: 'failed' }
  if (nowMs < test.finished_ms + selfCheckWaitMs) return { verdict: 'waiting', reason: 'awaiting_proof' }
  return { verdict: 'abstain', reason: 'probe_unproven' }
}

/**
 * How long a server that greylists may remember a sender that has passed. After that it defers a first mail
 * again.
 */
export const passMemoryMs = 30 * dayMs

/**
 * Whether mail of the vantage had passed before then. A pass from an earlier return address does not count:
 * to the server that was another sender.
 */
export const isKnownThere = (
  atMs: number,
  { passed_ms, address_since_ms }: Pick<LocationContext, 'passed_ms' | 'address_since_ms'>,
): boolean => passed_ms !== null && passed_ms >= atMs - passMemoryMs && passed_ms >= (address_since_ms ?? 0)

/**
 * Proof is a returned mail that was sent after the test, and no control trip lost while it ran. A probe that
 * has just recovered proves nothing about the time before.
 */
export const isProven = ({ doubted, proved, proved_since }: TestFact): boolean =>
  !doubted && (proved || proved_since)

/**
 * A probe that tests thousands of mail systems always meets a few that only it cannot reach. How many are too
 * many grows with their number, up to a limit.
 */
const contradictedMin = 3
const contradictedMax = 50
const contradictedShare = 0.1

/** It fails for many unrelated monitors that are well elsewhere: what they have in common is the probe. */
export function failsWidely({
  contradicted,
  monitors_held,
}: Pick<LocationContext, 'contradicted' | 'monitors_held'>): boolean {
  const tooMany = Math.min(contradictedMax, monitors_held * contradictedShare)
  return contradicted >= Math.max(contradictedMin, tooMany)
}

/** Many unrelated mail systems reject it as a sender: its address is on a blocklist, or badly set up. */
export const isRejectedWidely = ({
  rejected_by = 0,
  monitors_held,
}: Pick<LocationContext, 'rejected_by' | 'monitors_held'>): boolean =>
  failsWidely({ contradicted: rejected_by, monitors_held })

/** Until when the test is the location's current word: a skipped login does not age it. */
export const currentUntilMs = (test: TestFact): number => test.skipped_until_ms ?? test.finished_ms

/** A standing verdict is stale after the period, the timeout and a minute. */
export const staleAfterMs = (monitor: { period_s: number; timeout_s: number }): number =>
  (monitor.period_s + monitor.timeout_s + 60) * 1000

/** The verdict shown for a vantage: its newest test, unless that is too old. */
export function latestVerdict(
  test: WeighedTest | null,
  monitor: { period_s: number; timeout_s: number },
  nowMs: number,
): { verdict: Verdict; reason: VerdictReason } {
  if (test === null) return { verdict: 'no_data', reason: 'no_test_yet' }
  if (nowMs > currentUntilMs(test) + staleAfterMs(monitor)) return { verdict: 'no_data', reason: 'stale' }
  if (test.login_skipped === 'delay' && test.outcome === 'not_run')
    return { verdict: 'pass', reason: 'returned' }
  return { verdict: test.verdict === 'waiting' ? 'fail' : test.verdict, reason: test.reason }
}
