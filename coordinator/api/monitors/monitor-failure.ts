import { isoTime } from '../../../common/durations.ts'
import type { Monitor } from '../../contract/monitors/monitors.ts'
import { currentFailureOf } from '../../core/monitors/current-failure.ts'
import type { Installation } from '../../core/monitors/time-to-alert/time-to-alert.ts'
import { type EvaluatedLocation, timeAfterFailureS } from '../../flow/monitors/time-to-alert.ts'
import type { MonitorRow } from '../../store/monitors/monitor-rows.ts'

export function showCurrentFailure(
  monitor: MonitorRow,
  locations: readonly EvaluatedLocation[],
  installation: Installation,
): Monitor['current_failure'] {
  if (monitor.pause !== null || monitor.incident_id !== null || monitor.decision === 'pending') return null
  const failure = currentFailureOf(monitor)
  if (failure === null) return null
  const { since_ms, timing, ...shown } = failure
  const afterS =
    timing === null || monitor.maintenance !== null
      ? null
      : timeAfterFailureS({ ...monitor, ...timing }, locations, installation)
  return {
    ...shown,
    since: isoTime(since_ms),
    alerts_at: afterS === null ? null : isoTime(since_ms + afterS * 1000),
  }
}
