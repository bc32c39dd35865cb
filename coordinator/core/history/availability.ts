/**
 * Computes uptime as a range, because an outage's start and end are ranges (outage.ts). Maintenance and time
 * of unknown status (pending, unconfirmed or untested) are excluded and reported separately.
 */
import { lengthMs, merged, type Span, within, without } from '../time/spans.ts'
import { longestSpan, type OutageBounds, type OutageTimes, outageBounds, shortestSpan } from './outage.ts'

export type Incident = OutageTimes & {
  kind: 'down' | 'unconfirmed'
  opened_ms: number
  /** For an unconfirmed incident (core/evaluation/every-test-failed.ts). */
  every_test_failed: boolean
}

export type Availability = {
  /** Share of the observed time, 0 to 1; null where nothing was observed. */
  min: number | null
  max: number | null
  observed_ms: number
  /**
   * Excluded from the observed time: before each target's first pass, during maintenance and pauses, while
   * too few probes were healthy, and while no tests ran.
   */
  pending_ms: number
  maintenance_ms: number
  paused_ms: number
  unconfirmed_ms: number
  unobserved_ms: number
  /** The part of `unconfirmed_ms` in which every test failed. It must not be presented as uptime. */
  unconfirmed_failing_ms: number
  down_min_ms: number
  down_max_ms: number
  outages: number
  /** Each of them at its longest, with the parts of it that count in `down_max_ms`. */
  counted: (Span & { down: Span[] })[]
}

export type Period = Span

/**
 * `period` must not reach into the future. The lists of spans must be merged. An open incident
 * is down until the period ends.
 */
export function availability(
  period: Period,
  watchedSinceMs: number | null,
  incidents: readonly Incident[],
  maintenance: readonly Span[],
  pendingAgain: readonly Span[] = [],
  paused: readonly Span[] = [],
  untested: readonly Span[] = [],
  lost: readonly Span[] = [],
): Availability {
  const everWatched = within(
    [{ start_ms: watchedSinceMs ?? Number.POSITIVE_INFINITY, end_ms: Number.POSITIVE_INFINITY }],
    period,
  )
  const running = without([period], paused)
  const watched = without(without(everWatched, pendingAgain), paused)
  const outsideMaintenance = without(watched, maintenance)
  const outages = incidents.filter((incident) => incident.kind === 'down').map(outageBounds)
  // Unconfirmed time that later turned out to be an outage counts as downtime.
  const undecidedIn = (some: readonly Incident[]) =>
    without(merged(some.flatMap(unconfirmedSpans)), merged([...outages.map(shortestSpan), ...lost]))
  const undecided = undecidedIn(incidents)
  const failing = undecidedIn(
    incidents.filter(({ kind, every_test_failed }) => kind === 'unconfirmed' && every_test_failed),
  )
  const decided = without(outsideMaintenance, undecided)
  const observed = without(decided, unobservedSpans(untested, outages, lost))
  const downFor = (spanOf: (bounds: OutageBounds) => Span) =>
    lengthMs(observed) - lengthMs(without(observed, merged(outages.map(spanOf))))
  const observedMs = lengthMs(observed)
  const downMinMs = downFor(shortestSpan)
  const downMaxMs = downFor(longestSpan)
  const counted = outages.map(longestSpan).filter((span) => overlaps(observed, span))
  return {
    min: observedMs === 0 ? null : 1 - downMaxMs / observedMs,
    max: observedMs === 0 ? null : 1 - downMinMs / observedMs,
    observed_ms: observedMs,
    paused_ms: lengthMs([period]) - lengthMs(running),
    pending_ms: lengthMs(running) - lengthMs(watched),
    maintenance_ms: lengthMs(watched) - lengthMs(outsideMaintenance),
    unconfirmed_ms: lengthMs(outsideMaintenance) - lengthMs(decided),
    unobserved_ms: lengthMs(decided) - observedMs,
    unconfirmed_failing_ms: lengthMs(outsideMaintenance) - lengthMs(without(outsideMaintenance, failing)),
    down_min_ms: downMinMs,
    down_max_ms: downMaxMs,
    outages: counted.length,
    counted: counted.map((span) => ({ ...span, down: within(observed, span) })),
  }
}

/**
 * Time between two failing tests of one outage counts as down, even if no test ran. Time whose results were
 * lost never does, because they may have been passes.
 */
export const unobservedSpans = (
  untested: readonly Span[],
  outages: readonly OutageBounds[],
  lost: readonly Span[],
): Span[] => merged([...without(untested, merged(outages.map(shortestSpan))), ...lost])

/** All the time that the incident may have covered. */
export const possibleSpansOf = (incident: Incident): Span[] => [
  ...unconfirmedSpans(incident),
  ...(incident.kind === 'down' ? [longestSpan(outageBounds(incident))] : []),
]

/** A single failing test has no certain duration, but is an outage if it falls in the observed time. */
const overlaps = (observed: readonly Span[], { start_ms, end_ms }: Span): boolean =>
  observed.some((span) => start_ms < span.end_ms && span.start_ms < Math.max(end_ms, start_ms + 1))

/** When the status was unknown: from the first failing test, or the last result, until the votes decided. */
export function unconfirmedSpans({ kind, since_ms, opened_ms, resolved_ms }: Incident): Span[] {
  if (kind === 'unconfirmed') return [{ start_ms: since_ms, end_ms: resolved_ms ?? Number.POSITIVE_INFINITY }]
  // An unconfirmed incident that became an outage stays unconfirmed up to the first failing test.
  return [{ start_ms: opened_ms, end_ms: since_ms }]
}
