/** Gives one test its verdict, by the rules in counting.ts. Probes only report facts. */

import { dayMs } from '../../../common/durations.ts'
import type { Outcome, TestCause } from '../../../common/wire/results.ts'
import { failsWidely } from './self-checks/fails-widely.ts'
import { type Leeway, weighFailure } from './self-checks/rule.ts'
import type { StepState } from './self-checks/steps.ts'

/** What one test says about the monitor. `abstain`: it failed, but the failure may be the probe's. */
export type Verdict = 'pass' | 'slow' | 'fail' | 'abstain' | 'no_data'

export type VerdictReason =
  | 'returned'
  | 'returned_slow'
  | 'failed'
  | 'awaiting_proof'
  | 'probe_unproven'
  | 'probe_broken'
  | 'fails_widely'
  | 'never_passed_greylisting'
  | 'responder_not_updated'
  | 'not_joined'
  | 'on_trial'
  | 'sender_blocked'
  | 'not_run'
  | 'no_test_yet'
  | 'stale'

/** The fields of a test result that evaluation needs. Times are UTC ms. */
export type TestFact = {
  id: string
  cause: TestCause
  attempt: number
  first_test_id: string | null
  started_ms: number
  finished_ms: number
  outcome: Outcome
  /** The stage of the dialogue with the server in which the test failed, if any. */
  stage?: string | null
  /** If it failed, the state of each step of the probe's that it depends on (self-checks/table.ts). */
  steps: readonly StepState[]
  /** Its follow-up test got no reply either, so the failure is confirmed at this location. */
  followed_up?: true
  /** The server's response fits greylisting (greylisting.ts). */
  maybe_greylisted?: true
  /** It names neither greylisting nor the probe, so only the server's behavior tells what it is. */
  unexplained?: true
  /** A relay took the message, and hides whether it is lost or late. `mx_fails`: the probe asked the MX. */
  behind_relay?: 'unseen' | 'mx_fails'
  /** The server knew the user, so it does not matter whether it knows this location. */
  deferred_after_login?: true
  /** When a coordinator received the result. */
  reported_ms?: number
  /** These three are explained in logins.ts. */
  login_skipped?: 'backoff' | 'delay' | null
  login_delay_s?: number | null
  skipped_until_ms?: number
}

/** Context for a failure from the monitor's other locations. counting.ts explains each flag. */
export type FailureCircumstances = Omit<Leeway, 'passed_ms'> &
  Partial<Record<'rejects_all' | 'defers_only_this' | 'has_responder' | 'is_last_resort', boolean>>

/** `needs_retest`: the failure counts only together with a second one. */
type TestVerdict = {
  verdict: Exclude<Verdict, 'no_data'> | 'waiting'
  reason: VerdictReason
  needs_retest?: true
}
export type TestWithVerdict = TestFact & TestVerdict

export type LocationContext = {
  /** The start of the newest passing test from this probe to this recipient, or null if none is known. */
  passed_ms: number | null
  /** When the probe's return address last changed, or null if it never did. */
  address_since_ms?: number | null
  /**
   * The start of its first pass of this target, from its present host and with its present return address.
   * Null if there is none. Earlier tests are a trial.
   */
  joined_ms: number | null
  /** The number of unrelated mail systems that reject the probe as a sender. */
  rejected_by?: number
  monitors_held: number
}

/** How long a probe has after a failing test to pass a self-check. Otherwise the failure does not count. */
export const selfCheckWaitMs = 60_000

const hardFailures: ReadonlySet<Outcome> = new Set(['bounced', 'refused', 'blocked', 'dns', 'tls', 'auth'])

/** The test ran outside the probe's own schedule and re-tests, and does not affect them. */
export const isUnscheduledTest = ({ cause }: TestFact): boolean => cause === 'job' || cause === 'follow_up'

export const isPass = (outcome: Outcome): boolean => outcome === 'ok' || outcome === 'slow'

/** A failure that is known at once: 5xx, a bounce, an unknown domain, a TLS error or a failed login. */
export const isHardFailure = (outcome: Outcome): boolean => hardFailures.has(outcome)

export const passVerdict = (outcome: Outcome): TestVerdict =>
  outcome === 'slow' ? { verdict: 'slow', reason: 'returned_slow' } : { verdict: 'pass', reason: 'returned' }

/** The verdict on one test, with its reason. */
export function verdictOf(
  test: TestFact,
  context: LocationContext,
  nowMs: number,
  circumstances: FailureCircumstances = {},
): TestVerdict {
  const {
    rejects_all,
    defers_only_this,
    has_responder,
    is_last_resort,
    locations_agree = false,
    may_repeat = false,
  } = circumstances
  if (isPass(test.outcome)) return passVerdict(test.outcome)
  if (test.outcome === 'not_run') return { verdict: 'abstain', reason: 'not_run' }
  const passed_ms = (context.passed_ms ?? 0) < test.started_ms ? context.passed_ms : null
  const weight = weighFailure(test.steps, { locations_agree, may_repeat, passed_ms })
  if (weight === 'void') {
    const isContradicted = test.steps.some(({ source }) => source === 'contradiction')
    return { verdict: 'abstain', reason: isContradicted ? 'fails_widely' : 'probe_broken' }
  }
  const isBlocked = test.outcome === 'blocked' && (!rejects_all || isRejectedWidely(context))
  if (isBlocked || (test.unexplained && defers_only_this))
    return { verdict: 'abstain', reason: 'sender_blocked' }
  const isAboutUser = test.stage === 'auth' || test.deferred_after_login
  if (test.outcome === 'deferred' && !isAboutUser && !isKnownSender(test.started_ms, context))
    return { verdict: 'abstain', reason: 'never_passed_greylisting' }
  const isTrial = !hasJoined(test.started_ms, context)
  // The responder knows the address of a probe that has only got another host.
  const wasAnswered = passed_ms !== null && passed_ms >= (context.address_since_ms ?? 0)
  if (isTrial && has_responder && !wasAnswered && test.outcome === 'timeout')
    return { verdict: 'abstain', reason: 'responder_not_updated' }
  if (isTrial && !is_last_resort) return { verdict: 'abstain', reason: 'not_joined' }
  if (weight === 'counts' && !isTrial) return { verdict: 'fail', reason: 'failed' }
  if (weight === 'if_repeated' && !isTrial) return { verdict: 'fail', reason: 'failed', needs_retest: true }
  if (nowMs < test.finished_ms + selfCheckWaitMs) return { verdict: 'waiting', reason: 'awaiting_proof' }
  return { verdict: 'abstain', reason: isTrial ? 'on_trial' : 'probe_unproven' }
}

export const hasJoined = (atMs: number, { joined_ms }: Pick<LocationContext, 'joined_ms'>): boolean =>
  joined_ms !== null && joined_ms <= atMs

/** How long a greylisting server may remember a sender that has passed. After that it defers it again. */
export const greylistMemoryMs = 30 * dayMs

/** Whether the server should know this location as a sender at `atMs`. */
export const isKnownSender = (
  atMs: number,
  context: Pick<LocationContext, 'passed_ms' | 'joined_ms'>,
): boolean =>
  hasJoined(atMs, context) && (context.passed_ms ?? Number.NEGATIVE_INFINITY) >= atMs - greylistMemoryMs

/** Many unrelated mail systems reject the probe as a sender: its address is blocklisted or misconfigured. */
export const isRejectedWidely = ({
  rejected_by = 0,
  monitors_held,
}: Pick<LocationContext, 'rejected_by' | 'monitors_held'>): boolean =>
  failsWidely({ contradicted: rejected_by, monitors_held })

/** The time from which a test ages. Skipped logins after it keep it current. */
export const currentUntilMs = (test: Pick<TestFact, 'finished_ms' | 'skipped_until_ms'>): number =>
  test.skipped_until_ms ?? test.finished_ms

/** A verdict is stale after the interval, the timeout and a minute. */
export const staleAfterMs = (monitor: { period_s: number; timeout_s: number }): number =>
  (monitor.period_s + monitor.timeout_s + 60) * 1000

/** The verdict shown for a location: that of its newest test, unless that is stale. */
export function latestVerdict(
  test: (Pick<TestFact, 'finished_ms' | 'skipped_until_ms'> & TestVerdict) | null,
  monitor: { period_s: number; timeout_s: number },
  nowMs: number,
): { verdict: Verdict; reason: VerdictReason } {
  if (test === null) return { verdict: 'no_data', reason: 'no_test_yet' }
  if (nowMs > currentUntilMs(test) + staleAfterMs(monitor)) return { verdict: 'no_data', reason: 'stale' }
  return { verdict: test.verdict === 'waiting' ? 'fail' : test.verdict, reason: test.reason }
}
