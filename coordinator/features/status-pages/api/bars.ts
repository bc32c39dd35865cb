/** One bar for each day. Bars differ in height and pattern too, and the bad days are also listed as text. */

import { dateText } from '../../../core/text/dates.ts'
import { isTelling, outageLength, percent } from '../../../core/text/uptime.ts'
import { type Html, html } from '../../../helpers/html.ts'
import type { PublicDay, PublicMonitor } from '../contract/public-status.ts'

const legendText = {
  up: 'No downtime',
  brief: 'Under 15 min down',
  down: '15 min or more down',
  unsure: 'Unconfirmed failures',
  none: 'No data',
}
type Look = keyof typeof legendText
const briefS = 15 * 60

function describe({ date, uptime, down_s, unconfirmed_s }: PublicDay): { look: Look; text: string } {
  const as = (look: Look, text: string) => ({ look, text: `${dateText(date)}: ${text}` })
  if (uptime === null) return as('none', 'no data')
  if (down_s === 0) return as('up', 'no downtime')
  const length = outageLength(down_s * 1000)
  if (unconfirmed_s === down_s)
    return as('unsure', `checks failed for up to ${length}, but no outage was confirmed`)
  return as(down_s < briefS ? 'brief' : 'down', `down for up to ${length}`)
}

const daysText = (count: number): string => `${count} ${count === 1 ? 'day' : 'days'}`

function uptimeText({ uptime, uptime_max, unconfirmed_s, observed_s }: PublicMonitor): string {
  if (uptime === null || uptime_max === null) return 'No uptime figure'
  return isTelling(uptime, uptime_max, unconfirmed_s, observed_s)
    ? `${percent(uptime)} uptime`
    : 'Too little data'
}

function leftOut({ uptime, maintenance_s, unchecked_s }: PublicMonitor): Html | null {
  const parts = [
    ...(maintenance_s > 0 ? [`${outageLength(maintenance_s * 1000)} of maintenance`] : []),
    ...(unchecked_s > 0 ? [`${outageLength(unchecked_s * 1000)} without checks`] : []),
  ]
  return uptime === null || parts.length === 0
    ? null
    : html`<p class="left-out">Not counted: ${parts.join(' and ')}</p>`
}

export function bars(monitor: PublicMonitor): Html {
  const days = monitor.days.map(describe)
  const bad = days.filter(({ look }) => look !== 'up' && look !== 'none').toReversed()
  const empty = days.filter(({ look }) => look === 'none').length
  const label = `Last ${days.length} days: ${bad.length} with problems, ${empty} without data`
  const list = html`<details><summary>${daysText(bad.length)} with problems</summary>
<ul>${bad.map(({ text }) => html`<li>${text}</li>`)}</ul></details>`
  const drawn = days.map(({ look, text }) => html`<i class="${look}" title="${text}"></i>`)
  return html`<div class="bars" role="img" aria-label="${label}">${drawn}</div>
<p class="axis"><span>${days.length} days ago</span>
<b>${uptimeText(monitor)}</b>
<span>Today</span></p>
${leftOut(monitor)}
${bad.length === 0 ? null : list}`
}

export function legend(monitors: readonly PublicMonitor[]): Html {
  const hasUnsure = monitors.some(({ unconfirmed_dates }) => unconfirmed_dates.length > 0)
  const looks = Object.entries(legendText).filter(([look]) => look !== 'unsure' || hasUnsure)
  const items = looks.map(([look, text]) => html`<li><i class="${look}"></i>${text}</li>`)
  return html`<ul class="legend" aria-label="Legend">${items}</ul>`
}
