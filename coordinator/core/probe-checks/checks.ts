/** Joins what the coordinator knows about a probe with its doctor's report, and picks what to do next. */
import { impairmentText, remedies } from '../fleet/impairment-text.ts'
import type { Impairment } from '../fleet/impairments.ts'
import { type CheckFacts, fault, note, type ProbeCheck } from './facts.ts'
import { checkIndependence } from './independence.ts'
import { checkLink } from './link.ts'
import { awaitedAddress, checkMail } from './mail.ts'

export const setupStatuses = ['waiting', 'not_ready', 'unchecked', 'service_checks_only', 'ready'] as const
type SetupStatus = (typeof setupStatuses)[number]

export type ProbeSetup = { status: SetupStatus; next: ProbeCheck | null; checks: ProbeCheck[] }

export const isRunning = ({ doctor, reach }: CheckFacts): boolean =>
  doctor?.is_running === true || reach?.is_running === true

/** Whether the doctor has yet to see the probe as it is now. */
export const isOutdated = ({ doctor, changed_ms }: CheckFacts): boolean =>
  doctor === undefined || doctor.created_at < changed_ms

export function checkProbe(facts: CheckFacts): ProbeSetup {
  if (facts.state === 'retired') return { status: 'not_ready', next: null, checks: [] }
  const isConnected = facts.state === 'connected'
  const ofDoctor = isConnected ? checksOfDoctor(facts) : []
  const found = [
    ...ofDoctor,
    ...(facts.state === 'pending' ? [] : checkImpairments(facts, ofDoctor)),
    ...checkLink(facts),
    ...(isConnected ? checkMail(facts) : []),
    ...checkIndependence(facts),
  ]
  const checks = ['fault', 'note', 'ok'].flatMap((wanted) => found.filter(({ status }) => status === wanted))
  const named = (name: string) =>
    checks.find(({ check, remedy }) => check === name && remedy !== null) ?? null
  const [first] = checks
  if (first?.status === 'fault') return { status: 'not_ready', next: first, checks }
  if (facts.state === 'pending') return { status: 'waiting', next: named('enrollment'), checks }
  if (isOutdated(facts) || isRunning(facts) || facts.doctor?.result === null)
    return { status: 'unchecked', next: named('doctor'), checks }
  if (facts.return_address === null) return { status: 'service_checks_only', next: named('mail'), checks }
  return { status: 'ready', next: named('inbox') ?? named('shared_network'), checks }
}

function checksOfDoctor(facts: CheckFacts): ProbeCheck[] {
  const { doctor } = facts
  if (!facts.takes_requests)
    return [note('doctor', 'A probe before version 0.7 can be checked only on its host.', 'Upgrade it.')]
  if (doctor === undefined || doctor.is_running || isOutdated(facts)) return []
  if (doctor.result === null)
    return [note('doctor', doctor.error ?? 'The probe did not answer in time.', 'Check again.')]
  return doctor.result.findings.map(({ check, kind, found, advice = null }) => ({
    check,
    status: kind,
    text: `${found.charAt(0).toUpperCase()}${found.slice(1)}`.replace(/\.?$/, '.'),
    remedy: advice,
  }))
}

const checkOf: Record<Impairment, string> = {
  clock_wrong: 'clock',
  disk_full: 'disk',
  disk_failing: 'disk',
  runs_twice: 'link',
  inbox_failing: 'inbox',
  return_domain_missing: 'dns_records',
  inbox_unreachable: 'inbox',
  relay_failing: 'relay',
  port_25_blocked: 'port_25',
}

/** One cause is listed once, in the doctor's words. Port 25 matters only to a probe that sends by it. */
function checkImpairments(facts: CheckFacts, ofDoctor: readonly ProbeCheck[]): ProbeCheck[] {
  const { health, clock_offset_ms } = facts
  const sendsDirectly = facts.return_address !== null && !health?.abilities?.relay
  return facts.impairments
    .filter((code) => code !== 'port_25_blocked' || sendsDirectly)
    .filter((code) => code !== 'inbox_failing' || awaitedAddress(facts) === null)
    .filter((code) => !ofDoctor.some(({ check, status }) => check === checkOf[code] && status === 'fault'))
    .map((code) => fault(checkOf[code], impairmentText(code, { ...health, clock_offset_ms }), remedies[code]))
}
