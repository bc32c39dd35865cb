/** Findings as the API and the event stream show them. */
import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import type { Finding as Shown } from '../../contract/findings/findings.ts'
import type { Notice } from '../../contract/monitors/monitor-warnings.ts'
import { type Finding, noticesOf, textOf } from '../../core/findings/finding.ts'
import { isMailArriving, type Situation } from '../../core/findings/kind.ts'
import type { FindingRow } from '../../store/findings/findings.ts'
import { isoOrNull } from '../views.ts'

export function showFinding(row: FindingRow): Static<typeof Shown> {
  const situation = { now_ms: row.now_ms, mail_arrives: isMailArriving(row.decision) }
  return {
    id: row.id,
    customer_id: row.customer_id,
    customer_name: row.customer_name,
    monitor_id: row.monitor_id,
    monitor_name: row.monitor_name,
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

/** The finding as entries of its monitor's `notices`. */
export const showNotices = (finding: Finding, situation: Situation): Static<typeof Notice>[] =>
  noticesOf(finding, situation).map(({ probe_id, region, since_ms = finding.since_ms, text }) => ({
    kind: finding.kind,
    urgency: finding.urgency,
    probe_id,
    region,
    since: isoTime(since_ms),
    text,
  }))
