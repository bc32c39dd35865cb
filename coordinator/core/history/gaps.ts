/** The times in which a monitor was not simply up, each with one reason. */
import { minuteMs } from '../../../common/durations.ts'
import { merged, type Span, within, without } from '../time/spans.ts'
import { type Availability, availability, unobservedSpans } from './availability.ts'
import { downtimesOf, type Incident, unconfirmedSpans } from './downtimes.ts'
import type { FailureRun } from './failure-run.ts'
import { outageOf } from './outage.ts'

/** If several apply, the first is reported. */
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

export type PastIncident = Incident & {
  id: string
  monitor_id: string
  /** It may quote hosts, addresses and server responses. */
  cause: string
  domain?: string | null
  confirmed_ms: number | null
  /** The first acknowledgement, by the customer or the operator's team. */
  acknowledged_ms: number | null
}

/** What is known about a period besides its tests. The spans are merged. */
export type Past<Known extends Incident = PastIncident> = {
  watched_since_ms: number | null
  incidents: readonly Known[]
  maintenance: readonly Span[]
  pending_again: readonly Span[]
  paused: readonly Span[]
  untested: readonly Span[]
  /** Its results were lost by restoring a backup. */
  lost?: readonly Span[]
  /** When every usable test failed, oldest first. */
  failures?: readonly FailureRun[]
  /** Before this, `untested` has only whole days. */
  exact_since_ms: number
}

/** The only computation of uptime, for the dashboard, reports and status pages. `past` covers `period`. */
export const uptimeIn = (period: Span, past: Past): Availability<PastIncident> =>
  availability(
    period,
    past.watched_since_ms,
    past.incidents,
    past.maintenance,
    past.pending_again,
    past.paused,
    past.untested,
    past.lost,
    past.failures,
  )

/** How long after a test was due its result may still arrive. */
export const resultWaitMs = ({ timeout_s }: { timeout_s: number }): number => timeout_s * 1000 + minuteMs

/** The parts of the period that no test covered. `covered` must be known `resultWaitMs` beyond it. */
export function untestedSpans(
  period: Span,
  covered: readonly Span[],
  monitor: { timeout_s: number; now_ms: number },
): Span[] {
  const everything = { start_ms: Number.NEGATIVE_INFINITY, end_ms: Number.POSITIVE_INFINITY }
  // A test that is still waiting for its timeout has no result yet, even if a later one has.
  const isAwaited = ({ start_ms }: Span) => monitor.now_ms - start_ms < resultWaitMs(monitor)
  return within(
    without([everything], covered).filter((gap) => !isAwaited(gap)),
    period,
  )
}

/** `tested`: the steps of the period in which tests began, for the time before `exact_since_ms`. */
export function gapsOf(
  period: Span,
  monitor: { created_at: number; period_s: number; timeout_s: number },
  past: Past<Incident>,
  tested: readonly Span[],
): Gap[] {
  const until = (end_ms: number | null): Span => ({
    start_ms: period.start_ms,
    end_ms: end_ms ?? period.end_ms,
  })
  const outages = past.incidents.filter(({ kind }) => kind === 'down')
  const { lost = [], failures = [] } = past
  const unobserved = unobservedSpans(past.untested, downtimesOf(outages, failures, lost), lost, failures)
  const down = outages.map(outageOf).map(({ start_ms, end_ms }) => ({ ...until(end_ms), start_ms }))
  // Waiting for the next test and its result is not a gap.
  const waitMs = (monitor.period_s + monitor.timeout_s) * 1000
  const emptySteps = without([until(past.exact_since_ms)], merged(tested))
  const spans: Record<GapReason, readonly Span[]> = {
    not_created: [until(monitor.created_at)],
    paused: past.paused,
    pending: [until(past.watched_since_ms), ...past.pending_again],
    maintenance: past.maintenance,
    down: without(merged(down), unobserved),
    unconfirmed: without(merged(past.incidents.flatMap(unconfirmedSpans)), lost),
    no_tests: unobserved,
  }
  const gaps: Gap[] = []
  const unexplained = (some: readonly Span[]) => without(within(merged(some), period), merged(gaps))
  for (const reason of gapReasons.filter((one) => one !== 'no_tests'))
    for (const span of unexplained(spans[reason])) gaps.push({ ...span, reason })
  const longEmpty = unexplained(emptySteps).filter(({ start_ms, end_ms }) => end_ms - start_ms > waitMs)
  for (const span of unexplained([...spans.no_tests, ...longEmpty]))
    gaps.push({ ...span, reason: 'no_tests' })
  return gaps.sort((a, b) => a.start_ms - b.start_ms)
}
