/** The messages that close or update what a destination was told earlier. */
import type { NotificationKind } from './alert.ts'

/** `past` replaces the recovery notification if the alert may not have arrived. */
export const incidentEndKinds: readonly NotificationKind[] = ['resolved', 'past', 'unconfirmed_resolved']

export const endsOutage = (kind: NotificationKind): boolean =>
  incidentEndKinds.includes(kind) || kind === 'blind_resolved'

const otherKinds: readonly NotificationKind[] = [
  // Otherwise PagerDuty would go on escalating.
  'acknowledged',
  'warning_cleared',
  'fault_over',
  'unreached_over',
]

/** Only these still go to a destination that has been removed. */
export const isFollowUp = (kind: NotificationKind): boolean => endsOutage(kind) || otherKinds.includes(kind)
