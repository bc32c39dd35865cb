/** A monitor's tests by location and as a chart, with a choice of time range and scale. */

import { useContext, useMemo, useState } from 'preact/hooks'
import type { History, Incident, Monitor } from '../../api/resources.ts'
import {
  chartData,
  chartSummary,
  incidentSpans,
  testsShownS,
  windowFor,
  windows,
} from '../../charts/chart-data.ts'
import { RoundTripChart } from '../../charts/round-trip-chart.tsx'
import type { YScale } from '../../charts/ticks.ts'
import { Legend } from '../../parts/chart-legend.tsx'
import { Failure, Panel, Waiting } from '../../parts/panel.tsx'
import { Segments } from '../../parts/segments.tsx'
import { ThemeContext } from '../../parts/theme.ts'
import { useNow } from '../../state/hooks.ts'
import { loadedResultsMax, type MonitorTests, useMonitorTests } from '../../state/monitor-tests.ts'
import { useSession } from '../../state/session.tsx'
import { labels, textForKind } from '../../text/kinds.ts'
import { hasLocations } from '../../text/locations.ts'
import { moment } from '../../text/time.ts'
import { MonitorHistory, useHistory } from '../history.tsx'
import { LocationRows } from './location-rows.tsx'

type Props = { monitor: Monitor; incidents: readonly Incident[] }

const scales = [
  { value: 'linear', label: 'Linear' },
  { value: 'log', label: 'Log' },
] as const

export function MonitorChart({ monitor, incidents }: Props) {
  const { route, setParams, zone } = useSession()
  const [scale, setScale] = useState<YScale>('linear')
  const lengthS =
    windows.find((one) => one.range === route.params.range)?.lengthS ?? windowFor(monitor.period_s)
  const choose = (chosenS: number) =>
    setParams({ range: windows.find((one) => one.lengthS === chosenS)?.range })
  const isLong = lengthS > testsShownS
  const tests = useMonitorTests(monitor, isLong ? windowFor(monitor.period_s) : lengthS)
  const history = useHistory(monitor, lengthS)
  const untested = history[0].state === 'ready' ? history[0].value.untested : undefined
  const ranges = windows.map((option) => ({ value: option.lengthS, label: option.label }))
  const tools = (
    <Segments legend="Time range" name="window" options={ranges} value={lengthS} onChange={choose} />
  )
  return (
    <>
      {hasLocations(monitor) && <LocationRows monitor={monitor} tests={tests} />}
      <Panel key={zone} title={textForKind(labels.durations, monitor.kind)} tools={tools} class="chart-panel">
        {!isLong && (
          <Tests monitor={monitor} incidents={incidents} tests={tests} scale={scale} untested={untested} />
        )}
        <MonitorHistory loading={history} scale={isLong ? scale : null}>
          <Segments legend="Vertical scale" name="scale" options={scales} value={scale} onChange={setScale} />
        </MonitorHistory>
      </Panel>
    </>
  )
}

type TestsProps = Props & {
  tests: MonitorTests
  scale: YScale
  untested: History['untested'] | undefined
}

function Tests({ monitor, incidents, tests, scale, untested }: TestsProps) {
  const { loading, reload, all, series, fromMs, toMs, rangeName } = tests
  const theme = useContext(ThemeContext)
  const now = useNow()
  const data = useMemo(
    () => chartData(all, series, fromMs, monitor, untested),
    [all, series, fromMs, monitor.accept_echo, monitor.period_s, untested],
  )
  const limits = useMemo(
    () => [
      { ms: monitor.slow_s * 1000, label: 'slow', tone: 'warn' as const },
      { ms: monitor.timeout_s * 1000, label: 'timeout', tone: 'bad' as const },
    ],
    [monitor.slow_s, monitor.timeout_s],
  )
  const spans = useMemo(
    () => incidentSpans(incidents, fromMs, toMs),
    [incidents.length, incidents[0], fromMs, toMs],
  )
  const summary = chartSummary(data, series, rangeName)
  if (loading.state === 'loading' && data.points.length === 0) return <Waiting what="the tests" />
  return (
    <>
      {series.length > 1 && <Legend series={series} />}
      <RoundTripChart
        data={data}
        series={series}
        spans={spans}
        limits={limits}
        fromMs={fromMs}
        toMs={toMs}
        scale={scale}
        kind={monitor.kind}
        summary={summary}
        theme={theme}
      />
      <p class="quiet small chart-summary">
        {summary}
        {loading.state === 'ready' &&
          loading.value !== null &&
          ` Only the latest ${loadedResultsMax} tests are shown, since ${moment(loading.value, now)}.`}
      </p>
      {loading.state === 'failed' && <Failure sentence={loading.sentence} onRetry={reload} />}
    </>
  )
}
