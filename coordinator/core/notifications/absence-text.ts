/** The words of MAILSCOUT WAS DOWN. */
import { formatDuration, minuteMs } from '../../../common/durations.ts'
import { amount, several } from '../text/numbers.ts'
import type { AbsenceAlert, Zoned } from './alert.ts'
import { part } from './sms/compose.ts'
import { type SmsOutline, timeOf } from './sms/outline.ts'

export const absenceDuration = ({ since_ms, until_ms }: AbsenceAlert): string =>
  formatDuration(Math.round((until_ms - since_ms) / minuteMs) * minuteMs)

function untestedText({ monitors, untested }: AbsenceAlert): string {
  if (monitors === 0) return 'No monitor was active'
  if (untested === 0) return 'The probes went on testing'
  const share = untested === monitors ? '' : `${amount(untested)} of `
  return `${share}${several(monitors, 'monitor')} went untested`
}

export function missedText(alert: AbsenceAlert): string {
  const { monitors, untested } = alert
  const unknown = untested > 0 ? ', so an outage in that time may have gone unnoticed' : ''
  const which = untested > 0 ? 'The results of the others' : 'Their results'
  const late = untested < monitors ? ` ${which} are evaluated now, and a past outage gets WAS DOWN.` : ''
  return `${untestedText(alert)}${unknown}.${late}`
}

export function absenceOutline(alert: AbsenceAlert & Zoned): SmsOutline {
  const parts = [
    part('fixed', ` for ${absenceDuration(alert)}`),
    timeOf(' from ', alert.since_ms, alert),
    part('fixed', `${alert.is_clock_jump ? ' (suspended, or a clock step)' : ''}. ${untestedText(alert)}`),
    ...(alert.untested < alert.monitors ? [part('note', '. A past outage gets WAS DOWN')] : []),
  ]
  return { keyword: 'MAILSCOUT WAS DOWN', parts }
}
