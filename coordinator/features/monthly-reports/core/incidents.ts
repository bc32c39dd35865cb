import { type Past, type PastIncident, uptimeIn } from '../../../core/history/gaps.ts'
import { longestSpan, outageBounds } from '../../../core/history/outage.ts'
import type { Span } from '../../../core/time/spans.ts'

/** `end_ms` is infinite while it is open. */
export type Listed = Span & { incident: PastIncident }

/** The outages, each with its longest possible span, and unconfirmed incidents where every test failed. */
export function incidentsIn(period: Span, past: Past): Listed[] {
  return past.incidents
    .filter(({ kind, every_test_failed }) => kind === 'down' || every_test_failed)
    .map((incident) => ({ ...spanOf(incident), incident }))
    .filter(({ start_ms, end_ms }) => start_ms < period.end_ms && end_ms > period.start_ms)
}

const spanOf = (incident: PastIncident): Span =>
  incident.kind === 'down'
    ? longestSpan(outageBounds(incident))
    : { start_ms: incident.since_ms, end_ms: incident.resolved_ms ?? Number.POSITIVE_INFINITY }

/** The incident's downtime within the period, without maintenance and other excluded time. */
export const downtimeMsOf = (incident: PastIncident, period: Span, past: Past): number =>
  uptimeIn(period, { ...past, incidents: [incident] }).down_max_ms

export const acknowledgedAfterMs = ({
  acknowledged_ms,
  confirmed_ms,
  opened_ms,
}: PastIncident): number | null =>
  acknowledged_ms === null ? null : Math.max(0, acknowledged_ms - (confirmed_ms ?? opened_ms))
