/** Whether the disk of the embedded database will be full soon. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import { keptMs } from '../history/history.ts'

export type DiskUse = {
  folder: string
  free_bytes: number
  /** The weekly result tables, oldest first. Each starts where the previous one ends. */
  weeks: readonly { until_ms: number; bytes: number }[]
  rollup_bytes: number
  /** When the first probe enrolled; null: none has, so there are no results. */
  began_ms: number | null
  /** May be infinite. */
  retention_days: number
}

export const horizonMs = 14 * dayMs
/** Empty tables take some space too, which would look like fast growth in the first hours. */
const observedMsMin = 6 * hourMs
/** Something else may fill the disk, and PostgreSQL needs room for its log even if no table grows. */
export const freeBytesMin = 200e6

/** Null if beyond the horizon. Space is freed a week at a time, so usage peaks just before each drop. */
export function timeUntilFull(disk: DiskUse, nowMs: number): number | null {
  if (disk.free_bytes < freeBytesMin) return 0
  const perMs = growthPerMs(disk, nowMs)
  let room = disk.free_bytes
  for (const { until_ms, bytes } of disk.weeks) {
    // Weeks are dropped on whole days. An overdue drop is blocked by something, so do not rely on it.
    const droppedInMs = until_ms + (disk.retention_days + 1) * dayMs - nowMs
    if (droppedInMs < 0) continue
    if (droppedInMs > horizonMs || room <= perMs * droppedInMs) break
    room += bytes
  }
  if (room > perMs * horizonMs) return null
  return perMs === 0 ? 0 : room / perMs
}

/** Based on the newest week observed for long enough. Roll-ups grow until the first hourly ones expire. */
function growthPerMs({ weeks, rollup_bytes, began_ms }: DiskUse, nowMs: number): number {
  if (began_ms === null || nowMs - began_ms < observedMsMin) return 0
  const observed = weeks.map(({ until_ms, bytes }, index) => {
    const sinceMs = Math.max(began_ms, weeks[index - 1]?.until_ms ?? 0)
    return { bytes, ms: Math.min(until_ms, nowMs) - sinceMs }
  })
  const newest = observed.findLast(({ ms }) => ms >= observedMsMin)
  const ageMs = nowMs - began_ms
  return (
    (newest === undefined ? 0 : newest.bytes / newest.ms) + (ageMs < keptMs.hour ? rollup_bytes / ageMs : 0)
  )
}
