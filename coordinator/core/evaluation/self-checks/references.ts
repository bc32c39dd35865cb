/** Reads what round trips to reference servers show about a step. Unlike a peer, they can blame the probe. */
import { selfCheckIntervalMsMin } from '../../../../common/limits.ts'
import type { Outcome } from '../../../../common/wire/results.ts'
import type { Span } from '../../time/spans.ts'
import { isPass, selfCheckWaitMs } from '../verdict.ts'
import { type FailedTestContext, hasStartedSince, type OwnTest, type SelfCheck } from './record.ts'
import type { ProbeStep, StepFinding } from './steps.ts'

type Shown = Pick<SelfCheck, 'outcome' | 'reached'>

/** Tests and self-checks that start within this time of each other count as simultaneous. */
export const sameMomentMs = 1000

/** Only self-checks that started within this span, inclusive, are evidence about the test. */
export const spanOfSelfChecks = ({ started_uptime_ms, finished_uptime_ms }: OwnTest): Span => ({
  start_ms: started_uptime_ms - selfCheckIntervalMsMin - sameMomentMs,
  end_ms: finished_uptime_ms + selfCheckWaitMs,
})

export function selfChecksAround({ test, record }: FailedTestContext): SelfCheck[] {
  const { start_ms, end_ms } = spanOfSelfChecks(test)
  return record.selfChecks.filter(
    ({ boot_id, started_uptime_ms: atMs }) =>
      boot_id !== null && boot_id === test.boot_id && atMs >= start_ms && atMs <= end_ms,
  )
}

/** Whether a message took this step. The oldest stored self-checks have only an outcome. */
export function tookStep(step: ProbeStep, { outcome, reached }: Shown): boolean {
  if (step === 'inbox') return cameBack(outcome)
  if (step === 'tls') return reached?.includes('verified_tls') ?? cameBack(outcome)
  if (reached === null) return wasSent(outcome)
  return reached.includes('ehlo') && (step !== 'resolving' || reached.includes('lookup'))
}

/**
 * Broken: a self-check failed during the test, or so shortly before that no other could start. The reference
 * server is at fault instead if a simultaneous test elsewhere passed and it also fails the next self-checks,
 * or if it was already not responding to any probe.
 */
export function stepByReferences(step: ProbeStep, failure: FailedTestContext): StepFinding | undefined {
  const { test, monitor } = failure
  const near = selfChecksAround(failure)
  const answered = near.filter((selfCheck) => tookStep(step, selfCheck))
  const isProbeAtFault = (lost: SelfCheck): boolean =>
    answered.some((next) => answersAfter(next, lost) && hasStartedSince(test, next)) ||
    !(otherReferencePassed(lost, answered) || lost.beside.some((domain) => domain !== monitor.domain))
  const isLost = (selfCheck: SelfCheck) => !selfCheck.dead && !tookStep(step, selfCheck)
  if (
    near.some((selfCheck) => isLost(selfCheck) && castsDoubtOn(selfCheck, test) && isProbeAtFault(selfCheck))
  )
    return { state: 'broken', source: 'reference' }
  const hasPassed = answered.some((one) => one.domain !== monitor.domain && hasStartedSince(test, one))
  return hasPassed ? { state: 'works', source: 'reference' } : undefined
}

/**
 * A self-check that a probe restart interrupted casts no doubt: a test in flight at that time is `not_run`
 * itself. If the test could not send its message, only self-checks that could not send either count.
 */
function castsDoubtOn({ outcome, started_uptime_ms }: SelfCheck, test: OwnTest): boolean {
  if (outcome === 'not_run' || (wasSent(outcome) && !wasSent(test.outcome))) return false
  return (
    started_uptime_ms >= test.started_uptime_ms - selfCheckIntervalMsMin &&
    started_uptime_ms <= test.finished_uptime_ms
  )
}

/** A copy without a timestamp counts: the reference server has no responder, but the message came back. */
export const cameBack = (outcome: Outcome): boolean => isPass(outcome) || outcome === 'echo'

const wasSent = (outcome: Outcome): boolean =>
  cameBack(outcome) || outcome === 'timeout' || outcome === 'bounced'

const answersAfter = (next: SelfCheck, selfCheck: SelfCheck): boolean =>
  next.reference === selfCheck.reference && next.started_uptime_ms > selfCheck.started_uptime_ms

const otherReferencePassed = (lost: SelfCheck, answered: readonly SelfCheck[]): boolean =>
  answered.some(
    ({ reference, started_uptime_ms }) =>
      reference !== lost.reference && Math.abs(started_uptime_ms - lost.started_uptime_ms) <= sameMomentMs,
  )

/**
 * Whether the reference server responds, or null if this self-check does not show it. One that has never
 * responded, or was silent while other tests passed, is dead: its silence is no evidence against a probe.
 */
export function referenceAnswers({ outcome, beside }: Pick<SelfCheck, 'outcome' | 'beside'>): boolean | null {
  if (cameBack(outcome)) return true
  return beside.length > 0 ? false : null
}
