/** Reads a batch of quiet monitors, and gives each that nobody was told about its deadline. */
import { setImmediate } from 'node:timers/promises'
import { deadlineMs, lookBackMs } from '../../core/safety-net/silence.ts'
import { WindowEnds } from '../../core/safety-net/window-ends.ts'
import type { SqlPool } from '../../store/db/connection.ts'
import { windowsBetween } from '../../store/monitors/maintenance.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import { readFirstDelays, readLastEdits } from '../../store/safety-net/choices.ts'
import { readWindowServers } from '../../store/safety-net/silent-monitors.ts'
import { listUntold, readSuspects, type SuspectRow } from '../../store/safety-net/suspects.ts'

/** Alerts leave from the same thread, so it gets a turn after this many. */
const windowsAtOnce = 100

/** Leaves out those in maintenance. `running_ms`: since when a coordinator has been running. */
export async function readDeadlines(
  sql: SqlPool,
  monitors: readonly MonitorKey[],
  { now_ms, running_ms }: { now_ms: number; running_ms: number },
  marginMs: number,
): Promise<{ suspect: SuspectRow; deadline_ms: number }[]> {
  if (monitors.length === 0) return []
  const suspects = await readSuspects(sql, monitors, now_ms)
  if (suspects.length === 0) return []
  const editedMsOf = await readLastEdits(sql, suspects, now_ms)
  const delayOf = await readFirstDelays(sql, suspects)
  const sinceMs = Math.min(...suspects.map(({ since_ms }) => since_ms))
  const windowEnds = await readWindowEnds(sql, suspects, sinceMs, now_ms)
  return suspects.flatMap((suspect) => {
    const windowEndMs = windowEnds.of(suspect)
    if (windowEndMs > now_ms) return []
    const excused_until_ms = Math.max(running_ms, editedMsOf(suspect), windowEndMs)
    const allowances = { excused_until_ms, delay_s: delayOf(suspect) }
    return { suspect, deadline_ms: deadlineMs(suspect, allowances, marginMs) }
  })
}

/** The ids of those that nobody has been told about, and that no open window could cover. */
export async function readStillSilent(sql: SqlPool, monitors: readonly MonitorKey[], nowMs: number) {
  const untold = monitors.length === 0 ? [] : await listUntold(sql, monitors, nowMs)
  if (untold.length === 0) return new Set<string>()
  const windowEnds = await readWindowEnds(sql, untold, nowMs, nowMs)
  return new Set(
    untold.filter((one) => windowEnds.of({ ...one, servers: null }) <= nowMs).map(({ id }) => id),
  )
}

async function readWindowEnds(sql: SqlPool, monitors: readonly MonitorKey[], sinceMs: number, nowMs: number) {
  const range = { start_ms: Math.max(sinceMs, nowMs - lookBackMs), end_ms: nowMs + 1 }
  const versions = await windowsBetween(sql, monitors, range)
  const serversOf = await readWindowServers(sql, [...new Set(versions.map(({ customer_id }) => customer_id))])
  const ends = new WindowEnds(range)
  for (const [index, version] of versions.entries()) {
    if (index % windowsAtOnce === 0) await setImmediate()
    // Only the present version of a window is known to be for that server.
    ends.add(version, (version.valid_until_ms === null && serversOf.get(version.id)) || null)
  }
  return ends
}
