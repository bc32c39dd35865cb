/** Durations as people read them, and times as the API writes them. */

export const secondMs = 1000
export const minuteMs = 60 * secondMs
export const hourMs = 60 * minuteMs
export const dayMs = 24 * hourMs

/** `90_500` → `1 min 30 s`: the two largest units, rounded down. Less than a second gives `0 s`. */
export function formatDuration(durationMs: number): string {
  const totalSeconds = Math.max(0, Math.floor(durationMs / secondMs))
  const units: [number, string][] = [
    [Math.floor(totalSeconds / 86_400), 'd'],
    [Math.floor(totalSeconds / 3600) % 24, 'h'],
    [Math.floor(totalSeconds / 60) % 60, 'min'],
    [totalSeconds % 60, 's'],
  ]
  const first = units.findIndex(([amount]) => amount > 0)
  if (first < 0) return '0 s'
  return units
    .slice(first, first + 2)
    .filter(([amount]) => amount > 0)
    .map(([amount, unit]) => `${amount} ${unit}`)
    .join(' ')
}

/** `12 Jan 2027`, in UTC. */
export const calendarDay = (wallMs: number): string =>
  new Date(wallMs).toUTCString().slice(5, 16).replace(/^0/, '')

/** `2027-01-12 15:33 UTC`. */
export const utcMinute = (wallMs: number): string => `${isoTime(wallMs).slice(0, 16).replace('T', ' ')} UTC`

/** UTC with milliseconds, as in `2026-11-23T15:33:48.123Z`. */
export const isoTime = (wallMs: number): string => new Date(wallMs).toISOString()
