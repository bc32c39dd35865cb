/**
 * Decides whether a failure has lasted long enough to be an outage. An immediate failure must outlast a
 * restart or a quickly corrected mistake. A deferral, or silence behind a relay, must outlast greylisting.
 */
import { minuteMs } from '../../../common/durations.ts'
import { followUpTimes, relayWaitS, type Timed } from '../../../common/follow-up.ts'
import { deferralLastsMs } from '../../../common/greylisting.ts'
import type { Moment, MonitorRules } from './evidence.ts'
import { greylistingHoldMs, isCertain, retriedMsMin } from './greylisting.ts'
import { isHardFailure, type TestFact } from './verdict.ts'
import { type CastVote, effectiveMode, failingRun, roundingMs } from './votes.ts'

/** A service check fails at once with these outcomes, whereas a test message is retried until its timeout. */
const quickFailures: ReadonlySet<TestFact['outcome']> = new Set(['unreachable', 'deferred', 'over_limit'])

/** How long an immediate failure must last. Confirmations would otherwise outvote a re-test that passes. */
function hardFailureHoldMs(test: TestFact, rules: MonitorRules): number {
  const isHard = isHardFailure(test.outcome)
  if (!isHard && !quickFailures.has(test.outcome)) return 0
  const retestS = effectiveMode(rules) === 'seed' ? rules.retest_wait_s : 0
  const holdS = isHard ? rules.hard_confirm_s : Math.max(retestS, followUpTimes(rules)?.sendS ?? 0)
  // A service check's timeout is over long before a host has rebooted, so the re-test delay still applies.
  return (ranUntilTimeout(test, rules) ? Math.min(holdS, retestS) : holdS) * 1000
}

/** A lookup or TLS handshake that hangs is retried until the timeout, which counts as long enough. */
const ranUntilTimeout = ({ outcome, started_ms, finished_ms }: TestFact, rules: MonitorRules): boolean =>
  outcome !== 'bounced' && finished_ms - started_ms >= rules.timeout_s * 1000 - roundingMs

type Waited = Pick<
  TestFact,
  'started_ms' | 'finished_ms' | 'maybe_greylisted' | 'unexplained' | 'behind_relay'
>

/** How long this test's failure must last because its message may only be late, or 0. */
export function lateMailWaitMs(test: Waited, rules: Timed): number {
  if (test.finished_ms - test.started_ms >= retriedMsMin) return 0
  if (test.behind_relay) return relayWaitS(followUpTimes(rules)) * 1000
  return test.unexplained ? deferralLastsMs : greylistingHoldMs(test)
}

/** When that wait ends, or 0. A server greylists each location from that location's first attempt. */
export function lateMailWaitEndsMs(
  { test, location }: CastVote,
  sinceMs: number,
  rules: MonitorRules,
): number {
  const waitMs = test === null ? 0 : lateMailWaitMs(test, rules)
  if (waitMs === 0) return 0
  const first = failingRun(location).failures.findLast(({ started_ms }) => started_ms >= sinceMs)
  return (first?.started_ms ?? sinceMs) + waitMs
}

/** When the vote's failure will have lasted long enough, in a round that began at `sinceMs`. */
export const holdEndsMs = (cast: CastVote, sinceMs: number, rules: MonitorRules): number =>
  Math.max(
    sinceMs + (cast.test === null ? 0 : hardFailureHoldMs(cast.test, rules)),
    lateMailWaitEndsMs(cast, sinceMs, rules),
  )

export function hasLasted(cast: CastVote, sinceMs: number, moment: Moment): boolean {
  const { test } = cast
  if (test === null) return false
  const endsMs = holdEndsMs(cast, sinceMs, moment.rules)
  if (test.behind_relay) return test.started_ms >= endsMs - roundingMs || isCorroborated(cast, test, moment)
  // A test that cannot deliver retries until it ends. A bounce reflects only the time of sending.
  return test.followed_up || (test.outcome === 'bounced' ? test.started_ms : test.finished_ms) >= endsMs
}

/** A restart is over within this time. */
const restartMsMax = 2 * minuteMs

/** The MX or a service check has failed for longer than a restart takes, and still does. */
function isCorroborated({ location }: CastVote, test: TestFact, { evidence }: Moment): boolean {
  const { failures, passBefore } = failingRun(location)
  // The probe asks twice during a test that waits for its follow-up (probe/runner/round-trip-marks.ts).
  const lastAskedMs = test.followed_up ? test.finished_ms : test.started_ms
  const mxFails =
    test.behind_relay === 'mx_fails' &&
    failures.some((one) => one.behind_relay === 'mx_fails' && lastAskedMs - one.started_ms > restartMsMax)
  const services = (evidence.service_failures ?? []).filter(
    // A service that was down while mail still passed says nothing about the mail.
    ({ since_ms }) => since_ms >= (passBefore?.started_ms ?? 0) && since_ms <= test.finished_ms,
  )
  return mxFails || services.some((one) => isCertain(one) && one.started_ms - one.since_ms > restartMsMax)
}
