/** Tells a figure that keeps growing from one that varies, or has stepped up once. */
import { median } from '../report.ts'

/** The medians of the first, second and last third. */
export function thirdsOf(samples: readonly number[]): [number, number, number] {
  const third = (n: number) => median(samples.slice((n * samples.length) / 3, ((n + 1) * samples.length) / 3))
  return [third(0), third(1), third(2)]
}

/** `noise`: a rise from one third to the next that means nothing. */
export function keepsGrowing(samples: readonly number[], noise: number): boolean {
  const [first, second, last] = thirdsOf(samples)
  return second - first > noise && last - second > noise
}
