/** Messages by day, stacked by what became of them. */
import { dayMs } from '../../../common/durations.ts'
import { dateText } from '../../core/text/dates.ts'
import { amount } from '../../core/text/numbers.ts'
import { countDays } from '../../core/time/days.ts'
import type { ReportSummary } from '../../features/aggregate-reports/contract/summary.ts'
import { addDays, sumOf } from '../../features/aggregate-reports/core/report.ts'
import { countTicks } from '../charts/ticks.ts'
import { useWidth } from '../charts/use-width.ts'

type Day = ReportSummary['days'][number]

const left = 64
const top = 10
const bottom = 174
const height = 200

/** From the bottom up, so that own failures share a baseline. */
const parts = [
  { name: 'own', word: 'own mail failed', of: (day: Day) => day.failed.own },
  { name: 'passed', word: 'passed', of: (day: Day) => day.passed },
  {
    name: 'other',
    word: 'other mail failed',
    of: ({ failed }: Day) => failed.unconfirmed + failed.forwarded + failed.forged,
  },
]

const totalOf = (day: Day): number => sumOf(parts, (part) => part.of(day))

export function DailyChart({ summary }: { summary: ReportSummary }) {
  const { host, width } = useWidth()
  const { first_day, days } = summary
  const count = countDays(summary)
  const dayPx = (width - left) / count
  const ticks = countTicks(Math.max(...days.map(totalOf)))
  const x = (date: string) => left + ((Date.parse(date) - Date.parse(first_day)) / dayMs) * dayPx
  const y = (messages: number) => bottom - ((bottom - top) * messages) / (ticks.at(-1) ?? 1)
  const labelEvery = Math.ceil(80 / dayPx)
  const labeled = Array.from({ length: Math.ceil(count / labelEvery) }, (_, n) =>
    addDays(first_day, n * labelEvery),
  )
  return (
    <div>
      <ul class="legend daily">
        {parts.map(({ name, word }) => (
          <li key={name}>
            <svg class="series-mark series-mark-small" viewBox="0 0 12 12" aria-hidden="true">
              <path class={name} d="M0 0h12v12H0z" />
            </svg>
            {word}
          </li>
        ))}
      </ul>
      <div ref={host} class="daily">
        <svg
          width="100%"
          height={height}
          role="img"
          aria-label="Messages by day. The senders below have the figures."
        >
          {ticks.map((tick) => (
            <g key={tick}>
              <path class="grid" d={`M${left} ${y(tick)}H${width}`} />
              <text x={left - 6} y={y(tick) + 4} text-anchor="end">
                {tick.toLocaleString('en', { notation: tick >= 1e6 ? 'compact' : 'standard' })}
              </text>
            </g>
          ))}
          {labeled
            .filter((date) => x(date) < width - 24)
            .map((date) => (
              <text key={date} x={x(date) + dayPx / 2} y={height - 6} text-anchor="middle">
                {dateText(date).replace(/ \d+$/, '')}
              </text>
            ))}
          {days.map((day) => (
            <Bar key={day.date} day={day} x={x(day.date)} width={dayPx} y={y} />
          ))}
        </svg>
      </div>
    </div>
  )
}

type BarProps = { day: Day; x: number; width: number; y: (messages: number) => number }

function Bar({ day, x, width, y }: BarProps) {
  const figures = parts.map(({ word, of }) => `${amount(of(day))} ${word}`)
  const gap = width > 4 ? width / 5 : 0
  return (
    <g>
      <title>{`${dateText(day.date)}: ${figures.join(', ')}`}</title>
      {parts.map(({ name, of }, n) => {
        const below = sumOf(parts.slice(0, n), (part) => part.of(day))
        const upper = y(below + of(day))
        return (
          <rect
            key={name}
            class={name}
            x={x + gap / 2}
            width={width - gap}
            y={upper}
            height={y(below) - upper}
          />
        )
      })}
    </g>
  )
}
