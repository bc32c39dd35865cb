/** Applies an operator's corrections to a monitor's past. The stored incidents and results never change. */

import { merged, type Span, without } from '../time/spans.ts'
import type { FailureRun } from './failure-run.ts'
import type { Past, PastIncident } from './gaps.ts'

export type Correction = { id: string; monitor_id: string; is_outage: boolean } & (
  | { incident_id: string; period: null }
  | { incident_id: null; period: Span }
)

export type CorrectedPast = Past & {
  /** As the tests left it. */
  recorded: Past
  corrections: readonly Correction[]
}

export function withCorrections(recorded: Past, corrections: readonly Correction[]): CorrectedPast {
  if (corrections.length === 0) return { ...recorded, recorded, corrections }
  const { failures = [], lost = [] } = recorded
  const isOutage = new Map(corrections.map(({ incident_id, is_outage }) => [incident_id, is_outage]))
  const dropped = recorded.incidents.filter(({ id }) => isOutage.get(id) === false)
  const kept = recorded.incidents.filter(({ id }) => isOutage.get(id) !== false)
  const cleared = merged(dropped.map(spanOf))
  const periods = corrections.flatMap(({ period }) => period ?? [])
  // A period's correction is about its brief failures, and leaves its incidents alone.
  const isCorrected = (run: FailureRun) =>
    periods.some((period) => beginsIn(run, period)) &&
    !kept.some((incident) => overlap(spanOf(incident), failingOf(run)))
  const brief = new Set(failures.filter(isCorrected))
  const runs = failures.filter((run) => !brief.has(run)).flatMap((run) => partsOutside(run, cleared, kept))
  const isRaised = ({ id, kind }: PastIncident) => kind === 'unconfirmed' && isOutage.has(id)
  const raised = kept.filter(isRaised).map((one) => asOutage(one, runs))
  const added = corrections.flatMap(({ id, monitor_id, is_outage, period }) =>
    is_outage && period !== null
      ? { ...outageDuring(widened(period, [...brief])), id, monitor_id, lost }
      : [],
  )
  const own = [...kept.filter((one) => !isRaised(one)), ...raised].map((one) => startAfter(one, cleared))
  return {
    ...recorded,
    incidents: [...own, ...added].sort((a, b) => a.opened_ms - b.opened_ms),
    // These outages now have the times of their runs, whose gaps would otherwise be left out of them.
    failures: runs.filter((run) => !raised.some((one) => liesIn(run, spanOf(one)))),
    recorded,
    corrections,
  }
}

const spanOf = ({ since_ms, opened_ms, resolved_ms }: PastIncident): Span => ({
  start_ms: Math.min(since_ms, opened_ms),
  end_ms: resolved_ms ?? Number.POSITIVE_INFINITY,
})

/** Up to and including its last failed test, so that a single test has a span too. */
const failingOf = (run: FailureRun): Span => ({ start_ms: run.since_ms, end_ms: run.last_fail_ms + 1 })
const overlap = (a: Span, b: Span): boolean => a.start_ms < b.end_ms && b.start_ms < a.end_ms
const liesIn = (run: FailureRun, { start_ms, end_ms }: Span): boolean =>
  start_ms <= run.since_ms && run.last_fail_ms <= end_ms
const beginsIn = ({ since_ms }: FailureRun, { start_ms, end_ms }: Span): boolean =>
  start_ms <= since_ms && since_ms < end_ms

/** Brief failures count from pass to pass. Calling them a real outage must not make them shorter. */
function widened(period: Span, brief: readonly FailureRun[]): Span {
  const own = brief.filter((run) => beginsIn(run, period))
  const startsMs = own.flatMap(({ after_gap, last_good_ms }) => (after_gap ? [] : (last_good_ms ?? [])))
  const endsMs = own.map(({ first_pass_ms, until_ms }) => Math.min(first_pass_ms ?? until_ms, until_ms))
  return { start_ms: Math.min(period.start_ms, ...startsMs), end_ms: Math.max(period.end_ms, ...endsMs) }
}

/** The failed tests of a dropped incident go with it, except those that belong to another incident. */
function partsOutside(
  run: FailureRun,
  cleared: readonly Span[],
  kept: readonly PastIncident[],
): FailureRun[] {
  const whole = failingOf(run)
  if (!cleared.some((span) => overlap(span, whole))) return [run]
  return without([whole], cleared)
    .filter((part) => kept.some((incident) => overlap(spanOf(incident), part)))
    .map(({ start_ms, end_ms }) => ({
      ...run,
      ...(start_ms > whole.start_ms && { last_good_ms: start_ms, after_gap: false, since_ms: start_ms + 1 }),
      ...(end_ms < whole.end_ms && { last_fail_ms: end_ms, until_ms: end_ms, first_pass_ms: end_ms }),
    }))
}

/** The successor of a closed incident has that one's start, which no longer holds if that was no outage. */
function startAfter(incident: PastIncident, cleared: readonly Span[]): PastIncident {
  const { last_good_ms, first_fail_ms, since_ms } = incident
  const fromMs = last_good_ms ?? first_fail_ms ?? since_ms
  const before = cleared.findLast(({ start_ms }) => fromMs <= start_ms && start_ms < since_ms)
  if (before === undefined) return incident
  return { ...incident, last_good_ms: Math.min(before.end_ms, since_ms - 1), first_fail_ms: null }
}

/** It is taken to have failed until its end, because time after the last failure counts only if tests ran. */
function asOutage(incident: PastIncident, runs: readonly FailureRun[]): PastIncident {
  const own = runs.filter((run) => overlap(failingOf(run), spanOf(incident)))
  const [first] = own
  const endMs = incident.resolved_ms ?? incident.since_ms
  const passMs = own.at(-1)?.first_pass_ms ?? incident.first_pass_ms
  const first_pass_ms = passMs !== null && passMs <= endMs ? passMs : null
  return {
    ...incident,
    ...(first && {
      since_ms: Math.min(first.since_ms, incident.since_ms),
      last_good_ms: first.after_gap ? null : first.last_good_ms,
    }),
    kind: 'down',
    last_fail_ms: first_pass_ms ?? endMs,
    first_pass_ms,
  }
}

const outageDuring = ({ start_ms, end_ms }: Span): Omit<PastIncident, 'id' | 'monitor_id'> => ({
  kind: 'down',
  cause: 'marked as an outage by the operator',
  // As if tests had passed at both ends, so that it is not shown as possibly longer.
  last_good_ms: start_ms,
  since_ms: start_ms + 1,
  opened_ms: start_ms + 1,
  confirmed_ms: start_ms + 1,
  acknowledged_ms: null,
  last_fail_ms: end_ms,
  first_pass_ms: end_ms,
  resolved_ms: end_ms,
})
