/** Adds up the durations of a report's tests: by monitor, and by day for its charts. */

import type { Sources } from '../../../core/history/history.ts'
import { figuresOf, type Sample, sumOf } from '../../../core/history/percentiles.ts'
import { middleOf } from '../../../core/history/sources.ts'
import { type Days, dateAt, datesOf } from '../../../core/time/days.ts'
import { samplesOf, type Tested } from '../../../store/history/histograms.ts'

export function timesOf(samples: readonly Sample[]) {
  const { p99_ms: _, ...times } = figuresOf(samples)
  return times
}

export class DailyDurations {
  readonly #days: Days
  readonly #timeZone: string
  readonly #byDate = new Map<string, Sample[]>()

  constructor(days: Days, timeZone: string) {
    this.#days = days
    this.#timeZone = timeZone
  }

  add(rows: readonly Tested[], sources: Sources): void {
    const { first_day, last_day } = this.#days
    for (const [startMs, its] of Map.groupBy(rows, ({ start_ms }) => start_ms)) {
      // Clamp the date, because the midpoint of the first or last roll-up may be just outside the period.
      const [, date = ''] = [first_day, dateAt(this.#timeZone, middleOf(startMs, sources)), last_day].sort()
      this.#byDate.set(date, [sumOf([...(this.#byDate.get(date) ?? []), ...samplesOf(its)])])
    }
  }

  series() {
    const days = datesOf(this.#days).map((date) => ({ date, ...timesOf(this.#byDate.get(date) ?? []) }))
    return { ...timesOf([...this.#byDate.values()].flat()), days }
  }
}
