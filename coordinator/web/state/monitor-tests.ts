/** A monitor's tests in a time range, kept up to date, for its chart and the rows of its locations. */
import { useMemo } from 'preact/hooks'
import type { Monitor, Result } from '../api/resources.ts'
import { seriesOf, windows, xRange } from '../charts/chart-data.ts'
import { type RunningTest, runningTests } from '../charts/shown-tests.ts'
import { isBeforeSetup, isOfEarlierTarget } from '../text/results.ts'
import { type Loading, useLoad, useNow } from './hooks.ts'
import { useFetchResults } from './monitors.ts'
import { resultsPerMonitorMax, resultTimeMs } from './reduce.ts'
import { useSession } from './session.tsx'

const noResults: readonly Result[] = []
/** At most ten API calls. One is enough for a day of an ordinary monitor. */
export const loadedResultsMax = Math.min(5000, resultsPerMonitorMax)

export type MonitorTests = ReturnType<typeof useMonitorTests>

export function useMonitorTests(monitor: Monitor, lengthS: number) {
  // The attempts of a test that began before the range may reach into it.
  const [loading, reload] = useResults(monitor.id, lengthS + monitor.timeout_s)
  const { state } = useSession()
  const now = useNow()
  const loaded = state.results.get(monitor.id) ?? noResults
  const results = useMemo(
    () => loaded.filter((result) => !isBeforeSetup(monitor, result) && !isOfEarlierTarget(monitor, result)),
    [loaded, monitor.watched_since, monitor.decision, monitor.edit_generation],
  )
  const running = useRunningTests(monitor)
  const all = useMemo(() => [...results, ...running], [results, running])
  const { fromMs, toMs } = xRange(all, lengthS, now)
  const series = useMemo(
    () => seriesOf(monitor, results, state.probes?.values() ?? []),
    [monitor.verdicts, results, state.probes],
  )
  const rangeName = windows.find((candidate) => candidate.lengthS === lengthS)?.name ?? ''
  return { loading, reload, all, series, fromMs, toMs, rangeName }
}

/** The same list for as long as it has the same tests, so that nothing is redrawn every second. */
export function useRunningTests(monitor: Monitor): readonly RunningTest[] {
  const { state } = useSession()
  const running = runningTests(monitor, state.results.get(monitor.id) ?? noResults, useNow())
  return useMemo(() => running, [running.map(({ id, failure }) => `${id} ${failure}`).join()])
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
