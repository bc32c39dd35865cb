/** The times of an alert's outage. An alert that has no `outage` counts from the first failed test. */
import type { Outage } from '../history/outage.ts'

export type Timed = { since_ms: number; outage?: Outage }

export const startOf = ({ since_ms, outage }: Timed): number => outage?.start_ms ?? since_ms

/** `endMs`: the end that the alert itself names. */
export const endedOutage = (alert: Timed, endMs: number) => ({
  start_ms: startOf(alert),
  end_ms: alert.outage?.end_ms ?? endMs,
  is_upper_bound: alert.outage?.is_upper_bound ?? false,
  ...(alert.outage?.lost_ms && { lost_ms: alert.outage.lost_ms }),
})
