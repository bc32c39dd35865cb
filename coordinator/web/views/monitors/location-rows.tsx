/** One row of tests for each location, on a shared time axis. */
import { useMemo } from 'preact/hooks'
import { measured, several } from '../../../core/text/numbers.ts'
import type { Monitor } from '../../api/resources.ts'
import type { Series } from '../../charts/chart-data.ts'
import { courseOf, isRunning } from '../../charts/shown-tests.ts'
import { marksInTime } from '../../charts/test-marks.ts'
import { timeLabels, timeTicks } from '../../charts/ticks.ts'
import { useWidth } from '../../charts/use-width.ts'
import { LocationName } from '../../parts/location-name.tsx'
import { Mark } from '../../parts/mark.tsx'
import { Panel } from '../../parts/panel.tsx'
import { Bars } from '../../parts/test-bar.tsx'
import type { MonitorTests } from '../../state/monitor-tests.ts'
import { locationMark, tellingTest } from '../../text/locations.ts'
import { failuresText } from '../../text/tests.ts'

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
          <Row key={location.probeId} monitor={monitor} tests={tests} location={location} width={width} />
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

function Row({ monitor, tests, location, width }: Props & { location: Series; width: number }) {
  const { all, fromMs, toMs } = tests
  const verdict = monitor.verdicts.find(({ probe_id }) => probe_id === location.probeId)
  const { strip, test } = useMemo(() => {
    const own = all.filter(({ probe_id }) => probe_id === location.probeId)
    const marks = marksInTime(own, { fromMs, toMs, width, periodMs: monitor.period_s * 1000 })
    const shown = marks.map((mark) => mark.test)
    const counts =
      shown.length === 0 ? 'no tests' : `${several(shown.length, 'test')}, ${failuresText(shown)}`
    return {
      strip: { marks, lanes: [], width, label: `${location.label}: ${counts}` },
      test: tellingTest(own),
    }
  }, [all, location, fromMs, toMs, width, monitor.period_s])
  if (verdict === undefined && strip.marks.length === 0) return null
  const isPassing = verdict?.verdict === 'pass' || verdict?.verdict === 'slow'
  const hasTime = isPassing && !verdict.offline && !monitor.pause && (!test || courseOf(test) === 'passed')
  return (
    <li>
      <LocationName probeId={location.probeId} name={location.label} />
      <Bars strip={strip} kind={monitor.kind} />
      <p class="location-state">
        <Mark mark={locationMark(monitor, verdict, test)} />
        {hasTime && (
          <span class="quiet num">{measured(test && !isRunning(test) ? test.rtt_ms : verdict.rtt_ms)}</span>
        )}
      </p>
    </li>
  )
}
