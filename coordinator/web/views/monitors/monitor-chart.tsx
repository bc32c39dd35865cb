/** The panel around the chart: loads the results and offers a choice of time range and scale. */

import { useContext, useMemo, useState } from 'preact/hooks'
import type { History, Incident, Monitor, Result } from '../../api/resources.ts'
import {
  chartData,
  chartSummary,
  incidentSpans,
  seriesOf,
  testsShownS,
  windowFor,
  windows,
  xRange,
} from '../../charts/chart-data.ts'
import { RoundTripChart } from '../../charts/round-trip-chart.tsx'
import type { YScale } from '../../charts/ticks.ts'
import { Legend } from '../../parts/chart-legend.tsx'
import { Failure, Panel, Waiting } from '../../parts/panel.tsx'
import { Segments } from '../../parts/segments.tsx'
import { ThemeContext } from '../../parts/theme.ts'
import { type Loading, useLoad, useNow } from '../../state/hooks.ts'
import { useFetchResults } from '../../state/monitors.ts'
import { resultsPerMonitorMax, resultTimeMs } from '../../state/reduce.ts'
import { useSession } from '../../state/session.tsx'
import { labels, textForKind } from '../../text/kinds.ts'
import { isBeforeSetup } from '../../text/results.ts'
import { moment } from '../../text/time.ts'
import { MonitorHistory, useHistory } from '../history.tsx'

const noResults: readonly Result[] = []
/** At most ten API calls. One is enough for a day of an ordinary monitor. */
const loadedResultsMax = Math.min(5000, resultsPerMonitorMax)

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
  const history = useHistory(monitor, lengthS)
  const untested = history[0].state === 'ready' ? history[0].value.untested : undefined
  const ranges = windows.map((option) => ({ value: option.lengthS, label: option.label }))
  const tools = (
    <Segments legend="Time range" name="window" options={ranges} value={lengthS} onChange={choose} />
  )
  return (
    <Panel key={zone} title={textForKind(labels.durations, monitor.kind)} tools={tools} class="chart-panel">
      {!isLong && (
        <Tests monitor={monitor} incidents={incidents} lengthS={lengthS} scale={scale} untested={untested} />
      )}
      <MonitorHistory loading={history} scale={isLong ? scale : null}>
        <Segments legend="Vertical scale" name="scale" options={scales} value={scale} onChange={setScale} />
      </MonitorHistory>
    </Panel>
  )
}

type TestsProps = Props & {
  lengthS: number
  scale: YScale
  untested: History['untested'] | undefined
}

function Tests({ monitor, incidents, lengthS, scale, untested }: TestsProps) {
  const [loading, reload] = useResults(monitor.id, lengthS)
  const { state } = useSession()
  const theme = useContext(ThemeContext)
  const now = useNow()
  const window = windows.find((candidate) => candidate.lengthS === lengthS)
  const loaded = state.results.get(monitor.id) ?? noResults
  const results = useMemo(
    () => loaded.filter((result) => !isBeforeSetup(monitor, result)),
    [loaded, monitor.watched_since],
  )
  const { fromMs, toMs } = xRange(results, lengthS, now)
  const series = useMemo(
    () => seriesOf(monitor, results, state.probes?.values() ?? []),
    [monitor.verdicts, results, state.probes],
  )
  const data = useMemo(
    () => chartData(results, series, fromMs, monitor.accept_echo, untested),
    [results, series, fromMs, monitor.accept_echo, untested],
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
  const summary = chartSummary(data, series, window?.name ?? '')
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

/** Loads the results of a time range. The value is the oldest one's time if truncated, and otherwise null. */
function useResults(monitorId: string, lengthS: number): [Loading<number | null>, () => void] {
  const { state } = useSession()
  const fetchResults = useFetchResults()
  const now = useNow()
  return useLoad(async () => {
    const since = new Date(now - lengthS * 1000).toISOString()
    const { items, complete } = await fetchResults(monitorId, loadedResultsMax, since)
    const oldest = items.at(-1)
    return complete || oldest === undefined ? null : resultTimeMs(oldest)
  }, `${monitorId} ${lengthS} ${state.loads}`)
}
