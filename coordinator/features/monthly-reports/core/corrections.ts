import type { CorrectedPast } from '../../../core/history/corrections.ts'
import { outageOf } from '../../../core/history/outage.ts'
import type { Span } from '../../../core/time/spans.ts'

/** The corrections that concern the period, each with the time that it is about. */
export function correctionsIn(period: Span, { corrections, incidents, recorded }: CorrectedPast) {
  return corrections.flatMap(({ id, incident_id, period: own }) => {
    const incident = [...incidents, ...recorded.incidents].find((one) => one.id === incident_id)
    const span = own ?? (incident && outageOf(incident))
    if (span === undefined || span.end_ms === null) return []
    const { start_ms, end_ms } = span
    return start_ms < period.end_ms && end_ms > period.start_ms ? { id, start_ms, end_ms } : []
  })
}
