/** The size of a mail queue over time. */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { QueueHistory } from '../../contract/reporters/queue-history.ts'
import { amount, several } from '../../core/text/numbers.ts'
import { apiUrl } from '../api/routes.ts'
import { countTicks, timeLabels, timeTicks } from '../charts/ticks.ts'
import { useWidth } from '../charts/use-width.ts'
import { Loaded, Panel } from '../parts/panel.tsx'
import { Segments } from '../parts/segments.tsx'
import { useLoad } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { moment, timeOf } from '../text/time.ts'

const left = 54
const top = 10
const bottom = 194
const height = 220
const lines = { messages: 'all messages', deferred: 'deferred' } as const
const ranges = [
  { value: 6, label: '6 h' },
  { value: 24, label: '24 h' },
  { value: 168, label: '7 d' },
]

type Props = { id: string; reportedAt: string | null; children: ComponentChildren }

export function QueuePanel({ id, reportedAt, children }: Props) {
  const { api } = useSession()
  const [hours, setHours] = useState(24)
  const load = () => api.get(apiUrl('/reporters/:id/history', { id, hours }))
  const range = (
    <Segments legend="Time range" name="hours" options={ranges} value={hours} onChange={setHours} />
  )
  return (
    <Panel title="Queue" tools={range}>
      {children}
      <Loaded of={useLoad(load, `${hours} ${reportedAt}`)} what="the chart">
        {(history) => <Chart history={history} />}
      </Loaded>
    </Panel>
  )
}

function Chart({ history }: { history: QueueHistory }) {
  const { host, width } = useWidth()
  const most = history.steps.toSorted((a, b) => b.messages - a.messages)[0]
  return (
    <>
      <ul class="legend history">
        {Object.entries(lines).map(([name, word]) => (
          <li key={name}>
            <svg class="series-mark" viewBox="0 0 28 12" aria-hidden="true">
              <path class={`queue-${name}`} d="M0 6h28" />
            </svg>
            {word}
          </li>
        ))}
      </ul>
      <div ref={host} class="history">
        <svg width="100%" height={height} aria-hidden="true">
          <Plot history={history} width={width} most={most?.messages ?? 0} />
        </svg>
      </div>
      <p class="quiet small num chart-summary">{summaryOf(most, timeOf(history.to))}</p>
    </>
  )
}

function summaryOf(most: QueueHistory['steps'][number] | undefined, nowMs: number): string {
  if (most === undefined) return 'No figures in this time range.'
  if (most.messages === 0) return 'The queue was empty in every report.'
  const count = `${most.is_partial ? 'at least ' : ''}${several(most.messages, 'message')}`
  return `Highest: ${count} (${moment(most.from, nowMs)}). A gap has no figures.`
}

function Plot({ history, width, most }: { history: QueueHistory; width: number; most: number }) {
  const { steps, step_s } = history
  const fromMs = timeOf(history.from)
  const toMs = timeOf(history.to)
  const ticks = countTicks(most)
  const x = (ms: number) => left + ((ms - fromMs) / (toMs - fromMs)) * (width - left - 4)
  const y = (count: number) => bottom - ((bottom - top) * count) / (ticks.at(-1) ?? 1)
  // A line breaks where reports are missing. `h0` draws an isolated point as a dot.
  const line = (name: keyof typeof lines) =>
    steps.map((step, n) => {
      const goesOn = timeOf(step.from) - timeOf(steps[n - 1]?.from) === step_s * 1000
      return `${goesOn ? 'L' : 'M'}${x(timeOf(step.from))} ${y(step[name])}h0`
    })
  const ticksS = timeTicks(fromMs / 1000, toMs / 1000, Math.max(3, width / 100)).filter(
    (s) => x(s * 1000) < width - 24,
  )
  return (
    <>
      {ticks.map((count) => (
        <g key={count}>
          <path class="grid" d={`M${left} ${y(count)}H${width}`} />
          <text x={left - 6} y={y(count) + 4} text-anchor="end">
            {amount(count)}
          </text>
        </g>
      ))}
      {timeLabels(ticksS, toMs).map((label, n) => (
        <text key={n} x={x((ticksS[n] ?? 0) * 1000)} y={height - 6} text-anchor="middle">
          {label}
        </text>
      ))}
      <path class="queue-messages" d={line('messages').join('')} />
      <path class="queue-deferred" d={line('deferred').join('')} />
    </>
  )
}
