/** Builds the records sent to the coordinator: a test's result, and its overdue and late reports. */

import { durationMsMax } from '../../common/limits.ts'
import { usesInbox } from '../../common/monitor-types/peer-steps.ts'
import { isPossibleFailure } from '../../common/outcomes.ts'
import type { LateReturn, Overdue, RouteTest, SelfCheck, TestResult } from '../../common/wire/results.ts'
import type { ClockReading } from '../clock.ts'
import type { SpoolRecord } from '../link/spool.ts'
import { rttMs } from './round-trip-end.ts'
import type { Instant, ReceivedReply, RoundTrip } from './round-trip-state.ts'
import type { MonitorOrder, RouteOrder, RunningTest, SelfCheckOrder } from './test-order.ts'

export function recordOf(
  { order, state }: RunningTest,
  clock: ClockReading | null,
  bootId: string,
): SpoolRecord {
  const { id } = order
  switch (order.kind) {
    case 'test':
      return { kind: 'result', id, body: resultOf(order, state, clock, bootId), customerId: order.customerId }
    case 'route':
      return { kind: 'route', id, body: routeTestOf(order, state, clock) }
    case 'control':
      return { kind: 'control', id, body: selfCheckOf(order, state, bootId) }
  }
}

/** The result itself has to say this, because the domain may be back before a coordinator hears of it. */
export function withOwnDomainMissing(test: RunningTest): RunningTest {
  const { order, state } = test
  const { ending } = state
  if (order.kind !== 'test' || !usesInbox(order.plan)) return test
  if (ending === null || !isPossibleFailure(ending.outcome)) return test
  const detail = { reason_code: 'own_domain_missing' as const, ...ending.detail }
  return { order, state: { ...state, ending: { ...ending, detail } } }
}

export function resultOf(
  order: MonitorOrder,
  state: RoundTrip,
  clock: ClockReading | null,
  bootId: string,
): TestResult {
  const { ending, finishedAtMs, setMs, uptime } = timesOf(state)
  const back = replyOf(state)
  return {
    id: order.id,
    monitor_id: order.plan.monitor_id,
    generation: order.generation,
    cause: order.cause,
    job_id: order.jobId,
    attempt: order.attempt,
    first_test_id: order.firstTestId,
    // The number is negative if the clock was set back to before the monitor was created.
    slot: order.slot !== null && order.slot.number >= 0 ? order.slot.number : null,
    slot_at: order.slot?.atMs ?? null,
    started_at: state.startedAt.wallMs,
    sent_at: state.sent === null || state.course.kind === 'check' ? null : wallOf(state, state.sent.at),
    returned_at: back === null ? null : wallOf(state, back.at),
    finished_at: finishedAtMs,
    outcome: ending.outcome,
    rtt_ms: back === null ? null : duration(rttMs(state, back)),
    stages: stagesOf(state),
    stamp_at: back?.stampAtMs ?? null,
    clock_offset_ms: clock === null || setMs === null ? null : clock.offsetMs + setMs,
    boot_id: bootId,
    started_uptime_ms: uptime.startedMs,
    finished_uptime_ms: uptime.finishedMs,
    detail: { ...ending.detail, ...(clock === null ? {} : { clock_error_ms: clock.errorMs }) },
    ...reachedBy(state),
  }
}

export function routeTestOf(order: RouteOrder, state: RoundTrip, clock: ClockReading | null): RouteTest {
  const { ending, finishedAtMs, setMs } = timesOf(state)
  const back = replyOf(state)
  return {
    id: order.id,
    monitor_id: order.plan.monitor_id,
    job_id: order.jobId,
    route: order.route,
    started_at: state.startedAt.wallMs,
    returned_at: back === null ? null : wallOf(state, back.at),
    finished_at: finishedAtMs,
    outcome: ending.outcome,
    rtt_ms: back === null ? null : duration(rttMs(state, back)),
    clock_offset_ms: clock === null || setMs === null ? null : clock.offsetMs + setMs,
    detail: ending.detail,
  }
}

export function selfCheckOf(order: SelfCheckOrder, state: RoundTrip, bootId: string): SelfCheck {
  const { ending, finishedAtMs, uptime } = timesOf(state)
  const back = replyOf(state)
  return {
    id: order.id,
    reference: order.reference.address,
    started_at: state.startedAt.wallMs,
    returned_at: back === null ? null : wallOf(state, back.at),
    finished_at: finishedAtMs,
    outcome: ending.outcome,
    rtt_ms: back === null ? null : duration(rttMs(state, back)),
    boot_id: bootId,
    started_uptime_ms: uptime.startedMs,
    ...reachedBy(state),
  }
}

/** The stages reached by the attempt that sent the message, or else by the last attempt. */
function reachedBy({ sent, failure, ending }: RoundTrip): Pick<TestResult, 'reached'> {
  // In this case the result has the port of the submission server, which that attempt did not use.
  if (ending?.detail.direction === 'outgoing') return {}
  const reached = sent?.reached ?? failure?.reached
  return reached === undefined ? {} : { reached }
}

export const overdueOf = (order: MonitorOrder, state: RoundTrip, nowMs: number): Overdue => ({
  test_id: order.id,
  monitor_id: order.plan.monitor_id,
  started_at: state.startedAt.wallMs,
  at: nowMs,
})

/** After a reboot, `rttMs` comes from the wall clock and may even be negative. */
export const lateReturnOf = (
  test: { id: string; monitorId: string },
  late: { returnedAtMs: number; rttMs: number; stampAtMs: number | null },
): LateReturn => ({
  test_id: test.id,
  monitor_id: test.monitorId,
  returned_at: late.returnedAtMs,
  rtt_ms: duration(late.rttMs),
  stamp_at: late.stampAtMs,
})

/** If the outcome is `echo`, the echo counts as the reply. It has no responder timestamp. */
const replyOf = (state: RoundTrip) => state.back ?? (state.ending?.outcome === 'echo' ? state.echo : null)

/** Relative to the wall clock at the start of the test, so that a later clock step changes no times. */
const wallOf = ({ startedAt }: RoundTrip, at: Instant): number =>
  Math.round(startedAt.wallMs + at.monotonicMs - startedAt.monotonicMs)

/** Readings of the two clocks may differ by this much without a clock step. */
const readingMs = 2

/**
 * `setMs`: how far the wall clock was stepped since the start, or null if unknown. Adding it to the offset at
 * the end gives the offset at the start. After a reboot, both uptimes are those of the end.
 */
function timesOf(state: RoundTrip) {
  const { startedAt, ending, resumed } = state
  if (ending === null) throw new TypeError('Only a trip that is over has a result')
  const { finishedAt } = ending
  if (resumed === 'new_boot') {
    const uptime = { startedMs: finishedAt.monotonicMs, finishedMs: finishedAt.monotonicMs }
    return { ending, finishedAtMs: Math.max(finishedAt.wallMs, startedAt.wallMs), setMs: null, uptime }
  }
  const uptime = { startedMs: startedAt.monotonicMs, finishedMs: finishedAt.monotonicMs }
  const goneMs = finishedAt.wallMs - finishedAt.monotonicMs - (startedAt.wallMs - startedAt.monotonicMs)
  const setMs = Math.abs(goneMs) <= readingMs ? 0 : goneMs
  return { ending, finishedAtMs: wallOf(state, finishedAt), setMs, uptime }
}

/**
 * The stages of the session that sent the message, or of the last one that failed. After several attempts
 * they are preceded by the wait since the start. The return time comes last.
 */
function stagesOf(state: RoundTrip): TestResult['stages'] {
  const { sent, startedAt } = state
  const back = replyOf(state)
  if (sent === null) return rounded(state.failure?.stages ?? [])
  const waitMs = sent.startedAt.monotonicMs - startedAt.monotonicMs
  const wait = state.attempts > 1 ? [{ name: 'wait', ms: waitMs }] : []
  const isMail = state.course.kind !== 'check'
  const name = state.course.inMailbox ? 'delivery' : state.course.outgoing ? 'outgoing' : 'return'
  const until = (name: string, end: ReceivedReply | null | undefined) =>
    end && isMail ? [{ name, ms: end.at.monotonicMs - sent.at.monotonicMs }] : []
  const way = state.course.bothWays
    ? [...until(name, state.found?.back), ...until('outgoing', state.echo)]
    : until(name, back)
  return rounded([...wait, ...sent.stages, ...way])
}

const rounded = (stages: TestResult['stages']) =>
  stages.slice(0, 30).map(({ name, ms }) => ({ name, ms: duration(ms) }))

/**
 * Clamps a duration to the limits of the wire format. A reply may arrive before we read the clock after the
 * final dot, which makes it negative, and a wall clock step may make it huge.
 */
const duration = (ms: number): number => Math.min(durationMsMax, Math.max(0, Math.round(ms * 1000) / 1000))
