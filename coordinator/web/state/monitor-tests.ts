/** A monitor's tests in a time range, kept up to date, for its chart and the rows of its locations. */
import { useMemo } from 'preact/hooks'
import type { Monitor, Result } from '../api/resources.ts'
import { seriesOf, windows, xRange } from '../charts/chart-data.ts'
import { isBeforeSetup } from '../text/results.ts'
import { type Loading, useLoad, useNow } from './hooks.ts'
import { useFetchResults } from './monitors.ts'
import { resultsPerMonitorMax, resultTimeMs } from './reduce.ts'
import { useSession } from './session.tsx'

const noResults: readonly Result[] = []
/** At most ten API calls. One is enough for a day of an ordinary monitor. */
export const loadedResultsMax = Math.min(5000, resultsPerMonitorMax)

export type MonitorTests = ReturnType<typeof useMonitorTests>

export function useMonitorTests(monitor: Monitor, lengthS: number) {
  const [loading, reload] = useResults(monitor.id, lengthS)
  const { state } = useSession()
  const now = useNow()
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
  const rangeName = windows.find((candidate) => candidate.lengthS === lengthS)?.name ?? ''
  return { loading, reload, results, series, fromMs, toMs, rangeName }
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
