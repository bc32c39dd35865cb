import type { Availability } from '../../../core/history/availability.ts'
import { downtimesOf, isClosed } from '../../../core/history/downtimes.ts'
import type { Past, PastIncident } from '../../../core/history/gaps.ts'
import { outageOf } from '../../../core/history/outage.ts'
import { lengthMs, type Span } from '../../../core/time/spans.ts'

/** One row for each outage in the period, even in excluded time. `uptime` must be that of the period. */
export function outagesIn(period: Span, past: Past, uptime: Availability<PastIncident>) {
  const downMs = new Map(uptime.counted.map(({ times, down }) => [times.since_ms, lengthMs(down)]))
  return downtimesOf(past.incidents, past.failures, past.lost).flatMap((downtime) => {
    const { times, incidents } = downtime
    const outage = outageOf({ ...times, shown_from_failure: false })
    const incident = incidents.find(({ kind }) => kind === 'down') ?? incidents[0]
    const isInside = outage.start_ms < period.end_ms && (outage.end_ms ?? period.end_ms) > period.start_ms
    if (incident === undefined || !isInside) return []
    return {
      ...outage,
      incident,
      joined_ids: incidents.flatMap((one) => (one === incident ? [] : one.id)),
      closed: isClosed(downtime),
      down_ms: downMs.get(times.since_ms) ?? 0,
      acknowledged_after_ms: acknowledgedAfterMs(incident, incidents),
    }
  })
}

function acknowledgedAfterMs({ confirmed_ms, opened_ms }: PastIncident, all: readonly PastIncident[]) {
  const timesMs = all.flatMap(({ acknowledged_ms }) => acknowledged_ms ?? [])
  return timesMs.length === 0 ? null : Math.max(0, Math.min(...timesMs) - (confirmed_ms ?? opened_ms))
}
