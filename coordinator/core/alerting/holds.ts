/** The holds that delay a subject's alerts, and when its escalation may start. */
import { dayMs, isoTime } from '../../../common/durations.ts'
import { type CustomerNotification, customerNotification } from '../evaluation/unconfirmed.ts'
import { sawFailure } from '../evaluation/votes.ts'
import { lastEnded, type MaintenanceWindow, maintenanceAt } from '../monitors/maintenance.ts'
import type { AlertSubject, IncidentSubject, RunInput, ShownMaintenance } from './inputs.ts'
import { holdsCustomer } from './mass-outage-hold.ts'

/** Why a subject's alerts wait, and until when. */
export type AlertHold =
  | { kind: 'maintenance'; until_ms: number; shown: ShownMaintenance }
  | { kind: 'mass_outage'; until_ms: number; counts: { failing: number; watched: number } }

/** How long ended maintenance stays relevant. No delay that counts from its end is longer. */
export const maintenanceLookbackMs = dayMs

export const maintenanceStatus = (
  windows: readonly MaintenanceWindow[],
  nowMs: number,
): AlertSubject['maintenance'] => ({
  current: maintenanceAt(windows, nowMs),
  ended_ms: lastEnded(windows, { start_ms: nowMs - maintenanceLookbackMs, end_ms: nowMs }),
})

/** 0 if no maintenance has ended since the outage began. */
const maintenanceEndedMs = ({ maintenance: { ended_ms }, since_ms }: AlertSubject): number =>
  ended_ms !== null && ended_ms > since_ms ? ended_ms : 0

/**
 * Holds alerts during maintenance. Such work often finishes at the last moment, so an outage that outlasts
 * the window is also held until fresh test results can arrive.
 */
export function maintenanceHold(subject: AlertSubject, nowMs: number): AlertHold | null {
  const { current } = subject.maintenance
  const until_ms =
    current?.ends_ms ?? (subject.end === null ? maintenanceEndedMs(subject) + subject.grace_ms : 0)
  if (until_ms <= nowMs) return null
  const until = current?.endless ? {} : { until: isoTime(until_ms) }
  const shown = current === null ? until : { window_id: current.id, ...until }
  return { kind: 'maintenance', until_ms, shown }
}

/** The mass-outage hold, if it applies to this subject. It delays only first alerts, and no warnings. */
export function massOutageHold(
  { incident, customer }: AlertSubject,
  { mass_outage }: RunInput,
): AlertHold | null {
  if (mass_outage === null || incident === null || !holdsCustomer(mass_outage, customer.id)) return null
  const { until_ms, failing, watched } = mass_outage
  return { kind: 'mass_outage', until_ms, counts: { failing, watched } }
}

/** The outage was open when the mass-outage hold delayed its alert, and has ended since. */
export const hasEndedInHold = ({ progress, end, opened_ms }: AlertSubject): boolean =>
  progress.logged_hold?.kind === 'mass_outage' && end !== null && end.at_ms > opened_ms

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
export function escalationStartMs(subject: AlertSubject, input: RunInput): number | null {
  const { from_ms = 0, series } = subject.progress
  if (subject.incident === null || subject.incident.status === 'down')
    return Math.max(series?.since_ms ?? subject.incident?.down_ms ?? subject.opened_ms, from_ms)
  const { kind, at_ms } = unconfirmedNotification(subject, input)
  return kind === 'escalation' ? at_ms : null
}
