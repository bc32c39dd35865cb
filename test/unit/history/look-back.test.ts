import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { gapsOf } from '../../../coordinator/core/history/gaps.ts'
import { stepsPerDoubling } from '../../../coordinator/core/history/history.ts'
import { figuresOf } from '../../../coordinator/core/history/percentiles.ts'
import { merged, type Span, without } from '../../../coordinator/core/time/spans.ts'

const sampleOf = (ms: number) => ({
  histogram: { [`ok ${Math.round(stepsPerDoubling * Math.log2(ms + 1))}`]: 1 },
  slowest_ms: ms,
})

test.each([true, false])('no percentile exceeds the slowest test (recorded: %s)', async (isRecorded) => {
  await fc.assert(
    fc.property(fc.array(fc.double({ min: 0, max: 600_000, noNaN: true }), { minLength: 1 }), (times) => {
      const samples = times.map((ms) => ({ ...sampleOf(ms), ...(!isRecorded && { slowest_ms: null }) }))
      expect(figuresOf(samples).p99_ms).toBeLessThanOrEqual(Math.max(...times))
    }),
    { examples: [[[295]]] },
  )
})

test('a percentile from histograms is within 4.5 % of the exact one', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 100, max: 600_000 }), { minLength: 1, size: 'large' }),
      (times) => {
        const figures = figuresOf(times.map(sampleOf))
        for (const percent of [50, 95, 99] as const) {
          const exact = times.toSorted((a, b) => a - b)[Math.ceil((times.length * percent) / 100) - 1]
          expect(Math.abs(Number(figures[`p${percent}_ms`]) / Number(exact) - 1)).toBeLessThan(0.045)
        }
      },
    ),
  )
})

test('a test that does not count is not a failure, and a failed one has no round-trip time', () => {
  expect(
    figuresOf([{ histogram: { blocked: 1, not_run: 1, 'echo 80': 1 }, slowest_ms: null }]),
  ).toMatchObject({
    tests: 3,
    failed: 1,
    p50_ms: null,
  })
})

test('each gap has one reason, and the wait for the next test is not a gap', () => {
  const span = (from: number, to: number) => ({ start_ms: from * 1000, end_ms: to * 1000 })
  const times = {
    last_good_ms: null,
    since_ms: 35_000,
    opened_ms: 36_000,
    last_fail_ms: 48_000,
    first_pass_ms: null,
    resolved_ms: 50_000,
  }
  const past = {
    watched_since_ms: 20_000,
    pending_again: [],
    maintenance: [span(30, 40)],
    incidents: [{ kind: 'down' as const, ...times }],
    paused: [span(50, 60)],
    untested: [span(42, 46), span(49, 60), span(97, 99)],
    exact_since_ms: 90_000,
  }
  const monitor = { created_at: 10_000, period_s: 3, timeout_s: 2 }
  expect(gapsOf(span(0, 100), monitor, past, [span(10, 50), span(62, 70), span(80, 96)])).toEqual([
    { ...span(0, 10), reason: 'not_created' },
    { ...span(10, 20), reason: 'pending' },
    { ...span(30, 40), reason: 'maintenance' },
    { ...span(40, 49), reason: 'down' },
    { ...span(49, 50), reason: 'no_tests' },
    { ...span(50, 60), reason: 'paused' },
    { ...span(70, 80), reason: 'no_tests' },
    { ...span(97, 99), reason: 'no_tests' },
  ])
})

test('subtracting holes from spans leaves the moments that are in a span and in no hole', async () => {
  const moment = fc.integer({ min: 0, max: 30 })
  const spans = fc.array(fc.record({ start_ms: moment, end_ms: moment })).map(merged)
  const holds = (some: Span[], ms: number) => some.some((span) => span.start_ms <= ms && ms < span.end_ms)
  await fc.assert(
    fc.property(spans, spans, moment, (whole, holes, ms) => {
      expect(holds(without(whole, holes), ms)).toBe(holds(whole, ms) && !holds(holes, ms))
    }),
  )
})
