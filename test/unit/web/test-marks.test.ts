/** A picture never shows more than was tested, and failed attempts show as failures. */
import { describe, expect, test } from 'vitest'
import type { Result } from '../../../coordinator/web/api/resources.ts'
import { chartData, chartSummary, seriesOf, xRange } from '../../../coordinator/web/charts/chart-data.ts'
import { recentStrip } from '../../../coordinator/web/charts/recent-strip.ts'
import {
  type RunningTest,
  runningTests,
  type ShownTest,
} from '../../../coordinator/web/charts/shown-tests.ts'
import { markAt, marksInTime, pathsOf } from '../../../coordinator/web/charts/test-marks.ts'
import { locationMark, tellingTest } from '../../../coordinator/web/text/locations.ts'
import { testMark, testText } from '../../../coordinator/web/text/tests.ts'
import { showTimesIn } from '../../../coordinator/web/text/time.ts'
import { at, lost, nightMs, sampleMonitor, sampleResult } from '../../support/browser/web-samples.ts'

showTimesIn('utc')
const monitor = sampleMonitor()
const begun = (agoS: number) => ({ id: `${agoS}`, started_at: at(agoS), sent_at: at(agoS) })
const passed = (agoS: number, given: Partial<Result> = {}) => sampleResult({ ...begun(agoS), ...given })
const running = (agoS: number, failure: RunningTest['failure']): RunningTest => ({
  id: `${agoS}`,
  probe_id: 'p1',
  started_at: at(agoS),
  failure,
})
const last_failed_attempt = { outcome: 'unreachable', started_at: at(200) } as const
/** It began against a stopped server, and got through after the repair. */
const retried = passed(600, { outcome: 'slow', sent_at: at(100), rtt_ms: 501_000, last_failed_attempt })
const fromReleasedProbe = { ...retried, last_failed_attempt: null }
const refused = lost({ ...begun(600), outcome: 'unreachable', sent_at: null, last_failed_attempt })

describe('on a time axis', () => {
  // One pixel for each second.
  const axis = { fromMs: nightMs - 900_000, toMs: nightMs, width: 900, periodMs: 1_200_000 }
  const drawn = (...tests: ShownTest[]) =>
    marksInTime(tests, axis).flatMap(({ pieces }) =>
      pieces.map(({ layer, x, width }) => `${layer} ${Math.round(x)}-${Math.round(x + width)}`),
    )

  test.each<[string, ShownTest, string[]]>([
    ['a pass is one mark, however long the interval', passed(770), ['good 130-134']],
    ['a test before the range leaves it empty', passed(1000), []],
    ['a lost message is one mark', lost(begun(770)), ['bad 130-134']],
    ['failed attempts stretch a failure', refused, ['long bad 300-700']],
    ['they also precede a pass', retried, ['long bad 300-700', 'warn 700-800', 'warn 800-804']],
    ['they reach into the range', { ...refused, started_at: at(950) }, ['long bad 0-700']],
    ['a released probe reported only the outcome', fromReleasedProbe, ['warn 300-304']],
    ['a running test that is refused fails until now', running(90, 'unreachable'), ['long retrying 810-900']],
    ['an overdue test has not failed', running(200, null), ['running 700-706']],
    ['a blocked probe says nothing about the server', running(200, 'blocked'), ['running 700-706']],
    ['a clock that is ahead stays on the axis', passed(-30), ['good 896-900']],
  ])('%s', (_, one, pieces) => expect(drawn(one)).toEqual(pieces))

  test('running tests are hollow, and a pass does not cover a failure', () => {
    const marks = marksInTime([lost(begun(500)), passed(500), running(90, 'deferred')], axis)
    expect(pathsOf(marks).map(({ tone, isHollow }) => [tone, isHollow])).toEqual([
      ['bad', true],
      ['good', false],
      ['bad', false],
    ])
  })

  test('a pass does not cover a short time of failed attempts', () => {
    const marks = marksInTime([running(5, 'deferred'), passed(5)], axis)
    expect(pathsOf(marks).map(({ tone }) => tone)).toEqual(['good', 'bad'])
  })

  test('the tests of a day stay apart on a phone', () => {
    const day = { ...axis, fromMs: nightMs - 86_400_000, width: 240 }
    const [first, second] = marksInTime([passed(2400), passed(1200)], day).flatMap(({ pieces }) => pieces)
    // The stroke adds a pixel.
    expect((first?.x ?? 0) + (first?.width ?? 0) + 1).toBeLessThan((second?.x ?? 0) - 1)
  })

  test('empty time has no tooltip, and a mark within a stretch has its own', () => {
    const marks = marksInTime([refused, passed(500)], axis)
    expect([100, 350, 401].map((x) => markAt(marks, 0, x)?.test.id)).toEqual([undefined, '600', '500'])
  })
})

describe('the strip of recent tests', () => {
  const lanesOf = (ended: Result[], others: RunningTest[] = []) => {
    const { marks, lanes, label } = recentStrip(monitor, ended, others)
    return [label, ...marks.map(({ lane, pieces }) => `${lanes[lane] ?? 'all'} ${pieces[0]?.layer}`)]
  }

  test('has one mark for a new monitor', () =>
    expect(lanesOf([passed(5)])).toEqual(['Last 1 test, none failed', 'all good']))

  test('repeats no test in its lanes, and leaves none out', () =>
    expect(
      lanesOf([lost(begun(90)), passed(60, { probe_id: 'p2' }), lost({ ...begun(30), probe_id: 'p9' })]),
    ).toEqual(['Last 3 tests, 2 failed', 'eu bad', 'us good', 'Another location bad']))

  test('shows failed attempts, also of a running test', () =>
    expect(lanesOf([retried], [running(20, 'deferred')])).toEqual([
      'Last 2 tests, 1 failing and still retrying, 1 passed after failed attempts',
      'eu bad',
      'eu retrying',
    ]))
})

test('a test runs until its result or timeout, and is left out if it began before the setup', () => {
  const running_tests = [601, 300, 200, 100].map((agoS) => running(agoS, null))
  const ids = (watched_since: string) =>
    runningTests({ ...monitor, running_tests, watched_since }, [passed(200)], nightMs).map(({ id }) => id)
  expect(ids(at(5000))).toEqual(['300', '100'])
  expect(ids(at(250))).toEqual(['100'])
})

test.each<[ShownTest, string, string]>([
  [retried, 'passed on retry', 'Unreachable from 03:16:14 to 03:22:54 UTC, then passed'],
  [{ ...retried, started_at: at(200) }, 'passed on retry', 'Unreachable at 03:22:54 UTC, then passed'],
  [refused, 'unreachable', 'Unreachable from 03:16:14 to 03:22:54 UTC'],
  [
    { ...refused, outcome: 'timeout' },
    'no reply',
    'Unreachable from 03:16:14 to 03:22:54 UTC, then no reply',
  ],
  [fromReleasedProbe, 'slow', '03:16 UTC: slow'],
  [running(60, 'deferred'), 'retrying', 'Deferred since 03:25:14 UTC, still retrying'],
  [running(60, null), 'running', '03:25 UTC: still running'],
])('in words %#', (one, word, text) => {
  expect(testMark(one, 'roundtrip').word).toBe(word)
  expect(testText(one, 'roundtrip').replaceAll('\u00a0', ' ')).toBe(text)
})

test.each<[string, ShownTest[]]>([
  ['retrying', [passed(700), running(90, 'unreachable')]],
  ['retrying', [running(90, 'deferred'), passed(30)]],
  ['running', [passed(700), running(200, null)]],
  ['no reply', [lost(begun(700)), running(200, null)]],
  ['passed on retry', [passed(700), retried]],
  ['passed', [passed(150), retried]],
])('the state beside a lane is "%s"', (word, tests) =>
  expect(locationMark(monitor, monitor.verdicts[0], tellingTest(tests)).word).toBe(word),
)

describe('the round-trip chart', () => {
  const series = seriesOf(monitor, [], []).slice(0, 1)
  const chart = (...tests: (Result | RunningTest)[]) => chartData(tests, series, 0, monitor)

  test('draws a pass after failed attempts as a failure from its start, not as a slow test', () => {
    const data = chart(passed(700), retried, passed(50))
    expect(data.columns).toEqual([[1000, null, 1000]])
    expect(data.points[1]).toMatchObject({ kind: 'retried', atS: nightMs / 1000 - 600 })
    expect(chartSummary(data, series, 'an hour')).toBe('3 tests in an hour, 1 passed after failed attempts.')
    expect(chart(fromReleasedProbe).points).toMatchObject([{ kind: 'time', ms: 501_000, failed: null }])
  })

  test('counts running tests', () => {
    const summary = (one: RunningTest) => chartSummary(chart(passed(700), one), series, 'an hour')
    expect(summary(running(90, 'deferred'))).toBe('2 tests in an hour, 1 failing and still retrying.')
    expect(summary(running(200, null))).toBe('2 tests in an hour, none failed, 1 still running.')
  })

  test('has no line where a location missed a test, and marks a test that is on no line', () => {
    const data = chart(passed(3610), passed(1210), passed(10))
    expect(data.columns).toEqual([[1000, null, 1000, 1000]])
    expect(data.points.map(({ isAlone }) => isAlone)).toEqual([true, false, false])
  })

  test('begins before the start of a first test that was sent much later', () =>
    expect(xRange([retried], 3600, nightMs).fromMs).toBeLessThan(nightMs - 600_000))
})
