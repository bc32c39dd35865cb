/** The times in which a monitor was not simply up, each with one reason. */
import { type Incident, outageBounds, unconfirmedSpans } from './availability.ts'
import { merged, type Span, within, without } from './spans.ts'

/** Where several hold, the first is given. */
export const gapReasons = [
  'not_created',
  'paused',
  'pending',
  'maintenance',
  'down',
  'unconfirmed',
  'no_tests',
] as const
export type GapReason = (typeof gapReasons)[number]
export type Gap = Span & { reason: GapReason }

/** What is known of a period beside its tests. The spans are merged. */
export type Past = {
  watched_since_ms: number | null
  incidents: readonly Incident[]
  maintenance: readonly Span[]
  pending_again: readonly Span[]
  paused: readonly Span[]
}

/** `tested`: the steps of the period in which tests began. */
export function gapsOf(
  period: Span,
  monitor: { created_at: number; period_s: number; timeout_s: number },
  past: Past,
  tested: readonly Span[],
): Gap[] {
  const until = (end_ms: number | null): Span => ({
    start_ms: period.start_ms,
    end_ms: end_ms ?? period.end_ms,
  })
  const outages = past.incidents.filter(({ kind }) => kind === 'down').map(outageBounds)
  const spans: Record<GapReason, readonly Span[]> = {
    not_created: [until(monitor.created_at)],
    paused: past.paused,
    pending: [until(past.watched_since_ms), ...past.pending_again],
    maintenance: past.maintenance,
    down: outages.map((outage) => ({ ...until(outage.latest_end_ms), start_ms: outage.latest_start_ms })),
    unconfirmed: past.incidents.flatMap(unconfirmedSpans),
    no_tests: without([period], merged(tested)),
  }
  const gaps: Gap[] = []
  for (const reason of gapReasons)
    for (const span of without(within(merged(spans[reason]), period), merged(gaps)))
      gaps.push({ ...span, reason })
  // The wait for the next test, and for its mail, is no gap.
  const waitMs = (monitor.period_s + monitor.timeout_s) * 1000
  return gaps
    .filter(({ reason, start_ms, end_ms }) => reason !== 'no_tests' || end_ms - start_ms > waitMs)
    .sort((a, b) => a.start_ms - b.start_ms)
}
