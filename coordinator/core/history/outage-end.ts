/** When an outage ended: after its last failed attempt began, and by the time that mail moved again. */
import { secondMs } from '../../../common/durations.ts'
import { overdueSMin } from '../../../common/follow-up.ts'
import { isFailure } from '../../../common/outcomes.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { isPass } from '../evaluation/verdict.ts'

export type TimedTest = {
  probe_id: string
  outcome: Outcome
  started_ms: number
  /** When the customer's server took the message. Null if it did not, or if a relay did. */
  accepted_ms: number | null
  /** When the test passed, or when its late reply came. */
  arrived_ms: number | null
  /** It failed while reading a mailbox or submitting mail. */
  is_access_failure: boolean
  /** The latest attempt to send that it reports as failed: its own, or that of another running test. */
  failed_attempt: { outcome: Outcome; started_ms: number } | null
}

export type OutageEnd = { last_fail_ms: number; first_pass_ms: number | null }

type Pass = TimedTest & { arrived_ms: number }

export type OutageFacts = {
  since_ms: number
  slow_s: number
  /** Of the incident's cause. Unlike the last failure, that cannot be a probe's own. */
  cause_outcome: string
}

/** `tests`: those around the outage's end and the last passes before it, from its locations. */
export function outageEndOf(
  { since_ms, slow_s, cause_outcome }: OutageFacts,
  tests: readonly TimedTest[],
): OutageEnd {
  const witnessed = ofRecoveredLocations(since_ms, tests)
  const failures = failuresAmong(witnessed.filter(({ started_ms }) => started_ms >= since_ms))
  const [last] = failures
  const lastTestMs = last?.started_ms ?? since_ms
  const passes = tests.filter((test): test is Pass => isPass(test.outcome) && test.arrived_ms !== null)
  // A location that passed while the others failed cannot show when they stopped failing.
  const wasSpared = ({ probe_id }: Pass): boolean => {
    const failedMs = failures.find((test) => test.probe_id === probe_id)?.started_ms ?? since_ms
    return passes.some(
      (pass) => pass.probe_id === probe_id && pass.started_ms > failedMs && pass.arrived_ms < lastTestMs,
    )
  }
  // An attempt that failed in another way, as by greylisting after a restart, is no part of the outage.
  const outcomes = [cause_outcome, ...failures.map(({ outcome }) => outcome)]
  const attemptMs = ({ failed_attempt: attempt }: TimedTest): number =>
    attempt !== null && outcomes.includes(attempt.outcome) ? attempt.started_ms : Number.NEGATIVE_INFINITY
  const later = passes.filter(
    (pass) => Math.max(pass.started_ms, attemptMs(pass)) > lastTestMs && !wasSpared(pass),
  )
  // If the server took no mail, the outage is over once it takes some.
  const wasTurnedAway =
    !afterAcceptance.includes(cause_outcome) && (last === undefined || failedInSession(last))
  const wasHeld = last !== undefined && last.arrived_ms !== null
  const movedMs = (pass: Pass): number => {
    if (wasTurnedAway && pass.accepted_ms !== null) return pass.accepted_ms
    if (wasHeld) return pass.arrived_ms
    // Where mail takes long without an outage too, that time is no part of it.
    const withoutOutageMs = Math.max(
      medianWaitMs(passes.filter(({ arrived_ms }) => arrived_ms <= since_ms)),
      medianWaitMs(passes.filter(({ started_ms }) => started_ms >= pass.arrived_ms)),
    )
    const usualMs = Math.min(withoutOutageMs, ...later.map(waitMs))
    return pass.arrived_ms - (usualMs >= Math.min(slow_s, overdueSMin) * secondMs ? usualMs : 0)
  }
  const timesMs = [
    ...later.map(movedMs),
    ...(wasHeld ? failures.flatMap(({ arrived_ms }) => arrived_ms ?? []) : []),
  ].filter((atMs) => atMs > lastTestMs)
  const lastMovedMs = timesMs.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...timesMs)
  const last_fail_ms = Math.max(lastTestMs, ...witnessed.map(attemptMs).filter((atMs) => atMs < lastMovedMs))
  const afterMs = timesMs.filter((atMs) => atMs > last_fail_ms)
  return { last_fail_ms, first_pass_ms: afterMs.length === 0 ? null : Math.min(...afterMs) }
}

/** A location that goes on failing has a problem of its own, unless none has recovered. */
function ofRecoveredLocations(sinceMs: number, tests: readonly TimedTest[]): readonly TimedTest[] {
  const passes = tests.filter(({ started_ms, outcome }) => started_ms >= sinceMs && isPass(outcome))
  const recovered = new Set(passes.map(({ probe_id }) => probe_id))
  return recovered.size === 0 ? tests : tests.filter(({ probe_id }) => recovered.has(probe_id))
}

/** Newest first. Rejections of the probes count only if they are all that the outage consisted of. */
function failuresAmong(tests: readonly TimedTest[]): TimedTest[] {
  const all = tests.toSorted((a, b) => b.started_ms - a.started_ms)
  const failed = all.filter(({ outcome }) => isFailure(outcome))
  return failed.length > 0 ? failed : all.filter(({ outcome }) => outcome === 'blocked')
}

const afterAcceptance: readonly string[] = ['timeout', 'bounced', 'echo']

const failedInSession = ({ outcome, accepted_ms, is_access_failure }: TimedTest): boolean =>
  accepted_ms === null && !is_access_failure && !afterAcceptance.includes(outcome)

const waitMs = ({ started_ms, accepted_ms, arrived_ms }: Pass): number =>
  arrived_ms - (accepted_ms ?? started_ms)

/** The lower one of an even number, so that one slow test out of two is not taken for usual. */
const medianWaitMs = (passes: readonly Pass[]): number =>
  passes.map(waitMs).toSorted((a, b) => a - b)[Math.floor((passes.length - 1) / 2)] ?? 0
