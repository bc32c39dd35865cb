/** The phase of an escalation. Each run derives it from the subject's state, so it cannot become stale. */
import { isoTime } from '../../../common/durations.ts'
import type { RunContext, RunFacts } from './context.ts'
import { type AlertHold, maintenanceHold, massOutageHold } from './holds.ts'
import type { AlertSubject, Policy, RunInput } from './inputs.ts'
import { nextStep } from './next-step.ts'
import type { RunOutput } from './run-output.ts'

export type EscalationPhase =
  /** There is no policy, the tests do not show the problem, or the first step is not due yet. */
  | { name: 'waiting'; until_ms: number }
  | { name: 'held'; hold: AlertHold }
  | { name: 'escalating'; policy: Policy }
  | { name: 'acknowledged' }
  | { name: 'ended' }

const never = Number.POSITIVE_INFINITY

export function phaseOf(situation: RunFacts, subject: AlertSubject): EscalationPhase {
  const { input } = situation
  const { end, acknowledged, policy, progress } = subject
  // The report of a past outage is held like an alert.
  if (end !== null && progress.past !== 'waiting') return { name: 'ended' }
  if (acknowledged !== null) return { name: 'acknowledged' }
  const maintenance = maintenanceHold(subject, input.now_ms)
  if (maintenance !== null) return { name: 'held', hold: maintenance }
  const unlessMassOutage = (phase: EscalationPhase): EscalationPhase => {
    const hold = massOutageHold(subject, input)
    return hold === null ? phase : { name: 'held', hold }
  }
  if (end !== null) return unlessMassOutage({ name: 'ended' })
  if (policy === null || !subject.is_failing) return { name: 'waiting', until_ms: never }
  if (progress.last !== undefined) return { name: 'escalating', policy }
  const firstMs = nextStep(situation, subject, policy)?.due_ms ?? never
  if (firstMs <= input.now_ms) return unlessMassOutage({ name: 'escalating', policy })
  return { name: 'waiting', until_ms: Math.min(firstMs, operatorLostMs(subject, input)) }
}

/** An unconfirmed incident stops waiting for an operator who cannot be reached. */
const operatorLostMs = ({ incident }: AlertSubject, { operator, now_ms }: RunInput): number =>
  incident?.status === 'unconfirmed' && operator.reachable_until_ms > now_ms
    ? operator.reachable_until_ms
    : never

/** Moves the subject into its current phase: updates its state, logs why it waits, and schedules a run. */
export function enterPhase(context: RunContext, subject: AlertSubject): EscalationPhase {
  const { out } = context
  if (isAcknowledgedTooEarly(subject)) subject.acknowledged = null
  if (hasLeftMaintenance(subject, out.nowMs)) {
    subject.progress.logged_hold = undefined
    subject.progress.from_ms = out.nowMs
  }
  const phase = phaseOf(context, subject)
  if (phase.name === 'ended' || phase.name === 'acknowledged') return phase
  if (phase.name === 'held') applyHold(out, subject, phase.hold)
  else if (subject.is_failing) logMissingPolicy(out, subject)
  if (phase.name === 'waiting') out.scheduleRun(subject, phase.until_ms)
  return phase
}

/** An acknowledgement from before the outage was detected counts only if the escalation had started. */
function isAcknowledgedTooEarly({ acknowledged, incident, progress }: AlertSubject): boolean {
  const detectedMs = incident?.down_ms ?? incident?.corroborated_ms ?? 0
  return acknowledged !== null && progress.last === undefined && acknowledged.at_ms < detectedMs
}

const hasLeftMaintenance = (subject: AlertSubject, nowMs: number): boolean =>
  subject.progress.logged_hold?.kind === 'maintenance' &&
  subject.acknowledged === null &&
  (subject.end === null || subject.progress.past === 'waiting') &&
  maintenanceHold(subject, nowMs) === null

function applyHold(out: RunOutput, subject: AlertSubject, hold: AlertHold): void {
  const { progress } = subject
  out.scheduleRun(subject, hold.until_ms)
  if (!isAlertWaiting(subject, out.nowMs) || isLogged(hold, subject)) return
  if (hold.kind === 'maintenance') {
    progress.logged_hold = { kind: 'maintenance', ...hold.shown }
    out.log(subject, 'page_suppressed_by_maintenance', hold.shown)
  } else {
    progress.logged_hold = { kind: 'mass_outage' }
    out.log(subject, 'page_held_by_fleet_guard', { until: isoTime(hold.until_ms), ...hold.counts })
  }
}

/** A hold is worth a log entry only if an alert would otherwise go out now. */
const isAlertWaiting = ({ progress, is_edited }: AlertSubject, nowMs: number): boolean =>
  progress.last === undefined || (progress.next?.due_ms ?? never) <= nowMs || is_edited

function isLogged(hold: AlertHold, { progress: { logged_hold: logged } }: AlertSubject): boolean {
  if (hold.kind === 'maintenance' && logged?.kind === 'maintenance')
    return logged.window_id === hold.shown.window_id && logged.until === hold.shown.until
  return logged?.kind === hold.kind
}

function logMissingPolicy(out: RunOutput, subject: AlertSubject): void {
  const lacks = subject.policy === null && !subject.has_team
  if (lacks && !subject.progress.lacks_policy) out.log(subject, 'no_policy')
  subject.progress.lacks_policy = lacks || undefined
}
