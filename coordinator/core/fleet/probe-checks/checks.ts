/** A probe's way to "ready": its problems, what else was checked, and what to do next. */
import { submissionBlocked } from '../../../../common/wire/doctor.ts'
import type { ProbeFact } from '../probe-fact.ts'
import { findingsOf, isOutdated } from '../probe-problems/doctor.ts'
import { problemsOf } from '../probe-problems/list.ts'
import type { ProbeProblem } from '../probe-problems/problem.ts'
import { type CheckFacts, note, type ProbeCheck } from './facts.ts'
import { checkIndependence } from './independence.ts'
import { checkMail } from './mail.ts'

export const setupStatuses = ['waiting', 'not_ready', 'unchecked', 'service_checks_only', 'ready'] as const
type SetupStatus = (typeof setupStatuses)[number]

export type ProbeSetup = { status: SetupStatus; next: ProbeCheck | null; checks: ProbeCheck[] }

export const isRunning = ({ doctor, reach }: ProbeFact): boolean =>
  doctor?.is_running === true || reach?.is_running === true

/** What a pending probe waits for. */
export const awaitedStep = ({ has_enrolled }: ProbeFact) =>
  has_enrolled
    ? note('link', 'It has enrolled, but has not connected yet.', 'Wait until its service has started.')
    : note('enrollment', 'It has not enrolled yet.', 'Run its command on the host.')

const asCheck = ({ check, severity, text, remedy }: ProbeProblem): ProbeCheck => ({
  check,
  status: severity === 'fault' ? 'fault' : 'note',
  text,
  remedy,
})

export function checkProbe(facts: CheckFacts): ProbeSetup {
  // A port that the probe does not need is no concern of its setup.
  const problems = problemsOf(facts, facts)
    .filter(({ check, severity }) => check !== 'port_25' || severity !== 'note')
    .map(asCheck)
  const isUnopposed = ({ check }: ProbeCheck) => !problems.some((one) => one.check === check)
  const ofState = {
    pending: problems.length === 0 ? [awaitedStep(facts)] : [],
    connected: [...checksOfDoctor(facts), ...checkMail(facts)].filter(isUnopposed),
    lost: [],
  }
  const found = [...problems, ...ofState[facts.state], ...checkIndependence(facts)]
  const checks = ['fault', 'note', 'ok'].flatMap((wanted) => found.filter(({ status }) => status === wanted))
  const named = (name: string) =>
    checks.find(({ check, remedy }) => check === name && remedy !== null) ?? null
  const [first] = checks
  if (first?.status === 'fault') return { status: 'not_ready', next: first, checks }
  if (facts.state === 'pending')
    return { status: 'waiting', next: named('enrollment') ?? named('link'), checks }
  if (isOutdated(facts) || isRunning(facts) || facts.doctor?.result === null)
    return { status: 'unchecked', next: named('doctor'), checks }
  if (facts.return_address === null) return { status: 'service_checks_only', next: named('mail'), checks }
  return { status: 'ready', next: named('inbox') ?? named('shared_network'), checks }
}

/** Its faults are among the problems. */
function checksOfDoctor(probe: ProbeFact): ProbeCheck[] {
  const { doctor } = probe
  if (doctor?.result === null && !doctor.is_running && !isOutdated(probe))
    return [note('doctor', doctor.error ?? 'The probe did not answer in time.', 'Check again.')]
  // For a probe without mail, `checkMail` has that finding.
  const isRepeated = (check: string) => check === submissionBlocked && probe.return_address === null
  return findingsOf(probe).filter(({ check, status }) => status !== 'fault' && !isRepeated(check))
}
