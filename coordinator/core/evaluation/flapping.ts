/**
 * A monitor sends at most three notifications in any hour. An outage that follows two notifications within an
 * hour is flapping: its incident stays open until tests have passed for a while. The first alert is never
 * delayed, only the recovery notification.
 */
import type { Effect, Evidence, Moment, OpenIncident } from './evidence.ts'

/** Only notifications that were sent count in this window, not those that maintenance suppressed. */
export const notificationWindowMs = 60 * 60_000
/** Tests must pass for this long before a flapping monitor recovers. */
const steadyMs = 30 * 60_000

/** An outage is flapping if it follows this many notifications within the window. */
const flappingThreshold = 2

type NotificationHistory = Pick<Evidence, 'notified_ms'>

const recent = ({ notified_ms }: NotificationHistory, nowMs: number): number[] =>
  notified_ms.filter((atMs) => atMs > nowMs - notificationWindowMs)

/**
 * Whether an incident that opens now is flapping. If so, a past outage is not notified, because the hour's
 * third notification is reserved for an ongoing outage.
 */
export const isFlapping = (notified: NotificationHistory, nowMs: number): boolean =>
  recent(notified, nowMs).length >= flappingThreshold

const notificationsMax = 3

/** When the hourly limit allows another notification. Only alerts about unconfirmed outages wait for this. */
export function notificationAllowedMs(notified: NotificationHistory, nowMs: number): number {
  const earliest = recent(notified, nowMs)[notificationsMax - 1]
  return earliest === undefined ? nowMs : earliest + notificationWindowMs
}

/** An incident not yet notified stops flapping once the earlier notifications are an hour old. */
export const isFlappingOver = (
  incident: Pick<OpenIncident, 'flapping'>,
  evidence: Pick<Evidence, 'notified_ms' | 'incident_notified'>,
  nowMs: number,
): boolean => incident.flapping && !evidence.incident_notified && !isFlapping(evidence, nowMs)

/**
 * When the recovery notification may be sent, if tests keep passing from `passingSinceMs` on. It must be at
 * most the second notification in an hour, so that the next outage can be the third. A flapping monitor must
 * also pass for half an hour. An incident that was never notified ends at once; otherwise the end of
 * maintenance would trigger an alert for an outage that is over.
 */
export function recoveryMs(
  incident: Pick<OpenIncident, 'flapping'>,
  { notified_ms, incident_notified }: Pick<Evidence, 'notified_ms' | 'incident_notified'>,
  passingSinceMs: number,
): number {
  if (!incident_notified) return passingSinceMs
  const secondNewestMs = notified_ms[1]
  const allowedMs = secondNewestMs === undefined ? passingSinceMs : secondNewestMs + notificationWindowMs
  return Math.max(allowedMs, passingSinceMs + (incident.flapping ? steadyMs : 0))
}

/** When the recovery notification would be sent if the alert went out now and tests passed at once. */
export const earliestRecoveryMs = (
  incident: Pick<OpenIncident, 'flapping'>,
  earlierMs: readonly number[],
  nowMs: number,
): number => recoveryMs(incident, { notified_ms: [nowMs, ...earlierMs], incident_notified: true }, nowMs)

/** Adds the notifications that these effects cause to the evidence. */
export const withNotifications = <T extends NotificationHistory>(
  evidence: T,
  effects: readonly Effect[],
  nowMs: number,
): T => {
  const notified = effects.filter(
    (effect) =>
      effect.kind === 'confirm_incident' ||
      (effect.kind === 'past_incident' && !effect.withheld) ||
      (effect.kind === 'resolve_incident' && effect.well_since_ms !== null) ||
      (effect.kind === 'open_incident' && effect.incident_kind === 'down'),
  )
  return notified.length === 0
    ? evidence
    : { ...evidence, notified_ms: [...notified.map(() => nowMs), ...evidence.notified_ms] }
}

/** The same moment after these effects, so that the next evaluation step counts their notifications. */
export const afterNotifications = (moment: Moment, effects: readonly Effect[]): Moment => ({
  ...moment,
  evidence: withNotifications(moment.evidence, effects, moment.nowMs),
})
