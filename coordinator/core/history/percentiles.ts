/** Adds up histograms (history.ts) and computes percentiles from them. */
import { stepsPerDoubling } from './history.ts'

/** The number of tests by bin. */
export type Histogram = Record<string, number>

export type Figures = { tests: number; failed: number } & Record<
  'p50_ms' | 'p95_ms' | 'p99_ms',
  number | null
>

/** `slowest_ms`: the slowest passing test, or null in old roll-ups. */
export type Sample = { histogram: Histogram; slowest_ms: number | null }

const withoutVote = ['blocked', 'not_run', 'trial']

export function sumOf(samples: readonly Sample[]): Sample {
  const sum = new Map<string, number>()
  let slowest_ms: number | null = null
  for (const sample of samples) {
    const { histogram } = sample
    for (const bin in histogram) sum.set(bin, (sum.get(bin) ?? 0) + (histogram[bin] ?? 0))
    if (sample.slowest_ms !== null) slowest_ms = Math.max(slowest_ms ?? 0, sample.slowest_ms)
  }
  return { histogram: Object.fromEntries(sum), slowest_ms }
}

export const passesOf = (samples: readonly Sample[]): number =>
  Object.entries(sumOf(samples).histogram)
    .filter(([bin]) => /^(ok|slow)\b/.test(bin))
    .reduce((sum, [, count]) => sum + count, 0)

/** The percentiles cover only passing tests. */
export function figuresOf(samples: readonly Sample[]): Figures {
  const { histogram, slowest_ms } = sumOf(samples)
  const counts = { tests: 0, failed: 0 }
  const timed: Timed[] = []
  for (const [bin, count] of Object.entries(histogram)) {
    const [outcome = '', step] = bin.split(' ')
    counts.tests += count
    if (outcome === 'ok' || outcome === 'slow') timed.push({ step: Number(step ?? 0), count })
    else if (!withoutVote.includes(outcome)) counts.failed += count
  }
  timed.sort((a, b) => a.step - b.step)
  // The middle of a bin may be slower than every test in it. Its lower edge is not.
  const highestEdgeMs = timeOf((timed.at(-1)?.step ?? 0) - 0.5)
  const limitMs = Math.floor(Math.max(slowest_ms ?? 0, highestEdgeMs) * 10) / 10
  const at = (percent: number) => {
    const step = stepAt(timed, percent)
    return step === null ? null : Math.min(limitMs, Math.round(timeOf(step) * 10) / 10)
  }
  return { ...counts, p50_ms: at(50), p95_ms: at(95), p99_ms: at(99) }
}

type Timed = { step: number; count: number }

const timeOf = (step: number): number => 2 ** (step / stepsPerDoubling) - 1

/** Uses the nearest-rank method. */
function stepAt(timed: readonly Timed[], percent: number): number | null {
  let left = Math.ceil((timed.reduce((sum, { count }) => sum + count, 0) * percent) / 100)
  for (const { step, count } of timed) {
    left -= count
    if (left <= 0) return step
  }
  return null
}
