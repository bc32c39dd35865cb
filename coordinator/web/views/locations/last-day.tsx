/** A probe's tests of the last day: the totals, and a bar for each hour. */
import type { HourlyProbeSummary } from '../../../contract/fleet/probe-summaries.ts'
import { amount, measured, several } from '../../../core/text/numbers.ts'
import { Panel } from '../../parts/panel.tsx'
import { type Column, Table } from '../../parts/table.tsx'
import { Age } from '../../parts/time.tsx'
import { clockTime, zonedTime } from '../../text/time.ts'
import { PassRateNote } from './facts.tsx'
import { passRate } from './text.ts'

type Hour = HourlyProbeSummary['hours'][number]

/** From the bottom of a bar. Each has its own pattern, so that colour is not the only cue. */
const parts: { look: string; label: string; of: (hour: Hour) => number }[] = [
  { look: 'hour-passed', label: 'Passed', of: (hour) => hour.passed },
  { look: 'hour-failed-here', label: 'Failed only from this probe', of: (hour) => hour.failed_here },
  { look: 'hour-failed', label: 'Other failures', of: (hour) => hour.failed - hour.failed_here },
  { look: 'hour-not-run', label: 'Not run', of: (hour) => hour.not_run },
]
const hoursPerLabel = 6

const testsIn = ({ passed, failed, not_run }: Omit<Hour, 'start_at'>): number => passed + failed + not_run

const columns: Column<Hour>[] = [
  { label: 'Hour', cell: ({ start_at }) => zonedTime(start_at) },
  ...parts.map(({ label, of }) => ({ label, isFigure: true, cell: (hour: Hour) => amount(of(hour)) })),
  { label: 'Latency', isFigure: true, cell: ({ p50_ms }) => measured(p50_ms) },
]

export function LastDay({ probe }: { probe: HourlyProbeSummary }) {
  const { last_day: day, hours, monitors, counted_at } = probe
  const title = 'Last 24 hours'
  if (day === null || testsIn(day) === 0)
    return (
      <Panel title={title}>
        <p class="quiet">{day?.complete ? 'It has reported no tests.' : 'Its tests are being counted.'}</p>
      </Panel>
    )
  const age = (
    <span class="quiet small">
      Counted <Age time={counted_at} />
    </span>
  )
  return (
    <Panel title={title} tools={age}>
      <div class="stack">
        <dl class="key-figures">
          <div>
            <dt>Passed</dt>
            <dd>{passRate(day)}</dd>
            <dd>
              <PassRateNote probe={probe} />
            </dd>
          </div>
          <div>
            <dt>Median latency</dt>
            <dd>{measured(day.p50_ms)}</dd>
            {day.p95_ms !== null && <dd>95 % within {measured(day.p95_ms).replaceAll(' ', '\u00a0')}</dd>}
          </div>
          <div>
            <dt>Tests</dt>
            <dd>{amount(testsIn(day))}</dd>
            <dd>{several(monitors ?? 0, 'monitor')} now</dd>
          </div>
        </dl>
        <HourBars hours={hours} />
        <details class="disclose">
          <summary>Each hour in figures</summary>
          <Table label="Hours" columns={columns} rows={hours.toReversed()} keyOf={(hour) => hour.start_at} />
        </details>
      </div>
    </Panel>
  )
}

/** Shares instead of counts, because the re-tests of one outage would dwarf the other hours. */
function HourBars({ hours }: { hours: readonly Hour[] }) {
  const partsIn = (...some: Hour[]) => parts.filter(({ of }) => some.some((hour) => of(hour) > 0))
  const textOf = (hour: Hour) =>
    [zonedTime(hour.start_at), ...partsIn(hour).map(({ label, of }) => `${label}: ${amount(of(hour))}`)].join(
      '\n',
    )
  return (
    <div>
      <ul class="legend">
        {partsIn(...hours).map(({ look, label }) => (
          <li key={look}>
            <span class={`hour-key ${look}`} />
            {label}
          </li>
        ))}
      </ul>
      <div class="hour-bars" role="img" aria-label="The share of passed and failed tests in each hour">
        {hours.map((hour, index) => (
          <div key={hour.start_at} title={textOf(hour)}>
            {partsIn(hour).map(({ look, of }) => (
              <span key={look} class={look} style={{ height: `${(100 * of(hour)) / testsIn(hour)}%` }} />
            ))}
            {index % hoursPerLabel === 0 && <time>{clockTime(hour.start_at)}</time>}
          </div>
        ))}
      </div>
    </div>
  )
}
