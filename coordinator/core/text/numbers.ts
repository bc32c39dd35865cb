/** Counts and measured times as the dashboard and reports write them. */
import { formatDuration, secondMs } from '../../../common/durations.ts'

/** With thousands separators: `10,000`. */
export const amount = (count: number): string => count.toLocaleString('en')

export const several = (count: number, one: string): string =>
  `${amount(count)} ${one}${count === 1 ? '' : 's'}`

/** A measured time with two to three digits: `840 ms`, `4.2 s`, `42 s`, `2 min 5 s`. */
export function measured(durationMs: number | null | undefined): string {
  if (durationMs === null || durationMs === undefined || !Number.isFinite(durationMs)) return '–'
  if (durationMs < 10) return `${Math.max(0, durationMs).toFixed(durationMs < 1 ? 1 : 0)} ms`
  if (durationMs < 999.5) return `${Math.round(durationMs)} ms`
  if (durationMs < 9950) return `${(durationMs / secondMs).toFixed(1)} s`
  return formatDuration(Math.round(durationMs / secondMs) * secondMs)
}
