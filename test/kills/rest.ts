/** Waits for the installation to be idle, before and after the failures. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Api } from './api.ts'
import { say } from './command.ts'
import type { WatchedMonitor } from './history.ts'
import type { Installation } from './installation.ts'

/**
 * From the last repair to the last recovery notification or alert held by the mass-outage hold, allowing for
 * a slow gateway.
 */
const restMsMax = 240_000

type Monitor = { id: string; decision: string; decision_reason: string; recovery: object | null }

export async function allUp(
  api: Api,
  monitors: readonly WatchedMonitor[],
  signal?: AbortSignal,
): Promise<void> {
  const deadlineMs = Date.now() + 120_000
  for (;;) {
    const seen = await api.all<Monitor>('/v1/monitors')
    const waiting = monitors.filter(({ id }) => seen.find((one) => one.id === id)?.decision !== 'up')
    if (waiting.length === 0) return
    if (Date.now() > deadlineMs)
      throw new Error(`${waiting.length} of ${monitors.length} monitors did not come up`)
    await pause(500, undefined, { signal })
  }
}

/**
 * Waits until no incident is open and no notification is pending. All processes and mail systems work, so
 * anything that does not finish is a bug.
 */
export async function atRest({ api, coordinators }: Installation, signal: AbortSignal): Promise<void> {
  for (const coordinator of Object.values(coordinators)) await coordinator.ready()
  const deadlineMs = Date.now() + restMsMax
  for (;;) {
    const [monitors, open, notifications] = await Promise.all([
      api.all<Monitor>('/v1/monitors'),
      api.all<{ id: string; monitor_id: string; flapping: boolean; acknowledged_at: string | null }>(
        '/v1/incidents?open=true',
      ),
      api.get<{ data: { incident_id: string | null; state: string }[] }>('/v1/pages?limit=500'),
    ])
    const told = new Set(notifications.data.map(({ incident_id }) => incident_id))
    // A recovering incident may stay open for up to an hour, but the mass-outage hold may still delay its
    // first alert.
    const recovering = new Set(monitors.flatMap(({ id, recovery }) => (recovery === null ? [] : [id])))
    const unwell = monitors.filter(
      ({ decision, decision_reason }) => decision !== 'up' && decision_reason !== 'flapping',
    )
    const unsettled = open.filter(
      ({ id, monitor_id, acknowledged_at }) =>
        !recovering.has(monitor_id) || (!told.has(id) && acknowledged_at === null),
    )
    const busy = unwell.length + unsettled.length
    const waiting = notifications.data.filter(
      ({ state }) => state === 'pending' || state === 'sending',
    ).length
    if (busy + waiting === 0) return
    if (Date.now() > deadlineMs)
      return say(`not at rest after ${restMsMax / 1000} s: ${busy} monitors or incidents, ${waiting} pages`)
    await pause(1_000, undefined, { signal })
  }
}
