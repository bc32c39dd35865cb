/** Report text that the page, the e-mail and the dashboard share. */
import { dateText } from '../../../core/text/dates.ts'
import { several } from '../../../core/text/numbers.ts'
import { outageLength, percent } from '../../../core/text/uptime.ts'
import { type Days, monthOf } from '../../../core/time/days.ts'

const monthName = (ms: number) =>
  new Date(ms).toLocaleDateString('en', { month: 'long', year: 'numeric', timeZone: 'UTC' })

/** `November 2026`, or `3 Nov 2026 to 9 Nov 2026`. */
export function periodText(days: Days): string {
  const { first_day, last_day } = days
  if (monthOf(days) !== null) return monthName(Date.parse(first_day))
  return first_day === last_day ? dateText(first_day) : `${dateText(first_day)} to ${dateText(last_day)}`
}

/** For file names: `2026-11`, or `2026-11-03_2026-11-09`. */
export const periodName = (days: Days): string => monthOf(days) ?? `${days.first_day}_${days.last_day}`

export const lengthText = (lengthS: number): string => outageLength(Math.round(lengthS * 1000))

export const uptimeText = (uptime: number | null): string => (uptime === null ? 'No data' : percent(uptime))

type Verdict = { uptime_target_percent: number | null; target_met: boolean | null }

export function targetText({ uptime_target_percent, target_met }: Verdict): string | null {
  if (uptime_target_percent === null) return null
  const verdict = target_met === null ? '' : target_met ? ' met' : ' missed'
  return `Target of ${uptime_target_percent}\u00a0%${verdict}`
}

export const downtimeText = (downS: number): string => (downS === 0 ? 'None' : `at most ${lengthText(downS)}`)

/** The summary's downtime counts an hour once, however many monitors were down. These times do not. */
const summed = ({ monitors = [] }: { monitors?: readonly unknown[] }): string =>
  monitors.length > 1 ? ', added up over all monitors' : ''

export const doubtText = (report: { unconfirmed_failing_s: number; monitors: readonly unknown[] }) =>
  report.unconfirmed_failing_s === 0
    ? null
    : `Of the downtime, ${lengthText(report.unconfirmed_failing_s)} is unconfirmed${summed(report)}: tests ` +
      'failed, but too briefly or at too few locations.'

type Excluded = Record<`${'maintenance' | 'paused' | 'pending' | 'unobserved' | 'unconfirmed'}_s`, number>

/** Each reason with what it means, and its time in seconds. */
export function excludedTimes(times: Excluded): [string, string, number][] {
  const all: [string, string, number][] = [
    ['Maintenance', 'announced in advance', times.maintenance_s],
    ['Paused', 'monitoring was switched off', times.paused_s],
    ['Setup', 'before the first passed test', times.pending_s],
    ['Unobserved', 'no usable test results', times.unobserved_s],
    ['Unconfirmed', 'too few locations to determine the status', times.unconfirmed_s],
  ]
  return all.filter(([, , lengthS]) => lengthS > 0)
}

/** `Not counted: 1 h (maintenance), 4 min (setup).` */
export function excludedText(times: Excluded & { monitors?: readonly unknown[] }): string | null {
  const parts = excludedTimes(times).map(([reason, , s]) => `${lengthText(s)} (${reason.toLowerCase()})`)
  return parts.length === 0 ? null : `Not counted${summed(times)}: ${parts.join(', ')}.`
}

type Listed = {
  monitors: { id: string; name: string; down_s: number; brief_failures: number; brief_s: number }[]
  incidents: { monitor_id: string; down_s: number }[]
}

/** The downtime that has no row among a report's incidents. With these rows, they add up to the total. */
export function unlistedDowntime({ monitors, incidents }: Listed) {
  const listed = Map.groupBy(incidents, ({ monitor_id }) => monitor_id)
  return monitors.flatMap(({ id, name: monitor_name, down_s, brief_failures, brief_s }) => {
    const listedS = (listed.get(id) ?? []).reduce((sum, one) => sum + one.down_s, 0)
    const rows = [
      { what: `${several(brief_failures, 'brief failure')} without an incident`, down_s: brief_s },
      { what: 'Shorter incidents', down_s: Math.round((down_s - brief_s - listedS) * 1000) / 1000 },
    ]
    return rows.flatMap((row) => (row.down_s > 0 ? { ...row, monitor_id: id, monitor_name } : []))
  })
}

export const correctionsText = ({ corrections_total }: { corrections_total: number }): string | null =>
  corrections_total === 0
    ? null
    : `These figures include ${several(corrections_total, 'correction')} by the operator.`

/** Uptime does not show it, because other messages arrived in between. */
export const lossText = ({ lost_messages }: { lost_messages: number }): string | null =>
  lost_messages === 0
    ? null
    : `Lost mail: ${several(lost_messages, 'accepted test message')} never arrived, outside outages.`
