/** Background work that throws: when it is tried again, and how much of it is named. */
import { minuteMs, secondMs } from '../../../common/durations.ts'

/** The delay doubles with each further failure. */
export const firstRetryMs = secondMs
export const retryMsMax = (delaysAlerts: boolean): number => (delaysAlerts ? 30 * secondMs : 5 * minuteMs)

/** A bug can hit every item of a queue, and each fault is a message. */
export const namedMax = 3

/** `place`: its rank by age among the `count` failing items of its queue, from 1. */
export type FailingWork = {
  queue: string
  item: string
  name: string
  error: string
  delays_alerts: boolean
  /** The customer and contact that `name` names. */
  about_ids: string[]
  place: number
  count: number
}
