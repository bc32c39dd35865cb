/** Keeps each monitor's uptime and recent tests, which come with the list but not with its events. Pure. */
import { recentTestsMax } from '../../core/history/history.ts'
import type { ListedMonitor, Monitor, Result, Summary } from '../api/resources.ts'

export type Summaries = ReadonlyMap<string, Summary & { version: string }>
type Known = { summaries: Summaries; loads: number }
type Tests = Summary['recent_tests']

/** A summary is outdated by a change that affects uptime, and by each full load. */
const versionOf = ({ incident_id, decision, pause }: Monitor, loads: number): string =>
  [loads, incident_id, decision === 'pending', pause?.since].join()

export const needsSummary = ({ summaries, loads }: Known, monitor: Monitor): boolean =>
  summaries.get(monitor.id)?.version !== versionOf(monitor, loads)

export function withSummaries({ summaries, loads }: Known, monitors: readonly ListedMonitor[]): Summaries {
  const all = new Map(summaries)
  for (const monitor of monitors) {
    if (monitor.summary === undefined) continue
    // A test may have arrived as an event while the list was being read.
    const recent_tests = merged(all.get(monitor.id)?.recent_tests ?? [], monitor.summary.recent_tests)
    all.set(monitor.id, { ...monitor.summary, recent_tests, version: versionOf(monitor, loads) })
  }
  return all
}

export function withTest(
  summaries: Summaries,
  { monitor_id, id, probe_id, started_at, outcome, last_failed_attempt }: Result,
): Summaries {
  const known = summaries.get(monitor_id)
  if (known === undefined) return summaries
  const recent_tests = merged(known.recent_tests, [
    { id, probe_id, started_at, outcome, last_failed_attempt },
  ])
  return new Map(summaries).set(monitor_id, { ...known, recent_tests })
}

const merged = (known: Tests, added: Tests): Tests =>
  [...new Map([...known, ...added].map((test) => [test.id, test])).values()]
    .sort((a, b) => Date.parse(a.started_at) - Date.parse(b.started_at))
    .slice(-recentTestsMax)
