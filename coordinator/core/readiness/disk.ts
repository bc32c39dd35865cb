/** Whether the disk of the embedded database will be full soon. */
import { dayMs, hourMs } from '../../../common/durations.ts'
import { keptMs } from '../history/history.ts'
import type { DiskUse, ReadinessFacts } from './facts.ts'
import { item, plural, type ReadinessItem, step } from './item.ts'

const horizonMs = 14 * dayMs
/** Empty tables take some space too, which would look like fast growth in the first hours. */
const observedMsMin = 6 * hourMs
/** Something else may fill the disk, and PostgreSQL needs room for its log even if no table grows. */
const freeBytesMin = 200e6

export function diskSpace({ disk, now_ms }: Pick<ReadinessFacts, 'disk' | 'now_ms'>): ReadinessItem | null {
  if (disk === null) return null
  const id = 'disk_space'
  const title = 'Disk space'
  const free = `The disk of the database has ${formatBytes(disk.free_bytes)} free`
  const leftMs = timeUntilFull(disk, now_ms)
  if (leftMs === null) return item(id, title, 'ok', `${free}.`)
  const days = Math.floor(leftMs / dayMs)
  const when = days === 0 ? 'within a day' : `in about ${plural(days, 'day')}`
  const kept = Number.isFinite(disk.retention_days) ? `for ${disk.retention_days} days` : 'forever'
  return item(id, title, 'warning', `${free}. At the current rate it will be full ${when}.`, {
    consequence: 'On a full disk the database stops: no results are stored, and no outage is reported.',
    steps: [
      step(`Free up space on the disk that holds ${disk.folder}, or enlarge it.`),
      step(
        `Or keep fewer results: they are now kept ${kept}. Set MAILSCOUT_RETENTION_DAYS to a lower number, ` +
          'at least 14, and restart. Longer intervals also slow the growth.',
      ),
    ],
  })
}

/** Null if beyond the horizon. Space is freed a week at a time, so usage peaks just before each drop. */
function timeUntilFull(disk: DiskUse, nowMs: number): number | null {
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

const formatBytes = (bytes: number): string =>
  bytes < 1e9 ? `${Math.round(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`
