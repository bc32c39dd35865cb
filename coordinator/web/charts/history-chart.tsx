/** A chart of percentiles per time step, with gaps shaded in the background. */
import { useMemo, useState } from 'preact/hooks'
import type { History } from '../api/resources.ts'
import { figuresText, gapMarks, gapsBetween } from '../text/history.ts'
import { moment, seconds, timeOf } from '../text/time.ts'
import { roundTripLabel, roundTripTicks, timeLabels, timeTicks, type YScale } from './ticks.ts'
import { useWidth } from './use-width.ts'

const left = 54
const top = 22
const bottom = 274
const height = 300
const lines = { p50_ms: 'median', p95_ms: '95 %', p99_ms: '99 %' } as const

export function HistoryChart({ history, scale }: { history: History; scale: YScale }) {
  const { host, width } = useWidth()
  const fromMs = timeOf(history.from)
  const stepMs = history.step_s * 1000
  const count = Math.ceil((timeOf(history.to) - fromMs) / stepMs)
  const stepPx = (width - left) / count
  const x = (ms: number) => left + ((ms - fromMs) / stepMs) * stepPx
  const [chosen, choose] = useState(Number.POSITIVE_INFINITY)
  const index = Math.max(0, Math.min(count - 1, chosen))
  const text = stepText(history, fromMs + index * stepMs)
  const plot = useMemo(
    () => <Plot history={history} scale={scale} width={width} x={x} />,
    [history, scale, width],
  )
  const point = ({ clientX }: PointerEvent) =>
    choose(Math.floor((clientX - (host.current?.getBoundingClientRect().left ?? 0) - left) / stepPx))
  const press = (event: KeyboardEvent) => {
    const next = { ArrowLeft: index - 1, ArrowRight: index + 1, Home: 0, End: count }[event.key]
    if (next === undefined) return
    event.preventDefault()
    choose(next)
  }
  return (
    <>
      <ul class="legend history">
        {Object.entries({ ...lines, failed: 'failed tests' }).map(([name, word]) => (
          <li key={name}>
            <svg class="series-mark" viewBox="0 0 28 12" aria-hidden="true">
              <path class={name} d={name === 'failed' ? 'M22 2v8' : 'M0 6h28'} />
            </svg>
            {word}
          </li>
        ))}
      </ul>
      <div
        ref={host}
        class="history"
        role="slider"
        tabIndex={0}
        aria-label="Position in the chart"
        aria-valuemax={count - 1}
        aria-valuenow={index}
        aria-valuetext={text}
        onPointerMove={point}
        onPointerDown={point}
        onKeyDown={press}
      >
        <svg width="100%" height={height} aria-hidden="true">
          {plot}
          <path class="cursor" d={`M${left + (index + 0.5) * stepPx} 0V${bottom}`} />
        </svg>
      </div>
      <p class="quiet small num chart-summary">{text}</p>
    </>
  )
}

function stepText({ steps, gaps, step_s, to }: History, startMs: number): string {
  const step = steps.find(({ from }) => timeOf(from) === startMs)
  const reasons = gapsBetween(gaps, startMs, startMs + step_s * 1000).map(({ text }) => text)
  const details = [step ? figuresText(step) : 'no tests', ...reasons].join('; ')
  return `${seconds(step_s)} from ${moment(startMs, timeOf(to))}: ${details}.`
}

type PlotProps = { history: History; scale: YScale; width: number; x: (ms: number) => number }

function Plot({ history: { steps, gaps, untested, step_s, from, to }, scale, width, x }: PlotProps) {
  const timed = steps.filter(({ p50_ms }) => p50_ms !== null)
  const maxMs = 1.25 * Math.max(10, ...timed.map(({ p99_ms }) => p99_ms ?? 0))
  const minMs =
    scale === 'log' ? Math.max(1, Math.min(maxMs / 4, ...timed.map(({ p50_ms }) => (p50_ms ?? 0) / 1.5))) : 0
  const scaled = (ms: number) => (scale === 'log' ? Math.log(Math.max(1, ms / minMs)) : ms)
  const y = (ms: number) => bottom - ((bottom - top) * scaled(ms)) / scaled(maxMs)
  const middle = (step: { from: string }) => x(timeOf(step.from) + step_s * 500)
  const stepMs = step_s * 1000
  // For each untested period, the start of the step whose incoming line segment would cross it.
  const broken = new Set(
    untested.map((gap) => Math.round((timeOf(gap.from) + timeOf(gap.to)) / 2 / stepMs) * stepMs),
  )
  // A line also breaks at a step without timings. `h0` draws an isolated point as a dot.
  const line = (name: keyof typeof lines) =>
    timed.map((step, n) => {
      const startMs = timeOf(step.from)
      const goesOn = startMs - timeOf(timed[n - 1]?.from) === stepMs && !broken.has(startMs)
      return `${goesOn ? 'L' : 'M'}${middle(step)} ${y(step[name] ?? 0)}h0`
    })
  const ticksS = timeTicks(timeOf(from) / 1000, timeOf(to) / 1000, Math.max(3, width / 100)).filter(
    (s) => x(s * 1000) < width - 24,
  )
  return (
    <>
      {gaps.map((gap) => {
        const { tone, word } = gapMarks[gap.reason]
        const start = x(timeOf(gap.from))
        const length = x(timeOf(gap.to)) - x(timeOf(gap.from))
        return (
          <g key={gap.from} class={`tone-${tone}`}>
            <rect x={start} width={Math.max(2, length)} height={bottom} />
            {length > word.length * 7 && (
              <text x={start + length / 2} y={top} text-anchor="middle">
                {word}
              </text>
            )}
          </g>
        )
      })}
      {roundTripTicks(minMs, maxMs, 7, scale).map((ms) => (
        <g key={ms}>
          <path class="grid" d={`M${left} ${y(ms)}H${width}`} />
          <text x={left - 6} y={y(ms) + 4} text-anchor="end">
            {roundTripLabel(ms)}
          </text>
        </g>
      ))}
      {timeLabels(ticksS, timeOf(to)).map((label, n) => (
        <text key={n} x={x((ticksS[n] ?? 0) * 1000)} y={height - 6} text-anchor="middle">
          {label}
        </text>
      ))}
      {(['p99_ms', 'p95_ms', 'p50_ms'] as const).map((name) => (
        <path key={name} class={name} d={line(name).join('')} />
      ))}
      <path
        class="failed"
        d={steps.map((step) => (step.failed > 0 ? `M${middle(step)} 2v7` : '')).join('')}
      />
    </>
  )
}
