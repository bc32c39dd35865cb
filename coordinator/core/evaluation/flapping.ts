/**
 * When mail comes and goes, the customer gets at most three notices in any hour. An outage that opens with
 * two notices behind it in that hour makes the monitor unstable: its incident stays open until mail has
 * returned steadily. The first word of trouble is never held back; only the all-clear waits.
 */
import type { Effect, Evidence, Moment, OpenIncident } from './evidence.ts'

/**
 * Notices are counted over this window: those that the customer was given, not what maintenance held back.
 */
export const notificationWindowMs = 60 * 60_000
/** Mail must have returned for this long before an unstable monitor is well. */
const steadyMs = 30 * 60_000

/** With this many notices behind it in the window, an outage is one of a series. */
const notificationsOfSeries = 2

type Told = Pick<Evidence, 'told_ms'>

const recent = ({ told_ms }: Told, nowMs: number): number[] =>
  told_ms.filter((atMs) => atMs > nowMs - notificationWindowMs)

/**
 * Whether an incident that opens now is one of a series. In a series an outage that is already over wakes
 * nobody: the hour's third notice is kept for the next one that goes on.
 */
export const isSeries = (told: Told, nowMs: number): boolean =>
  recent(told, nowMs).length >= notificationsOfSeries

/** The most notices that the customer gets in any hour. */
const notificationsMax = 3

/** From when on the hour has room for another notice. Only that of an unconfirmed outage may wait for it. */
export function roomForNotificationMs(told: Told, nowMs: number): number {
  const earliest = recent(told, nowMs)[notificationsMax - 1]
  return earliest === undefined ? nowMs : earliest + notificationWindowMs
}

/**
 * An outage that the customer has not been told of yet is unstable only because of earlier notices. Once they
 * are an hour old, it is like any other.
 */
export const isSeriesOver = (
  incident: Pick<OpenIncident, 'flapping'>,
  evidence: Pick<Evidence, 'told_ms' | 'incident_told'>,
  nowMs: number,
): boolean => incident.flapping && !evidence.incident_told && !isSeries(evidence, nowMs)

/**
 * When the all-clear may be sent, if mail keeps returning until then: as the second notice of an hour at
 * most, so that the next outage can be the third; for an unstable monitor, after half an hour of working
 * mail. An incident that the customer was not told of ends at once, or the end of maintenance would report an
 * outage that is over. `wellSinceMs`: since when the votes have said without a break that it is over.
 */
export function recoveryMs(
  incident: Pick<OpenIncident, 'flapping'>,
  { told_ms, incident_told }: Pick<Evidence, 'told_ms' | 'incident_told'>,
  wellSinceMs: number,
): number {
  if (!incident_told) return wellSinceMs
  const secondNewestMs = told_ms[1]
  const roomMs = secondNewestMs === undefined ? wellSinceMs : secondNewestMs + notificationWindowMs
  return Math.max(roomMs, wellSinceMs + (incident.flapping ? steadyMs : 0))
}

/**
 * The earliest all-clear of an incident that is reported now: when it would come if mail returned at once.
 */
export const earliestRecoveryMs = (
  incident: Pick<OpenIncident, 'flapping'>,
  earlierMs: readonly number[],
  nowMs: number,
): number => recoveryMs(incident, { told_ms: [nowMs, ...earlierMs], incident_told: true }, nowMs)

/** The evidence with the notices that these effects give the customer. */
export const withNotifications = <T extends Told>(
  evidence: T,
  effects: readonly Effect[],
  nowMs: number,
): T => {
  const told = effects.filter(
    (effect) =>
      effect.kind === 'confirm_incident' ||
      (effect.kind === 'past_incident' && !effect.withheld) ||
      (effect.kind === 'resolve_incident' && effect.well_since_ms !== null) ||
      (effect.kind === 'open_incident' && effect.incident_kind === 'down'),
  )
  return told.length === 0
    ? evidence
    : { ...evidence, told_ms: [...told.map(() => nowMs), ...evidence.told_ms] }
}

/** The same moment after these effects: what is judged next counts their notices. */
export const afterNotifications = (moment: Moment, effects: readonly Effect[]): Moment => ({
  ...moment,
  evidence: withNotifications(moment.evidence, effects, moment.nowMs),
})
