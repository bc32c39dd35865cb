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

/** This time is neither uptime nor downtime, but the uptime figure would mislead without it. */
export const doubtText = ({ unconfirmed_failing_s }: { unconfirmed_failing_s: number }): string | null =>
  unconfirmed_failing_s === 0
    ? null
    : `Not counted: for ${lengthText(unconfirmed_failing_s)}, every test failed but too few locations ` +
      'were available to confirm an outage.'

/** Uptime does not show it, because other messages arrived in between. */
export const lossText = ({ lost_messages }: { lost_messages: number }): string | null =>
  lost_messages === 0
    ? null
    : `Lost mail: ${several(lost_messages, 'accepted test message')} never arrived, outside outages.`
