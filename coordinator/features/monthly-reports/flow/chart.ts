/** The median and 95th percentile of each day as inline SVG. Its labels are HTML, so they do not shrink. */

import { dateText } from '../../../core/text/dates.ts'
import { measured } from '../../../core/text/numbers.ts'
import { type Html, html } from '../../../helpers/html.ts'
import type { MonthlyReport } from '../contract/monthly-reports.ts'

type Day = MonthlyReport['delivery']['days'][number]

const gridSteps = 4
const datesShown = 4

/** The smallest round step at which the grid covers `highestMs`. Steps above 30 s are whole minutes. */
function stepFor(highestMs: number): number {
  const unitMs = highestMs / gridSteps > 30_000 ? 60_000 : 1
  const least = Math.max(1, highestMs / gridSteps / unitMs)
  const power = 10 ** Math.floor(Math.log10(least))
  return unitMs * power * ([1, 2, 3, 5].find((factor) => factor * power >= least) ?? 10)
}

/** A day without a passed test breaks the line. `h0` draws an isolated day as a dot. */
function pathOf(days: readonly Day[], line: 'p50_ms' | 'p95_ms', topMs: number): string {
  const point = (day: Day, n: number) => {
    const ms = day[line]
    if (ms === null) return ''
    const at = `${(((n + 0.5) / days.length) * 1000).toFixed(1)} ${(100 - (ms / topMs) * 100).toFixed(1)}`
    return (days[n - 1]?.[line] ?? null) === null ? `M${at}h0` : `L${at}`
  }
  return days.map(point).join('')
}

export function chart({ days }: MonthlyReport['delivery'], title: string): Html {
  const highestMs = Math.max(...days.map(({ p95_ms }) => p95_ms ?? 0))
  const stepMs = stepFor(highestMs)
  const levels = Array.from({ length: gridSteps + 1 }, (_, n) => n)
  const topMs = stepMs * gridSteps
  const shown = Math.min(datesShown, days.length)
  const dates = levels
    .slice(0, shown)
    .map((n) => days[Math.floor(((n + 0.5) / shown) * days.length)]?.date ?? '')
  const label = `${title} by day. The highest 95th percentile is ${measured(highestMs)}.`
  return html`<figure class="chart" role="img" aria-label="${label}">
<div class="scale">${levels.map((n) => html`<span>${n === 0 ? 0 : measured(n * stepMs)}</span>`)}</div>
<svg viewBox="0 0 1000 100" preserveAspectRatio="none">
<path class="grid" d="${levels.map((n) => `M0 ${(n * 100) / gridSteps}h1000`)}"/>
<path class="p95" d="${pathOf(days, 'p95_ms', topMs)}"/>
<path class="p50" d="${pathOf(days, 'p50_ms', topMs)}"/>
</svg>
<div class="dates">${dates.map((date) => html`<span>${dateText(date).replace(/ \d+$/, '')}</span>`)}</div>
</figure>`
}
