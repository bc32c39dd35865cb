/** The uptime of several monitors as one figure, and whether it meets a target. */

import type { Availability } from '../../../core/history/availability.ts'
import { groupOverlapping, longestSpan, outageBounds } from '../../../core/history/outage.ts'
import { hundredthsOf } from '../../../core/text/uptime.ts'
import { lengthMs, merged } from '../../../core/time/spans.ts'

/** Monitors are weighted by observed time, and each outage counts with its longest possible duration. */
export function uptimeOfAll(parts: readonly Availability[], targetPercent: number | null) {
  const sum = (of: Exclude<keyof Availability, 'min' | 'max' | 'counted'>) =>
    parts.reduce((total, part) => total + part[of], 0)
  const uptime = sum('observed_ms') === 0 ? null : 1 - sum('down_max_ms') / sum('observed_ms')
  return {
    uptime,
    // Compare the figure as it is displayed, to avoid "99.89 %, target 99.9 % met".
    target_met:
      uptime === null || targetPercent === null
        ? null
        : hundredthsOf(uptime) >= Math.round(targetPercent * 100),
    outages: sum('outages'),
    brief_failures: sum('brief_failures'),
    brief_s: sum('brief_ms') / 1000,
    down_s: sum('down_max_ms') / 1000,
    observed_s: sum('observed_ms') / 1000,
    maintenance_s: sum('maintenance_ms') / 1000,
    paused_s: sum('paused_ms') / 1000,
    pending_s: sum('pending_ms') / 1000,
    unobserved_s: sum('unobserved_ms') / 1000,
    unconfirmed_s: sum('unconfirmed_ms') / 1000,
    unconfirmed_failing_s: sum('unconfirmed_failing_ms') / 1000,
  }
}

/** What the users of these monitors' mail had: overlapping outages count once, and so does their time. */
export function mergedOutages(parts: readonly Availability[]) {
  const all = parts.flatMap(({ counted }) => counted)
  const byMonitor = parts.map(({ counted }) =>
    counted.flatMap(({ incidents, times }) =>
      incidents.length === 0 ? [] : longestSpan(outageBounds(times)),
    ),
  )
  return {
    merged_outages: groupOverlapping(byMonitor).length,
    merged_down_s: lengthMs(merged(all.flatMap(({ down }) => down))) / 1000,
  }
}
