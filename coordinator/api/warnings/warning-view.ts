import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import type { Notice } from '../../contract/monitors/monitor-warnings.ts'
import type { Warning as Shown } from '../../contract/warnings/warnings.ts'
import { teamId } from '../../core/access/team.ts'
import { isMailArriving, type Situation } from '../../core/warnings/kind.ts'
import { noticesOf, textOf, type Warning } from '../../core/warnings/warning.ts'
import type { AnyWarningRow } from '../../store/warnings/warnings.ts'
import { isoOrNull } from '../views.ts'

export function showWarning(row: AnyWarningRow): Static<typeof Shown> {
  const situation = { now_ms: row.now_ms, mail_arrives: isMailArriving(row.decision) }
  const isOperators = row.customer_id === teamId
  return {
    id: row.id,
    customer_id: isOperators ? null : row.customer_id,
    customer_name: isOperators ? null : row.customer_name,
    monitor_id: row.monitor_id,
    monitor_name: row.monitor_id === null ? null : row.monitor_name,
    reporter_id: row.monitor_id === null ? row.reporter_id : null,
    reporter_name: row.monitor_id === null ? row.reporter_name : null,
    kind: row.kind,
    state: row.closed_ms === null ? 'open' : 'closed',
    urgency: row.urgency,
    text: textOf(row, situation),
    regions: [...new Set(noticesOf(row, situation).map(({ region }) => region))],
    since: isoTime(row.since_ms),
    opened_at: isoTime(row.opened_ms),
    unobserved_since: isoOrNull(row.unobserved_since_ms),
    flapping: row.flapping,
    closed_at: isoOrNull(row.closed_ms),
    close_reason: row.close_reason,
    muted: row.muted_ms !== null,
    muted_at: isoOrNull(row.muted_ms),
    muted_by: row.muted_by,
    escalating: row.escalating,
    acknowledged_at: isoOrNull(row.acknowledged_ms),
    acknowledged_by: row.acknowledged_by,
  }
}

/** Converts a warning to entries for its monitor's `notices`. */
export const showNotices = (warning: Warning, situation: Situation): Static<typeof Notice>[] =>
  noticesOf(warning, situation).map(({ probe_id, region, since_ms = warning.since_ms, text }) => ({
    kind: warning.kind,
    urgency: warning.urgency,
    probe_id,
    region,
    since: isoTime(since_ms),
    text,
  }))
