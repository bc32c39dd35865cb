/** Uptime as one figure, and in detail as a range, because an outage begins and ends between two tests. */
import { formatDuration, hourMs, minuteMs } from '../../../common/durations.ts'
import { isTelling, outageLength, percent } from '../../core/text/uptime.ts'
import type { Availability } from '../api/resources.ts'
import { timeOf } from './time.ts'

type Known = Availability | null | undefined

/** The lower bound, as in reports. Null if there is too little data. */
export function uptimeOf(found: Known): number | null {
  if (!found || found.availability_min === null || found.availability_max === null) return null
  const { availability_min: min, availability_max: max, unconfirmed_failing_s, observed_s } = found
  return isTelling(min, max, unconfirmed_failing_s, observed_s) ? min : null
}

export function uptimeFigure(found: Known): string {
  const uptime = uptimeOf(found)
  if (uptime !== null) return percent(uptime)
  return found?.observed_s ? 'Too little data' : '–'
}

export type AvailabilityText = {
  /** The part of the downtime that no quorum confirmed. */
  doubt: string | null
  text: string
  /** Time that is excluded from uptime. */
  leftOut: string | null
}

/** `99.93–99.95 % uptime in the last 30 days, 2 outages` */
export function availabilityText(found: Availability): AvailabilityText {
  const { availability_min, availability_max, outages, pending_s, observed_s, unconfirmed_failing_s } = found
  if (availability_min === null || availability_max === null)
    return { doubt: null, text: 'No uptime data yet', leftOut: null }
  const doubt =
    unconfirmed_failing_s > 0
      ? `Includes up to ${outageLength(unconfirmed_failing_s * 1000)} of unconfirmed failures`
      : null
  const days = Math.round((timeOf(found.to) - timeOf(found.from)) / (24 * hourMs))
  const asked = days === 1 ? 'in the last day' : `in the last ${days} days`
  const observed = `in the ${formatDuration(observed_s * 1000)}`
  const unevaluatedS = found.unconfirmed_s + found.unobserved_s
  const evaluated = unevaluatedS * 1000 > hourMs ? `${observed} that could be evaluated` : asked
  const period = pending_s * 1000 > hourMs ? `${observed} observed so far` : evaluated
  const counted = outages === 0 ? 'no outages' : outages === 1 ? '1 outage' : `${outages} outages`
  const text = `${percent(availability_min, availability_max)} uptime ${period}, ${counted}`
  return { doubt, text, leftOut: leftOutText(found) }
}

function leftOutText({ maintenance_s, paused_s, unobserved_s, unconfirmed_s }: Availability): string | null {
  const parts: [number, string][] = [
    [maintenance_s, 'of maintenance'],
    [paused_s, 'paused'],
    [unobserved_s, 'unobserved'],
    [unconfirmed_s, 'unconfirmed'],
  ]
  const excluded = parts
    .filter(([s]) => s * 1000 >= minuteMs)
    .map(([s, what]) => `${formatDuration(s * 1000)} ${what}`)
  return excluded.length === 0 ? null : `excluding ${excluded.join(' and ')}`
}
