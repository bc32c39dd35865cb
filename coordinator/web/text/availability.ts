/** Uptime as one figure, and in detail as a range, because an outage begins and ends between two tests. */
import { formatDuration, hourMs, minuteMs } from '../../../common/durations.ts'
import { isTelling, percent } from '../../core/text/uptime.ts'
import type { Availability } from '../api/resources.ts'
import { howLong, timeOf } from './time.ts'

type Known = Availability | null | undefined

/** The lower bound, as in reports. Null if there is too little data. */
export function uptimeOf(found: Known): number | null {
  const { availability_min: min = null, availability_max: max = null } = found ?? {}
  return min === null || max === null || !isTelling(min, max) ? null : min
}

export function uptimeFigure(found: Known): string {
  const uptime = uptimeOf(found)
  if (uptime !== null) return percent(uptime)
  return found?.observed_s ? 'Too little data' : '–'
}

export type AvailabilityText = {
  /** Unconfirmed time in which every test failed. Shown first, so the rest does not read as "all fine". */
  doubt: string | null
  text: string
  /** Time that is excluded from uptime. */
  leftOut: string | null
}

/**
 * `99.93–99.95 % uptime in the last 30 days, 2 outages`. After an unconfirmed outage, it is preceded by
 * `Unconfirmed outage: every test failed for 2 h`.
 */
export function availabilityText(found: Availability): AvailabilityText {
  const { availability_min, availability_max, outages, pending_s, observed_s, unconfirmed_failing_s } = found
  const isFailure = unconfirmed_failing_s > 0
  const doubt = isFailure
    ? `Unconfirmed outage: every test failed for ${howLong(unconfirmed_failing_s * 1000)}`
    : null
  if (availability_min === null || availability_max === null)
    return {
      doubt,
      text: isFailure ? 'No other uptime data' : 'No uptime data yet',
      leftOut: null,
    }
  const days = Math.round((timeOf(found.to) - timeOf(found.from)) / (24 * hourMs))
  const asked = days === 1 ? 'in the last day' : `in the last ${days} days`
  const observed = `in the ${formatDuration(observed_s * 1000)}`
  const unevaluatedS = found.unconfirmed_s + found.unobserved_s
  const evaluated = unevaluatedS * 1000 > hourMs ? `${observed} that could be evaluated` : asked
  const period = pending_s * 1000 > hourMs ? `${observed} observed so far` : evaluated
  const counted = outages === 0 ? 'no outages' : outages === 1 ? '1 outage' : `${outages} outages`
  const text = `${percent(availability_min, availability_max)} uptime ${period}, ${counted}`
  if (!isFailure) return { doubt, text, leftOut: leftOutText(found) }
  return {
    doubt,
    text: outages === 0 ? `No other outages ${period}` : `Otherwise ${text}`,
    leftOut: leftOutText(found),
  }
}

function leftOutText({
  maintenance_s,
  paused_s,
  unobserved_s,
  unconfirmed_s,
  unconfirmed_failing_s,
}: Availability): string | null {
  const parts: [number, string][] = [
    [maintenance_s, 'of maintenance'],
    [paused_s, 'paused'],
    [unobserved_s, 'unobserved'],
    [unconfirmed_s - unconfirmed_failing_s, 'unconfirmed'],
  ]
  const excluded = parts
    .filter(([s]) => s * 1000 >= minuteMs)
    .map(([s, what]) => `${formatDuration(s * 1000)} ${what}`)
  return excluded.length === 0 ? null : `excluding ${excluded.join(' and ')}`
}
