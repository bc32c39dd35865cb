/** The times in a test's result: a wall clock step during the test does not change them. */
import { describe, expect, test } from 'vitest'
import { advanceRoundTrip, beginRoundTrip } from '../../../probe/runner/round-trip.ts'
import type { Instant, RoundTrip, RoundTripRules } from '../../../probe/runner/round-trip-state.ts'
import type { MonitorOrder } from '../../../probe/runner/test-order.ts'
import { resultOf, selfCheckOf } from '../../../probe/runner/test-result.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'

const course: RoundTripRules = { timeoutMs: 600_000, slowMs: 120_000, acceptEcho: false, kind: 'test' }
const startMs = 1_795_000_000_000
/** `aheadS`: how far the wall clock has been stepped since the start. */
const at = (seconds: number, aheadS = 0): Instant => ({
  wallMs: startMs + (seconds + aheadS) * 1000,
  monotonicMs: 5_000_000 + seconds * 1000,
})
const order: MonitorOrder = {
  kind: 'test',
  id: uuidOf(1),
  plan: testPlan(),
  cause: 'slot',
  attempt: 1,
  generation: 1,
  jobId: null,
  firstTestId: null,
  slot: null,
}
const sent = (now: Instant): RoundTrip =>
  advanceRoundTrip(
    beginRoundTrip(course, at(0)).state,
    { kind: 'sent', attempt: 1, sent: { startedAt: at(0), at: now, stages: [], detail: {} } },
    now,
  ).state
const returned = (state: RoundTrip, now: Instant): RoundTrip =>
  advanceRoundTrip(state, { kind: 'returned', back: { at: now, stampAtMs: null, detail: {} } }, now).state
const lost = (state: RoundTrip, now: Instant): RoundTrip =>
  advanceRoundTrip(state, { kind: 'timer' }, now).state
const known = { offsetMs: 5, errorMs: 2 }

describe('if the wall clock is stepped while a test runs', () => {
  test.each([-584, -3600, 900])(
    'by %i s, the test keeps its real duration, on the clock as it was at the start',
    (aheadS) => {
      const result = resultOf(
        order,
        lost(sent(at(1)), at(600, aheadS)),
        { ...known, offsetMs: -aheadS * 1000 },
        'boot',
      )
      expect(result).toMatchObject({
        started_at: startMs,
        sent_at: startMs + 1000,
        finished_at: startMs + 600_000,
        outcome: 'timeout',
      })
      expect(result).toMatchObject({
        boot_id: 'boot',
        started_uptime_ms: 5_000_000,
        finished_uptime_ms: 5_600_000,
      })
      // The result's times use the clock as it was at the start, so the offset known at the end is converted
      // to it.
      expect(result.clock_offset_ms).toBe(0)
    },
  )

  test('the same applies to its reply and to self-checks', () => {
    const state = returned(sent(at(1)), at(4, -60))
    expect(resultOf(order, state, null, 'boot')).toMatchObject({
      returned_at: startMs + 4000,
      finished_at: startMs + 4000,
      rtt_ms: 4000,
    })
    const control = {
      kind: 'control',
      id: uuidOf(2),
      reference: { address: 'echo@reference.example' },
      timeoutMs: 60_000,
    } as const
    expect(selfCheckOf(control, state, 'boot')).toMatchObject({
      started_at: startMs,
      returned_at: startMs + 4000,
      finished_at: startMs + 4000,
      started_uptime_ms: 5_000_000,
    })
  })
})

test('a service check reports the time from the start to the answer', () => {
  const sent = { startedAt: at(0.5), at: at(2), stages: [{ name: 'connect', ms: 900 }], detail: {} }
  const { state } = advanceRoundTrip(
    beginRoundTrip({ ...course, kind: 'check' }, at(0)).state,
    { kind: 'checked', attempt: 1, sent },
    at(3),
  )
  expect(resultOf(order, state, null, 'boot')).toMatchObject({
    outcome: 'ok',
    sent_at: null,
    returned_at: startMs + 2000,
    rtt_ms: 2000,
    stages: [{ name: 'connect', ms: 900 }],
  })
})

test('the offset of an unstepped clock is reported unchanged, despite rounding', () => {
  const state = returned(sent(at(1)), { wallMs: startMs + 4000, monotonicMs: 5_004_000.7 })
  expect(resultOf(order, state, known, 'boot')).toMatchObject({
    clock_offset_ms: 5,
    detail: { clock_error_ms: 2 },
  })
})

test('after a reboot the elapsed time is unknown: not run, and never ending before its start', () => {
  const state = advanceRoundTrip(
    sent(at(1)),
    { kind: 'resume', sameBoot: false },
    { wallMs: startMs - 50_000, monotonicMs: 900 },
  ).state
  expect(resultOf(order, state, known, 'next boot')).toMatchObject({
    outcome: 'not_run',
    started_at: startMs,
    finished_at: startMs,
    clock_offset_ms: null,
    boot_id: 'next boot',
    started_uptime_ms: 900,
    finished_uptime_ms: 900,
  })
})
