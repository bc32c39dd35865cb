/** What histograms (history.ts) say when they are added up. */
import { stepsPerDoubling } from './history.ts'

/** The number of tests by bin. */
export type Histogram = Record<string, number>

export type Figures = { tests: number; failed: number } & Record<
  'p50_ms' | 'p95_ms' | 'p99_ms',
  number | null
>

const withoutVote = ['blocked', 'not_run']

/** The times are those of the tests that passed. */
export function figuresOf(histograms: readonly Histogram[]): Figures {
  const sum = new Map<string, number>()
  for (const histogram of histograms)
    for (const bin in histogram) sum.set(bin, (sum.get(bin) ?? 0) + (histogram[bin] ?? 0))
  const counts = { tests: 0, failed: 0 }
  const timed: Timed[] = []
  for (const [bin, count] of sum) {
    const [outcome = '', step] = bin.split(' ')
    counts.tests += count
    if (outcome === 'ok' || outcome === 'slow') timed.push({ step: Number(step ?? 0), count })
    else if (!withoutVote.includes(outcome)) counts.failed += count
  }
  timed.sort((a, b) => a.step - b.step)
  return {
    ...counts,
    p50_ms: percentile(timed, 50),
    p95_ms: percentile(timed, 95),
    p99_ms: percentile(timed, 99),
  }
}

type Timed = { step: number; count: number }

/** By the nearest rank. */
function percentile(timed: readonly Timed[], percent: number): number | null {
  let left = Math.ceil((timed.reduce((sum, { count }) => sum + count, 0) * percent) / 100)
  for (const { step, count } of timed) {
    left -= count
    if (left <= 0) return Math.round((2 ** (step / stepsPerDoubling) - 1) * 10) / 10
  }
  return null
}
