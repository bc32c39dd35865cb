/**
 * Joins a monitor's incidents and its runs of failed tests into outages, so that each counts once in every
 * figure and list.
 */
import { minuteMs } from '../../../common/durations.ts'
import { merged, type Span, spanFinder, without } from '../time/spans.ts'
import type { FailureRun } from './failure-run.ts'
import { longestSpan, type OutageTimes, outageBounds, shortestSpan } from './outage.ts'

/** `closed`: it ended without a recovery. */
export type Incident = OutageTimes & { kind: 'down' | 'unconfirmed'; opened_ms: number; closed?: boolean }

export type Downtime<Known extends Incident = Incident> = {
  /** From the start of its first part to the end of its last. */
  times: OutageTimes
  /** Oldest first. Empty if the failures ended before an incident opened. */
  incidents: Known[]
  /** The time that it may have taken, and that no earlier outage has. */
  longest: Span[]
  /** The same for its confirmed incidents alone. */
  confirmed: Span[]
  /** From the first failed test to the last. */
  shortest: Span[]
}

/** A closed incident and the next are one outage if no pass is known between them, within this time. */
const successorMsMax = 15 * minuteMs

/** When the status was unknown: from the first failing test, or the last result, until the votes decided. */
export function unconfirmedSpans({ kind, since_ms, opened_ms, resolved_ms }: Incident): Span[] {
  if (kind === 'unconfirmed') return [{ start_ms: since_ms, end_ms: resolved_ms ?? Number.POSITIVE_INFINITY }]
  // An unconfirmed incident that became an outage stays unconfirmed up to the first failing test.
  return [{ start_ms: opened_ms, end_ms: since_ms }]
}

/** Oldest first. */
export function downtimesOf<Known extends Incident>(
  incidents: readonly Known[],
  runs: readonly FailureRun[] = [],
  lost: readonly Span[] = [],
): Downtime<Known>[] {
  const confirmed = incidents.filter(({ kind }) => kind === 'down').map((one) => partOf(one, [one], true))
  // The outage of a closed incident may have gone on, which only its run shows.
  const unclosedAt = spanFinder(
    confirmed.flatMap(({ times, longest }) =>
      times.resolved_ms !== null && times.first_pass_ms === null ? [] : longest,
    ),
  )
  const unconfirmedAt = spanFinder(
    incidents
      .flatMap((one) => unconfirmedSpans(one).map((span) => ({ ...span, one })))
      .filter(({ start_ms, end_ms }) => start_ms < end_ms),
  )
  const others = runs.flatMap((run) => {
    const failing = { start_ms: run.since_ms, end_ms: run.last_fail_ms }
    if (unclosedAt(failing).some((outage) => contains(outage, failing))) return []
    const own = unconfirmedAt(failing).map(({ one }) => one)
    return runAsPart(run, own, lost)
  })
  const all: Downtime<Known>[] = []
  for (const part of [...confirmed, ...others].sort((a, b) => firstFailMs(a) - firstFailMs(b))) {
    const last = all.at(-1)
    if (last !== undefined && continues(last, part)) join(last, part)
    // Two outages both reach into the test that passed between them.
    else all.push({ ...part, longest: without(part.longest, merged(last?.longest ?? [])) })
  }
  return all.map((one) => ({
    ...one,
    longest: merged(one.longest),
    confirmed: merged(one.confirmed),
    shortest: merged(one.shortest),
  }))
}

function partOf<Known extends Incident>(times: OutageTimes, incidents: Known[], isConfirmed: boolean) {
  const bounds = outageBounds(times)
  const longest = [longestSpan(bounds)]
  return {
    times,
    incidents,
    longest,
    confirmed: isConfirmed ? [...longest] : [],
    shortest: [shortestSpan(bounds)],
  }
}

function runAsPart<Known extends Incident>(run: FailureRun, incidents: Known[], lost: readonly Span[]) {
  const { last_good_ms, after_gap, since_ms, last_fail_ms, until_ms, first_pass_ms } = run
  const incident = incidents.at(-1)
  const passMs = first_pass_ms !== null && first_pass_ms <= until_ms ? first_pass_ms : null
  const times = {
    last_good_ms: after_gap ? null : last_good_ms,
    since_ms,
    last_fail_ms,
    first_pass_ms: passMs,
    resolved_ms: passMs ?? until_ms,
    lost,
  }
  const part = partOf(times, incidents, false)
  if (first_pass_ms !== null || incident === undefined) return part
  // No test has ended it, so it lasts as long as its incident, but counts only as far as its tests reach.
  const { resolved_ms } = incident
  if (resolved_ms === null) return { ...part, times: { ...times, resolved_ms } }
  return partOf({ ...times, resolved_ms: Math.min(until_ms, resolved_ms) }, incidents, false)
}

const contains = (outer: Span, inner: Span): boolean =>
  outer.start_ms <= inner.start_ms && inner.end_ms <= outer.end_ms

const firstFailMs = ({ times }: Downtime): number => outageBounds(times).latest_start_ms
const endMs = ({ times }: Downtime): number => outageBounds(times).latest_end_ms ?? Number.POSITIVE_INFINITY

function continues(earlier: Downtime, later: Downtime): boolean {
  if (later.incidents.some((incident) => earlier.incidents.includes(incident))) return true
  const lastFailMs = outageBounds(earlier.times).earliest_end_ms ?? Number.POSITIVE_INFINITY
  if (firstFailMs(later) <= lastFailMs) return true
  if (earlier.times.first_pass_ms !== null) return false
  const { last_good_ms } = later.times
  return last_good_ms === null
    ? firstFailMs(later) - endMs(earlier) <= successorMsMax
    : last_good_ms <= lastFailMs
}

/** Extends `earlier` in place, with unmerged spans, because an outage can have thousands of parts. */
function join<Known extends Incident>(earlier: Downtime<Known>, later: Downtime<Known>): void {
  const isLaterLast = endMs(later) >= endMs(earlier)
  const { last_fail_ms, first_pass_ms, resolved_ms, since_ms } = (isLaterLast ? later : earlier).times
  const areConfirmed = earlier.confirmed.length > 0 && later.confirmed.length > 0
  const between = areConfirmed ? [{ start_ms: endMs(earlier), end_ms: firstFailMs(later) }] : []
  const fromMs = earlier.longest[0]?.start_ms ?? Number.NEGATIVE_INFINITY
  const before = [{ start_ms: Number.NEGATIVE_INFINITY, end_ms: fromMs }]
  earlier.times = { ...earlier.times, last_fail_ms: last_fail_ms ?? since_ms, first_pass_ms, resolved_ms }
  earlier.incidents.push(...later.incidents.filter((one) => !earlier.incidents.includes(one)))
  earlier.longest.push(...without(merged([...between, ...later.longest]), before))
  earlier.confirmed.push(...between, ...later.confirmed)
  earlier.shortest.push(...between, ...later.shortest)
}

/** Its last incident was closed, and no test has shown a recovery since. */
export function isClosed({ incidents, times }: Pick<Downtime, 'incidents' | 'times'>): boolean {
  const { closed = false, resolved_ms = null } = incidents.at(-1) ?? {}
  return closed && resolved_ms !== null && (times.first_pass_ms ?? resolved_ms) <= resolved_ms
}
