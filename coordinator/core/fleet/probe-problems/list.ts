/**
 * The one list of a probe's problems. Faults, readiness, Locations and the probe's page only select from it,
 * so they cannot disagree. A problem that merely follows from another is left out.
 */
import { secondMs } from '../../../../common/durations.ts'
import { failsWidely } from '../../evaluation/self-checks/fails-widely.ts'
import { isRejectedWidely } from '../../evaluation/verdict.ts'
import { amount } from '../../text/numbers.ts'
import type { ProbeFact, Surroundings } from '../probe-fact.ts'
import { withDoctor } from './doctor.ts'
import { clockText } from './impaired.ts'
import { overallProblemOf, refusedAttemptsOf } from './link.ts'
import { mailProblemsOf } from './mail.ts'
import { type ProbeProblem, type ProblemCode, problem, severities } from './problem.ts'

/** Worst first. */
export function problemsOf(probe: ProbeFact, around: Surroundings): ProbeProblem[] {
  const overall = overallProblemOf(probe, around)
  const isTesting = overall === undefined && probe.state === 'connected'
  const ofParts = overall ? [overall] : isTesting ? mailProblemsOf(probe) : []
  const causes = withDoctor([...ofParts, ...reputationOf(probe)], probe)
  const found = [
    ...causes,
    ...(isTesting ? symptomsOf(probe, causes) : []),
    ...(probe.state === 'connected' ? drawbacksOf(probe, causes) : []),
    ...refusedAttemptsOf(probe, around),
  ]
  return severities.flatMap((wanted) => found.filter(({ severity }) => severity === wanted))
}

export const hasProblem = (evidence: Surroundings & { probe: ProbeFact }, code: ProblemCode): boolean =>
  problemsOf(evidence.probe, evidence).some((one) => one.code === code)

export const rejectedText = (domains: number): string => `${domains} domains reject its mail`

export const cappedText = (customer: string, perHour: number, verb = 'are'): string =>
  `Tests of ${customer} ${verb} skipped at ${perHour} relayed messages an hour`

/** Other servers' verdicts, and the relay's cap, outlast a break in the connection. */
function reputationOf(probe: ProbeFact): ProbeProblem[] {
  const { rejected_by, listings, relay_cap: cap, warned_ms } = probe
  const since = (kind: string) => ({ since_ms: warned_ms[kind] ?? null })
  return [
    isRejectedWidely(probe) && problem('rejected', `${rejectedText(rejected_by)}.`, since('probe_rejected')),
    listings !== null && problem('listed', listings, since('probe_listed')),
    cap !== null &&
      problem('relay_capped', `${cappedText(cap.customer.name, cap.per_hour)}.`, since('relay_capped')),
  ].filter((one) => one !== false)
}

/** These say less than an impairment or a rejection, which would be their cause. */
function symptomsOf(probe: ProbeFact, causes: readonly ProbeProblem[]): ProbeProblem[] {
  const explains = ({ code, severity }: ProbeProblem) =>
    code === 'rejected' || (severity !== 'note' && probe.impairments.some((one) => one === code))
  if (causes.some(explains)) return []
  const since_ms = probe.warned_ms.probe_results
  if (since_ms !== undefined)
    return [problem('no_results', 'It is connected, but has no usable results.', { since_ms })]
  const text = 'It fails for many domains that are up from other locations.'
  return failsWidely(probe) ? [problem('fails_widely', text)] : []
}

/** A larger offset makes delivery and return times useless, but does not affect round-trip times. */
export const clockOffsetMsMax = secondMs
/** The most unsent results that a probe normally has. More means that the link or coordinator is behind. */
const usualSpoolDepth = ({ monitors }: ProbeFact): number => Math.max(20, (monitors ?? 0) / 10)

function drawbacksOf(probe: ProbeFact, causes: readonly ProbeProblem[]): ProbeProblem[] {
  const { forward_mailbox_problem: ofMailbox, health } = probe
  const depth = health?.spool_depth ?? 0
  const offsetMs = probe.clock_offset_ms ?? 0
  const isOff = Math.abs(offsetMs) > clockOffsetMsMax && !causes.some(({ check }) => check === 'clock')
  return [
    !!ofMailbox && problem('forward_mailbox', `It cannot use the forward mailbox: ${ofMailbox}`),
    depth > usualSpoolDepth(probe) && problem('spool', `${amount(depth)} unsent results are queued.`),
    isOff && problem('clock_off', clockText(offsetMs)),
  ].filter((one) => one !== false)
}
