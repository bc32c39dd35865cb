/** When an outage ended: after its last failed test began, and by the time that mail moved again. */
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
  const failures = failuresSince(since_ms, tests)
  const [last] = failures
  const last_fail_ms = last?.started_ms ?? since_ms
  const passes = tests.filter((test): test is Pass => isPass(test.outcome) && test.arrived_ms !== null)
  // A location that passed while the others failed cannot show when they stopped failing.
  const wasSpared = ({ probe_id }: Pass): boolean => {
    const failedMs = failures.find((test) => test.probe_id === probe_id)?.started_ms ?? since_ms
    return passes.some(
      (pass) => pass.probe_id === probe_id && pass.started_ms > failedMs && pass.arrived_ms < last_fail_ms,
    )
  }
  const later = passes.filter((pass) => pass.started_ms > last_fail_ms && !wasSpared(pass))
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
  ].filter((atMs) => atMs > last_fail_ms)
  return { last_fail_ms, first_pass_ms: timesMs.length === 0 ? null : Math.min(...timesMs) }
}

/**
 * Newest first. A location that goes on failing has a problem of its own. Rejections of the probes count only
 * if they are all that the outage consisted of.
 */
function failuresSince(sinceMs: number, tests: readonly TimedTest[]): TimedTest[] {
  const all = tests
    .filter(({ started_ms }) => started_ms >= sinceMs)
    .toSorted((a, b) => b.started_ms - a.started_ms)
  const recovered = new Set(all.flatMap(({ probe_id, outcome }) => (isPass(outcome) ? probe_id : [])))
  const during = recovered.size === 0 ? all : all.filter(({ probe_id }) => recovered.has(probe_id))
  const failed = during.filter(({ outcome }) => isFailure(outcome))
  return failed.length > 0 ? failed : during.filter(({ outcome }) => outcome === 'blocked')
}

const afterAcceptance: readonly string[] = ['timeout', 'bounced', 'echo']

const failedInSession = ({ outcome, accepted_ms, is_access_failure }: TimedTest): boolean =>
  accepted_ms === null && !is_access_failure && !afterAcceptance.includes(outcome)

const waitMs = ({ started_ms, accepted_ms, arrived_ms }: Pass): number =>
  arrived_ms - (accepted_ms ?? started_ms)

/** The lower one of an even number, so that one slow test out of two is not taken for usual. */
const medianWaitMs = (passes: readonly Pass[]): number =>
  passes.map(waitMs).toSorted((a, b) => a - b)[Math.floor((passes.length - 1) / 2)] ?? 0
