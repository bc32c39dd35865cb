/**
 * An outage's start, end and duration, for everything that states them. Tests are only samples, so each is a
 * range. People are shown the longest that it can have been.
 */
import { isoTime } from '../../../common/durations.ts'
import { lengthMs, merged, type Span, within } from '../time/spans.ts'

/** In UTC ms, by the database's clock. */
export type OutageTimes = {
  /** The starts of the last passed test before it, and of its first failed test. */
  last_good_ms: number | null
  since_ms: number
  /** The starts of an attempt that failed even earlier (outage-start.ts), and of the last failed one. */
  first_fail_ms?: number | null
  last_fail_ms: number | null
  /** When mail moved again (outage-end.ts). */
  first_pass_ms: number | null
  resolved_ms: number | null
  /** It ended under version 0.5 or earlier, which showed it from its first failed test, except in uptime. */
  shown_from_failure?: boolean
  /** The times whose results were lost by restoring a backup (store/history/lost-time.ts). */
  lost?: readonly Span[]
}

/** Null if unknown, or if it has not ended. */
export type OutageBounds = {
  earliest_start_ms: number | null
  latest_start_ms: number
  earliest_end_ms: number | null
  latest_end_ms: number | null
  /** If results were lost after its last failure: from when. It is counted only until then. */
  counted_until_ms?: number
}

const lostBetween = ({ lost = [] }: OutageTimes, start_ms: number, end_ms: number): Span[] =>
  within(merged(lost), { start_ms, end_ms })

export function outageBounds(times: OutageTimes): OutageBounds {
  const { last_good_ms, since_ms, last_fail_ms, first_pass_ms, resolved_ms } = times
  const ended = resolved_ms !== null
  // A pass that started after the first failing test does not bound the start. Nor does one that is only the
  // last in a backup: later ones were lost.
  const isBound =
    last_good_ms !== null &&
    last_good_ms < since_ms &&
    lostBetween(times, last_good_ms, since_ms).length === 0
  const earliest_start_ms = isBound ? last_good_ms : null
  const failedMs = Math.max(last_fail_ms ?? since_ms, since_ms)
  // If the incident was resolved manually before a test passed, that time counts.
  const latest_end_ms = ended ? Math.max(first_pass_ms ?? resolved_ms, failedMs) : null
  const [lostEnd] = lostBetween(times, failedMs, latest_end_ms ?? failedMs)
  const firstMs = times.first_fail_ms ?? since_ms
  return {
    earliest_start_ms,
    latest_start_ms: firstMs > (earliest_start_ms ?? 0) ? firstMs : since_ms,
    earliest_end_ms: ended ? failedMs : null,
    latest_end_ms,
    ...(lostEnd && { counted_until_ms: lostEnd.start_ms }),
  }
}

/** The end of both spans is infinite while the outage lasts. */
export const shortestSpan = (bounds: OutageBounds): Span => ({
  start_ms: bounds.latest_start_ms,
  end_ms: bounds.earliest_end_ms ?? Number.POSITIVE_INFINITY,
})

export const longestSpan = (bounds: OutageBounds): Span => ({
  start_ms: bounds.earliest_start_ms ?? bounds.latest_start_ms,
  end_ms: bounds.counted_until_ms ?? bounds.latest_end_ms ?? Number.POSITIVE_INFINITY,
})

/** The lost time that leaves its start, its course or its end unknown. */
export function lostAround(times: OutageTimes): Span[] {
  const endMs = outageBounds(times).latest_end_ms ?? Number.POSITIVE_INFINITY
  const startMs = Math.min(times.last_good_ms ?? times.since_ms, times.since_ms)
  return merged(times.lost ?? []).filter(({ start_ms, end_ms }) => start_ms < endMs && end_ms > startMs)
}

export const lostMsIn = (times: OutageTimes, { start_ms, end_ms }: Span): number =>
  lengthMs(lostBetween(times, start_ms, end_ms))

/** Notifications store it, so its fields may not be renamed. */
export type Outage = {
  start_ms: number
  /** Null while it lasts. */
  end_ms: number | null
  /** Passed tests bound it, so it cannot have been longer. */
  is_upper_bound: boolean
  /** Time between its start and end whose results were lost. It is no part of the duration. */
  lost_ms?: number
}

export function outageOf(times: OutageTimes): Outage {
  const bounds = outageBounds(times.shown_from_failure ? { ...times, last_good_ms: null } : times)
  const isEndSeen = times.resolved_ms === null || times.first_pass_ms !== null
  const span = longestSpan(bounds)
  const lost_ms = lostMsIn(times, span)
  return {
    start_ms: span.start_ms,
    end_ms: bounds.latest_end_ms === null ? null : span.end_ms,
    is_upper_bound: bounds.earliest_start_ms !== null && isEndSeen && lostAround(times).length === 0,
    ...(lost_ms > 0 && { lost_ms }),
  }
}

/** As the API and webhooks show it. */
export const outageFields = ({ start_ms, end_ms, is_upper_bound, lost_ms = 0 }: Outage) => ({
  started_at: isoTime(start_ms),
  ended_at: end_ms === null ? null : isoTime(end_ms),
  duration_s: end_ms === null ? null : (end_ms - start_ms - lost_ms) / 1000,
  is_upper_bound,
})

/**
 * One fault takes several monitors down, so outages that overlap count as one. Returns the groups in order.
 * Two outages of one monitor may both touch the test that passed between them, which does not join them.
 */
export function groupOverlapping<T extends Span>(byMonitor: readonly (readonly T[])[]): T[][] {
  const apart = byMonitor.flatMap((outages) =>
    outages
      .toSorted((a, b) => a.start_ms - b.start_ms)
      .map((outage, at, sorted) => {
        const afterMs = (sorted[at - 1]?.end_ms ?? Number.NEGATIVE_INFINITY) + 1
        return { outage, from_ms: Math.max(outage.start_ms, afterMs) }
      }),
  )
  const groups: { end_ms: number; outages: T[] }[] = []
  for (const { outage, from_ms } of apart.toSorted((a, b) => a.from_ms - b.from_ms)) {
    const last = groups.at(-1)
    if (last === undefined || from_ms > last.end_ms) groups.push({ end_ms: outage.end_ms, outages: [outage] })
    else {
      last.end_ms = Math.max(last.end_ms, outage.end_ms)
      last.outages.push(outage)
    }
  }
  return groups.map(({ outages }) => outages)
}
