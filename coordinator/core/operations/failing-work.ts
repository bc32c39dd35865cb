/** Background work that throws: when it is tried again, and how it is put to the operator. */
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { several } from '../text/numbers.ts'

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
  place: number
  count: number
}

/** `subject` is the same for as long as it is about the same thing. */
export function describeFailingWork({ queue, item, name, error, place, count }: FailingWork) {
  const others = count - place
  return place <= namedMax || others === 0
    ? { subject: `${queue} ${item}`, name, text: `It keeps failing: ${error}` }
    : {
        subject: `${queue} ${item}`,
        name: `${name} and ${several(others, 'other')}`,
        text: `They keep failing, the first with: ${error}`,
      }
}
