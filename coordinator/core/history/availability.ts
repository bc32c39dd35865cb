/**
 * Computes uptime as a range, because an outage's start and end are ranges (outage.ts). Failures without a
 * quorum lower only its lower end. Maintenance and time of unknown status (pending, unconfirmed or untested)
 * are excluded and reported separately.
 */

import { lengthMs, merged, type Span, spanFinder, within, without } from '../time/spans.ts'
import { type Downtime, downtimesOf, type Incident, unconfirmedSpans } from './downtimes.ts'
import { type FailureRun, gapAfter, gapBefore } from './failure-run.ts'
import { longestSpan, outageBounds } from './outage.ts'

/** `down`: the parts of it that count in `down_max_ms`. */
export type CountedDowntime<Known extends Incident = Incident> = Downtime<Known> & { down: Span[] }

export type Availability<Known extends Incident = Incident> = {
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
  /** The part of `down_max_ms` that no quorum confirmed. */
  unconfirmed_failing_ms: number
  down_min_ms: number
  down_max_ms: number
  outages: number
  /** How often tests failed without an incident, and the part of `down_max_ms` that this makes. */
  brief_failures: number
  brief_ms: number
  /** Those that lie in the observed time. Their parts add up to `down_max_ms`. */
  counted: CountedDowntime<Known>[]
}

export type Period = Span

const spansOf = (downtimes: readonly Downtime[], part: 'longest' | 'confirmed' | 'shortest'): Span[] =>
  merged(downtimes.flatMap((one) => one[part]))

/**
 * `period` must not reach into the future. The lists of spans must be merged. An open incident
 * is down until the period ends.
 */
export function availability<Known extends Incident>(
  period: Period,
  watchedSinceMs: number | null,
  incidents: readonly Known[],
  maintenance: readonly Span[],
  pendingAgain: readonly Span[] = [],
  paused: readonly Span[] = [],
  untested: readonly Span[] = [],
  lost: readonly Span[] = [],
  failures: readonly FailureRun[] = [],
): Availability<Known> {
  const everWatched = within(
    [{ start_ms: watchedSinceMs ?? Number.POSITIVE_INFINITY, end_ms: Number.POSITIVE_INFINITY }],
    period,
  )
  const running = without([period], paused)
  const watched = without(without(everWatched, pendingAgain), paused)
  const outsideMaintenance = without(watched, maintenance)
  const downtimes = downtimesOf(incidents, failures, lost)
  const shortest = spansOf(downtimes, 'shortest')
  const notConfirmed = without(spansOf(downtimes, 'longest'), spansOf(downtimes, 'confirmed'))
  // Unconfirmed time in which tests failed, or that later turned out to be an outage, counts as downtime.
  const undecided = without(
    merged(incidents.flatMap(unconfirmedSpans)),
    merged([...shortest, ...notConfirmed, ...lost]),
  )
  const decided = without(outsideMaintenance, undecided)
  const observed = without(decided, unobservedSpans(untested, downtimes, lost, failures))
  const observedMs = lengthMs(observed)
  const observedAt = spanFinder(observed)
  const observedIn = (spans: readonly Span[]) => spans.flatMap((span) => within(observedAt(span), span))
  const counted = downtimes
    .map((one) => ({ ...one, down: observedIn(one.longest) }))
    .filter(({ down, times }) => down.length > 0 || overlaps(observedAt, longestSpan(outageBounds(times))))
  const brief = counted.filter((one) => one.incidents.length === 0)
  // The last failures of an incident may have been those of a probe that had broken.
  const unsure = failures.filter((run) => gapAfter(run) !== null)
  const doubted = [
    ...notConfirmed,
    ...unsure.map((run) => ({ start_ms: run.last_fail_ms, end_ms: run.until_ms })),
  ]
  const downMinMs = lengthMs(observedIn(without(shortest, merged(doubted))))
  const downMaxMs = lengthMs(counted.flatMap(({ down }) => down))
  return {
    min: observedMs === 0 ? null : 1 - downMaxMs / observedMs,
    max: observedMs === 0 ? null : 1 - downMinMs / observedMs,
    observed_ms: observedMs,
    paused_ms: lengthMs([period]) - lengthMs(running),
    pending_ms: lengthMs(running) - lengthMs(watched),
    maintenance_ms: lengthMs(watched) - lengthMs(outsideMaintenance),
    unconfirmed_ms: lengthMs(outsideMaintenance) - lengthMs(decided),
    unobserved_ms: lengthMs(decided) - observedMs,
    unconfirmed_failing_ms: lengthMs(observedIn(notConfirmed)),
    down_min_ms: downMinMs,
    down_max_ms: downMaxMs,
    outages: counted.length - brief.length,
    brief_failures: brief.length,
    brief_ms: lengthMs(brief.flatMap(({ down }) => down)),
    counted,
  }
}

/**
 * Time between two failing tests of one outage counts as down, even if no test ran. Time whose results were
 * lost never does, because they may have been passes. Nor does a gap after the last usable failure.
 */
export function unobservedSpans(
  untested: readonly Span[],
  downtimes: readonly Downtime[],
  lost: readonly Span[],
  failures: readonly FailureRun[],
): Span[] {
  const before = failures.flatMap((run) => gapBefore(run) ?? [])
  const after = failures.flatMap((run) => gapAfter(run) ?? [])
  // The last pass before a run may lie before an earlier run too, whose time is no gap.
  return merged([
    ...without(untested, spansOf(downtimes, 'shortest')),
    ...without(merged(before), spansOf(downtimes, 'longest')),
    ...after,
    ...lost,
  ])
}

/** All the time that the incident may have covered. */
export const possibleSpansOf = (incident: Incident): Span[] => [
  ...unconfirmedSpans(incident),
  ...(incident.kind === 'down' ? [longestSpan(outageBounds(incident))] : []),
]

/** A single failing test has no certain duration, but is an outage if it falls in the observed time. */
const overlaps = (observedAt: (span: Span) => Span[], outage: Span): boolean =>
  outage.start_ms === outage.end_ms && observedAt(outage).some(({ end_ms }) => outage.start_ms < end_ms)
