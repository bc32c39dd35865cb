/** The holds that delay a subject's alerts, and when its escalation may start. */
import { dayMs, isoTime } from '../../../common/durations.ts'
import { type CustomerNotification, customerNotification } from '../evaluation/unconfirmed.ts'
import { sawFailure } from '../evaluation/votes.ts'
import { lastEnded, type MaintenanceWindow, maintenanceAt } from '../monitors/maintenance.ts'
import type { IncidentSubject, RunInput, Subject } from './inputs.ts'
import type { Outcome } from './outcome.ts'

/** How long ended maintenance stays relevant. No delay that counts from its end is longer. */
export const maintenanceLookbackMs = dayMs

export const maintenanceStatus = (
  windows: readonly MaintenanceWindow[],
  nowMs: number,
): Subject['maintenance'] => ({
  current: maintenanceAt(windows, nowMs),
  ended_ms: lastEnded(windows, { start_ms: nowMs - maintenanceLookbackMs, end_ms: nowMs }),
})

/** 0 if no maintenance has ended since the outage began. */
const maintenanceEndedMs = ({ maintenance: { ended_ms }, since_ms }: Subject): number =>
  ended_ms !== null && ended_ms > since_ms ? ended_ms : 0

/**
 * Maintenance work often finishes at the last moment, so an outage that outlasts the window is also held
 * until fresh test results can arrive.
 */
export function maintenanceHold(subject: Subject, nowMs: number) {
  const { current } = subject.maintenance
  const until_ms =
    current?.ends_ms ?? (subject.end === null ? maintenanceEndedMs(subject) + subject.grace_ms : 0)
  if (until_ms <= nowMs) return null
  const until = current?.endless ? {} : { until: isoTime(until_ms) }
  return { until_ms, detail: current === null ? until : { window_id: current.id, ...until } }
}

/** `isWaiting`: an alert would go out now, so the hold is worth a log entry. */
export function isInMaintenance(out: Outcome, subject: Subject, isWaiting: boolean): boolean {
  const { progress } = subject
  const hold = maintenanceHold(subject, out.nowMs)
  if (hold === null) {
    if (progress.hold?.startsWith('{')) Object.assign(progress, { hold: undefined, from_ms: out.nowMs })
    return false
  }
  out.scheduleRun(subject, hold.until_ms)
  const name = JSON.stringify(hold.detail)
  if (isWaiting && progress.hold !== name) {
    progress.hold = name
    out.log(subject, 'page_suppressed_by_maintenance', hold.detail)
  }
  return true
}

/** The mass-outage hold delays only first alerts. */
export function isInMassOutage(out: Outcome, subject: Subject, { mass_outage }: RunInput): boolean {
  if (mass_outage === null || subject.incident === null) return false
  const { until_ms, ...counts } = mass_outage
  out.scheduleRun(subject, until_ms)
  if (subject.progress.hold !== 'mass outage')
    out.log(subject, 'page_held_by_fleet_guard', { until: isoTime(until_ms), ...counts })
  subject.progress.hold = 'mass outage'
  return true
}

/** Which notification the owner gets about an unconfirmed incident, and when. */
export function unconfirmedNotification(
  subject: IncidentSubject,
  { operator, now_ms }: RunInput,
): CustomerNotification {
  const { corroborated_ms, votes, put_off } = subject.incident
  const failures = votes.filter(sawFailure)
  const fromMs = maintenanceEndedMs(subject)
  const incident = {
    opened_ms: Math.max(subject.opened_ms, fromMs),
    corroborated_ms: corroborated_ms === null ? null : Math.max(corroborated_ms, fromMs),
    proven: failures.length > 0 && failures.every(({ final }) => final),
    unevaluated_systems: operator.unevaluated_systems,
    operator_reachable: now_ms < operator.reachable_until_ms,
    put_off_ms: put_off?.at_ms ?? null,
  }
  return customerNotification(incident, operator.wait_ms)
}

/** The time from which the first step's delay counts, or null if the subject does not currently escalate. */
export function startMs(subject: Subject, input: RunInput): number | null {
  const { from_ms = 0, series } = subject.progress
  if (subject.incident === null || subject.incident.status === 'down')
    return Math.max(series?.since_ms ?? subject.incident?.down_ms ?? subject.opened_ms, from_ms)
  const { kind, at_ms } = unconfirmedNotification(subject, input)
  return kind === 'escalation' ? at_ms : null
}
