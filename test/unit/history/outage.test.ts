import { describe, expect, test } from 'vitest'
import type { Outcome } from '../../../common/wire/results.ts'
import { untestedSpans } from '../../../coordinator/core/history/gaps.ts'
import { groupOverlapping, outageOf } from '../../../coordinator/core/history/outage.ts'
import { outageEndOf, type TimedTest } from '../../../coordinator/core/history/outage-end.ts'

/** In seconds: its start, and when it passed or its late reply came. A timeout was accepted too. */
const timed = (
  outcome: Outcome,
  startS: number,
  arrivalS?: number,
  more: Partial<TimedTest> = {},
): TimedTest => ({
  probe_id: 'eu',
  outcome,
  started_ms: startS * 1000,
  accepted_ms: ['ok', 'slow', 'timeout'].includes(outcome) ? startS * 1000 + 1000 : null,
  arrived_ms: arrivalS === undefined ? null : arrivalS * 1000,
  is_access_failure: false,
  failed_attempt: null,
  ...more,
})
const us = { probe_id: 'us' }

describe('an outage ends', () => {
  test.each<[string, Outcome, TimedTest[], number | null]>([
    [
      'when a queued message arrives',
      'timeout',
      [timed('timeout', 0), timed('slow', 90, 385), timed('ok', 386, 388)],
      385,
    ],
    [
      'with the late replies, before the next test',
      'timeout',
      [timed('timeout', 0, 385), timed('ok', 480, 482)],
      385,
    ],
    [
      'not with a late reply while later mail is lost',
      'timeout',
      [timed('timeout', 0, 385), timed('timeout', 300), timed('ok', 600, 602)],
      602,
    ],
    [
      'when a restarted server takes a slow message',
      'unreachable',
      [timed('unreachable', 0), timed('slow', 300, 450)],
      301,
    ],
    [
      'not when a relay takes it',
      'unreachable',
      [timed('unreachable', 0), timed('slow', 300, 450, { accepted_ms: null })],
      450,
    ],
    [
      "not by acceptance if the last failure was the probe's own",
      'timeout',
      [timed('unreachable', 0), timed('slow', 300, 450)],
      450,
    ],
    [
      'without the time that mail took before it',
      'timeout',
      [timed('slow', -300, -149), timed('timeout', 0), timed('slow', 300, 451)],
      301,
    ],
    [
      'without the time that mail takes after it',
      'timeout',
      [timed('timeout', 0), timed('slow', 300, 451), timed('slow', 452, 603)],
      301,
    ],
    [
      'with the whole wait if mail is no longer slow',
      'timeout',
      [timed('slow', -300, -149), timed('timeout', 0), timed('slow', 300, 451), timed('ok', 449, 452)],
      451,
    ],
    [
      'not with the pass of a location that it spared',
      'timeout',
      [timed('ok', 100, 102, us), timed('timeout', 300), timed('ok', 400, 402, us), timed('ok', 600, 602)],
      602,
    ],
    ['at an unknown time if nothing has passed', 'timeout', [timed('timeout', 0)], null],
  ])('%s', (_, cause_outcome, tests, endS) =>
    expect(outageEndOf({ since_ms: 0, slow_s: 120, cause_outcome }, tests).first_pass_ms).toBe(
      endS && endS * 1000,
    ),
  )
})

describe('failed attempts bound the end of an outage', () => {
  const attempt = (outcome: Outcome, atS: number) => ({ failed_attempt: { outcome, started_ms: atS * 1000 } })
  /** It was turned away until `failedS`, and accepted at `acceptedS`. */
  const retried = (startS: number, failedS: number, acceptedS: number, outcome: Outcome = 'unreachable') =>
    timed('slow', startS, acceptedS + 2, { accepted_ms: acceptedS * 1000, ...attempt(outcome, failedS) })
  const stopped = timed('unreachable', 180)

  test.each<[string, TimedTest[], number, number | null]>([
    ['those of a test that passed after the repair', [stopped, retried(270, 720, 840)], 720, 840],
    [
      'those of a failed test',
      [{ ...stopped, ...attempt('unreachable', 750) }, timed('ok', 800, 802)],
      750,
      801,
    ],
    [
      'those that a pass reports of a running test',
      [stopped, timed('ok', 800, 802, attempt('unreachable', 790))],
      790,
      801,
    ],
    [
      'those of a test that began before the last failed one',
      [stopped, retried(90, 300, 420), timed('ok', 500, 502)],
      300,
      420,
    ],
    ['those after a brief return', [stopped, retried(90, 300, 420), retried(430, 520, 640)], 520, 640],
    ['those of an incident that was closed', [{ ...stopped, ...attempt('unreachable', 750) }], 750, null],
    [
      'not those that failed otherwise, as by greylisting',
      [stopped, timed('ok', 400, 402), retried(410, 620, 740, 'deferred')],
      180,
      401,
    ],
    [
      'not those after the last pass',
      [stopped, timed('ok', 400, 460, attempt('unreachable', 450))],
      180,
      401,
    ],
    [
      'not those of a location that goes on failing',
      [
        stopped,
        timed('unreachable', 100, undefined, { ...us, ...attempt('unreachable', 390) }),
        timed('ok', 400, 402),
      ],
      180,
      401,
    ],
    [
      'none if a released probe reports none',
      [stopped, timed('slow', 270, 842, { accepted_ms: 840_000 })],
      180,
      840,
    ],
  ])('%s', (_, tests, lastFailS, endS) =>
    expect(outageEndOf({ since_ms: 0, slow_s: 120, cause_outcome: 'unreachable' }, tests)).toEqual({
      last_fail_ms: lastFailS * 1000,
      first_pass_ms: endS && endS * 1000,
    }),
  )
})

describe('an outage is stated', () => {
  const times = { last_good_ms: 10, since_ms: 20, last_fail_ms: 30, first_pass_ms: 40, resolved_ms: 50 }
  test.each([
    ['at its longest', {}, [10, 40, true]],
    ['from its first failure if no pass precedes it', { last_good_ms: null }, [20, 40, false]],
    ['until its manual resolution, which bounds nothing', { first_pass_ms: null }, [10, 50, false]],
    ['as before if it ended before the upgrade', { shown_from_failure: true }, [20, 40, false]],
  ])('%s', (_, changes, stated) => expect(Object.values(outageOf({ ...times, ...changes }))).toEqual(stated))
})

test('outages of several monitors are joined, but not those of one with a single pass between them', () => {
  const span = (start_ms: number, end_ms: number) => ({ start_ms, end_ms })
  const smtp = [span(0, 102), span(100, 200), span(500, 600)]
  const sizes = (...byMonitor: (typeof smtp)[]) => groupOverlapping(byMonitor).map(({ length }) => length)
  expect(sizes(smtp)).toEqual([1, 1, 1])
  expect(sizes(smtp, [span(50, 150)])).toEqual([3, 1])
  expect(sizes(smtp, [span(550, Number.POSITIVE_INFINITY)], [span(900, 950)])).toEqual([1, 1, 3])
})

test('the time of a test that has yet to time out is not unobserved, though a later one has passed', () => {
  const covered = [
    { start_ms: 0, end_ms: 330_000 },
    { start_ms: 390_000, end_ms: 720_000 },
  ]
  const gapsAt = (now_ms: number) =>
    untestedSpans({ start_ms: 0, end_ms: 400_000 }, covered, { timeout_s: 600, now_ms })
  expect(gapsAt(400_000)).toEqual([])
  expect(gapsAt(1_000_000)).toEqual([{ start_ms: 330_000, end_ms: 390_000 }])
})
