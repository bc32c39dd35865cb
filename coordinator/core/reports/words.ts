/** What the page, the e-mail and the dashboard all say of a report. */
import { formatDuration } from '../../../common/durations.ts'
import { dateWords } from '../text/dates.ts'
import { percent } from '../text/uptime.ts'
import { type Days, monthOf } from './period.ts'

const monthName = new Intl.DateTimeFormat('en', { month: 'long', year: 'numeric', timeZone: 'UTC' })

/** `November 2026`, or `3 Nov 2026 to 9 Nov 2026`. */
export function periodWords(days: Days): string {
  const { first_day, last_day } = days
  if (monthOf(days) !== null) return monthName.format(Date.parse(first_day))
  return first_day === last_day ? dateWords(first_day) : `${dateWords(first_day)} to ${dateWords(last_day)}`
}

/** For file names: `2026-11`, or `2026-11-03_2026-11-09`. */
export const periodName = (days: Days): string => monthOf(days) ?? `${days.first_day}_${days.last_day}`

/** Any time at all is at least a second, so that downtime never reads as none. */
export const lengthWords = (lengthS: number): string => formatDuration(Math.ceil(lengthS) * 1000)

export const uptimeWords = (uptime: number | null): string => (uptime === null ? 'No data' : percent(uptime))

type Verdict = { uptime_target_percent: number | null; target_met: boolean | null }

export function targetWords({ uptime_target_percent, target_met }: Verdict): string | null {
  if (uptime_target_percent === null) return null
  const verdict = target_met === null ? '' : target_met ? ' met' : ' missed'
  return `Target of ${uptime_target_percent}\u00a0%${verdict}`
}

/** That time is neither uptime nor downtime, but the figure must not be read without it. */
export const doubtWords = ({ unconfirmed_failing_s }: { unconfirmed_failing_s: number }): string | null =>
  unconfirmed_failing_s === 0
    ? null
    : `Not counted: for ${lengthWords(unconfirmed_failing_s)}, every test failed but too few locations ` +
      'were available to confirm an outage.'
