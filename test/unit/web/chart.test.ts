/** What the chart and the sparklines draw. */
import { describe, expect, it } from 'vitest'
import {
  chartData,
  chartSummary,
  incidentSpans,
  pointKind,
  seriesOf,
  windowFor,
  xRange,
  yRange,
} from '../../../coordinator/web/charts/chart-data.ts'
import { roundTripTicks, timeLabels, timeTicks } from '../../../coordinator/web/charts/ticks.ts'
import {
  at,
  lost,
  nightMs,
  sampleIncident,
  sampleMonitor,
  sampleProbe,
  sampleResult,
} from '../../support/browser/web-samples.ts'

const monitor = sampleMonitor()

describe('series', () => {
  it('have a stable order, and include former locations', () => {
    const past = sampleResult({ probe_id: 'p9', region: 'ap' })
    expect(
      seriesOf(monitor, [past], [sampleProbe({ id: 'p9', name: 'ap-1' })]).map(({ label }) => label),
    ).toEqual(['ap', 'eu', 'us'])
  })
  it('name the probe if two share a region', () => {
    const shared = sampleMonitor({
      verdicts: monitor.verdicts.map((verdict) => ({ ...verdict, region: 'eu' })),
    })
    expect(seriesOf(shared, [], []).map(({ label }) => label)).toEqual(['eu · eu-1', 'eu · us-1'])
  })
})

describe('chart data', () => {
  const series = seriesOf(monitor, [], [])
  const results = [
    sampleResult({ id: '1', sent_at: at(300), probe_id: 'p1', rtt_ms: 900 }),
    lost({ id: '2', sent_at: at(200), probe_id: 'p2' }),
    sampleResult({ id: '3', sent_at: at(100), probe_id: 'p1', outcome: 'not_run', rtt_ms: null }),
    sampleResult({ id: '4', sent_at: at(50), probe_id: 'gone' }),
  ]

  it("breaks a location's line at its failures and leaves out other locations' tests", () => {
    const data = chartData(results, series, nightMs - 3_600_000, monitor)
    expect(data.columns).toEqual([
      [900, null, null],
      [null, null, null],
    ])
    expect(data.points.map(({ kind }) => kind)).toEqual(['time', 'failed', 'void'])
    expect(chartSummary(data, series, 'the last hour')).toBe(
      '3 tests from 2 locations in the last hour, 1 failed.',
    )
  })
  it("breaks the line between the adjacent passes, even with other locations' tests in between", () => {
    const stretch = [
      sampleResult({ id: '1', sent_at: at(300), probe_id: 'p1', rtt_ms: 10 }),
      sampleResult({ id: '2', sent_at: at(290), probe_id: 'p2', rtt_ms: 20 }),
      sampleResult({ id: '3', sent_at: at(200), probe_id: 'p1', rtt_ms: 11 }),
      sampleResult({ id: '4', sent_at: at(190), probe_id: 'p2', rtt_ms: 21 }),
      lost({ id: '5', sent_at: at(100), probe_id: 'p1' }),
      sampleResult({ id: '6', sent_at: at(90), probe_id: 'p2', rtt_ms: 22 }),
      sampleResult({ id: '7', sent_at: at(50), probe_id: 'p1', rtt_ms: 12 }),
    ]
    expect(chartData(stretch, series, nightMs - 3_600_000, monitor).columns).toEqual([
      [10, undefined, 11, null, null, null, 12],
      [undefined, 20, undefined, 21, undefined, 22, undefined],
    ])
  })
  it('begins with the window', () =>
    expect(chartData(results, series, nightMs - 150_000, monitor).points).toHaveLength(1))
  it('treats a return without a timestamp as a failure, unless a plain forward is enough', () => {
    expect(pointKind('echo', false)).toBe('failed')
    expect(pointKind('echo', true)).toBe('time')
    expect(pointKind('blocked', true)).toBe('void')
  })
  it('opens with a window of about twenty tests', () => {
    expect([5, 60, 300, 1200, 86_400].map(windowFor)).toEqual([900, 3600, 21_600, 21_600, 86_400])
  })
  it('shades incidents as far as they reach into the window', () => {
    const fromMs = nightMs - 3_600_000
    const incidents = [
      sampleIncident({ since_at: at(7200) }),
      sampleIncident({ since_at: at(9000), resolved_at: at(8000) }),
    ]
    expect(incidentSpans(incidents, fromMs, nightMs)).toEqual([
      { fromS: fromMs / 1000, toS: nightMs / 1000, open: true },
    ])
  })
})

describe('the scale', () => {
  const limits = { slowMs: 120_000, timeoutMs: 600_000 }
  const points = chartData(
    [sampleResult({ rtt_ms: 800 }), sampleResult({ id: '2', rtt_ms: 40_000 })],
    seriesOf(monitor, [], []),
    0,
    monitor,
  ).points

  it('when logarithmic always shows both limits', () => {
    expect(yRange(points, limits, 'log')).toEqual({ minMs: 400, maxMs: 750_000, scale: 'log' })
    expect(yRange([], limits, 'log').maxMs).toBeGreaterThan(600_000)
  })
  it('when linear fits the data', () => {
    expect(yRange(points, limits, 'linear').maxMs).toBeCloseTo(44_000)
    expect(yRange([], limits, 'linear').maxMs).toBe(120_000)
  })
})

describe('ticks', () => {
  it('for round trips are round durations, as many as fit', () => {
    expect(roundTripTicks(400, 750_000, 8, 'log')).toEqual([
      500, 1000, 5000, 10_000, 30_000, 60_000, 300_000, 600_000,
    ])
    expect(roundTripTicks(400, 750_000, 5, 'log')).toEqual([1000, 10_000, 60_000, 600_000])
    expect(roundTripTicks(0, 50_000, 6, 'linear')).toEqual([0, 10_000, 20_000, 30_000, 40_000, 50_000])
    expect(roundTripTicks(5, 5, 6, 'linear')).toEqual([])
  })
  it('for time are round in UTC, and show the date where a day begins', () => {
    const ticks = timeTicks(nightMs / 1000 - 21_600, nightMs / 1000, 7)
    expect(timeLabels(ticks, nightMs)).toEqual(['22:00', '23:00', '23 Nov', '01:00', '02:00', '03:00'])
  })
})

it.each([
  ['a new monitor', [200, 20], 4],
  ['a monitor with older tests', [9000, 3590], 60],
  ['no tests', [], 60],
])('fits the time axis of an hour to %s', (_, ages, minutes) => {
  const { fromMs, toMs } = xRange(
    ages.map((s) => sampleResult({ started_at: at(s), sent_at: at(s) })),
    3600,
    nightMs,
  )
  expect(toMs - fromMs).toBe(minutes * 60_000)
})

it('draws no line across a period without tests', () => {
  const results = [480, 420, 0].map((s) => sampleResult({ id: `r${s}`, started_at: at(s), sent_at: at(s) }))
  const series = seriesOf(undefined, results, [])
  const data = chartData(results, series, 0, monitor, [{ from: at(350), to: at(0) }])
  expect(data.columns[0]?.map((ms) => ms !== null)).toEqual([true, true, false, true])
  expect(data.points).toHaveLength(3)
})
