import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { type MaintenanceWindow, WindowChange } from '../../contract/monitors/maintenance-windows.ts'
import { nextOccurrence } from '../../core/monitors/maintenance.ts'
import type { MaintenanceWindowRow } from '../../store/monitors/maintenance.ts'
import { withEtag } from '../etag.ts'
import { isoOrNull } from '../views.ts'

export function showMaintenanceWindow(row: MaintenanceWindowRow): Static<typeof MaintenanceWindow> {
  const { id, customer_id, name, monitor_ids, schedule, created_at, now_ms } = row
  const next = nextOccurrence(row, now_ms)
  const once = schedule.kind === 'once' ? schedule : null
  return withEtag(WindowChange, {
    id,
    customer_id,
    name,
    monitor_ids,
    covers: row.covers,
    starts_at: isoOrNull(once?.starts_ms ?? null),
    ends_at: isoOrNull(once?.ends_ms ?? null),
    weekly: schedule.kind === 'weekly' ? schedule.weekly : null,
    created_at: isoTime(created_at),
    by_operator: row.server_window_id !== null,
    active: next !== null && next.start_ms <= now_ms,
    next: next === null ? null : { starts_at: isoTime(next.start_ms), ends_at: isoTime(next.end_ms) },
  })
}
