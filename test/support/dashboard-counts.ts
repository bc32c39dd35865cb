/** What the coordinator would count, for tests of the dashboard without one. */
import { statuses } from '../../coordinator/core/monitors/display-status.ts'
import type { Counts, Incident, Monitor } from '../../coordinator/web/api/resources.ts'
import { inMaintenance } from '../../coordinator/web/text/maintenance.ts'
import { statusOf } from '../../coordinator/web/text/verdicts.ts'

export function countsOf(
  monitors: readonly Monitor[],
  incidents: readonly Incident[],
  nowMs: number,
): Counts {
  const status = (monitor: Monitor) => (inMaintenance(monitor, nowMs) ? 'maintenance' : statusOf(monitor))
  const openOf = ({ id }: Monitor) =>
    incidents.find(({ monitor_id, resolved_at }) => monitor_id === id && resolved_at === null)
  const since = (monitor: Monitor) =>
    monitor.recovery?.since ?? openOf(monitor)?.since_at ?? monitor.decision_since
  return {
    monitors: monitors.length,
    standings: statuses.flatMap((each) => {
      const alike = monitors.filter((monitor) => status(monitor) === each)
      const first = each === 'up' ? null : (alike.map(since).toSorted()[0] ?? null)
      const flapping = alike.filter((monitor) => openOf(monitor)?.flapping).length
      return alike.length === 0 ? [] : [{ standing: each, monitors: alike.length, since: first, flapping }]
    }),
  }
}
