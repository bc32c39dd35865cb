/** One row of tests for each location, on a shared time axis. */
import { measured, several } from '../../../core/text/numbers.ts'
import type { Monitor } from '../../api/resources.ts'
import type { Series } from '../../charts/chart-data.ts'
import { testSlots } from '../../charts/test-slots.ts'
import { timeLabels, timeTicks } from '../../charts/ticks.ts'
import { useWidth } from '../../charts/use-width.ts'
import { LocationName } from '../../parts/location-name.tsx'
import { Mark } from '../../parts/mark.tsx'
import { Panel } from '../../parts/panel.tsx'
import { Bars, countFailed } from '../../parts/test-bar.tsx'
import type { MonitorTests } from '../../state/monitor-tests.ts'
import { locationMark } from '../../text/locations.ts'

const slotPx = 8
const labelPx = 70

type Props = { monitor: Monitor; tests: MonitorTests }

export function LocationRows({ monitor, tests }: Props) {
  const { host, width } = useWidth()
  const { series, fromMs, toMs } = tests
  const xOf = (tickS: number) => ((tickS * 1000 - fromMs) / (toMs - fromMs)) * width
  const ticks = timeTicks(fromMs / 1000, toMs / 1000, width / labelPx).filter(
    (tickS) => xOf(tickS) > labelPx / 3 && xOf(tickS) < width - labelPx / 3,
  )
  const labels = timeLabels(ticks, toMs)
  return (
    <Panel title="By location">
      <ul class="location-rows">
        {series.map((location) => (
          <Row
            key={location.probeId}
            monitor={monitor}
            tests={tests}
            location={location}
            count={Math.round(width / slotPx)}
          />
        ))}
        <li aria-hidden="true">
          <div class="location-axis num" ref={host}>
            <svg aria-hidden="true">
              {ticks.map((tickS, index) => (
                <text key={tickS} x={xOf(tickS)} y="12">
                  {labels[index]}
                </text>
              ))}
            </svg>
          </div>
        </li>
      </ul>
    </Panel>
  )
}

function Row({ monitor, tests, location, count }: Props & { location: Series; count: number }) {
  const { results, fromMs, toMs } = tests
  const verdict = monitor.verdicts.find(({ probe_id }) => probe_id === location.probeId)
  const own = results.filter(({ probe_id }) => probe_id === location.probeId)
  const shown = own.filter(({ started_at }) => Date.parse(started_at) >= fromMs)
  if (verdict === undefined && shown.length === 0) return null
  const slots = testSlots(own, { fromMs, toMs, count, lastsMs: monitor.period_s * 1000 })
  const label = `${location.label}: ${several(shown.length, 'test')}, ${countFailed(shown) || 'none'} failed`
  const isPassing = verdict?.verdict === 'pass' || verdict?.verdict === 'slow'
  return (
    <li>
      <LocationName probeId={location.probeId} name={location.label} />
      <Bars lanes={[{ slots }]} kind={monitor.kind} label={label} />
      <p class="location-state">
        <Mark mark={locationMark(monitor, verdict, own.at(-1)?.outcome)} />
        {isPassing && !verdict.offline && !monitor.pause && (
          <span class="quiet num">{measured(verdict.rtt_ms)}</span>
        )}
      </p>
    </li>
  )
}
