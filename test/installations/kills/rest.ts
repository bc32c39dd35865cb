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

type Monitor = { id: string; decision: string; verdicts: { at: string | null }[] }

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
 * Waits until the probes have delivered their queues, no incident is open and no notification is pending. All
 * processes and mail systems work, so anything that does not finish is a bug.
 */
export async function atRest({ api, coordinators }: Installation, signal: AbortSignal): Promise<void> {
  for (const coordinator of Object.values(coordinators)) await coordinator.ready()
  const readyMs = Date.now()
  const deadlineMs = readyMs + restMsMax
  // A probe reports in order, so after a newer result it has none left from before.
  const isBusy = ({ decision, verdicts }: Monitor) =>
    decision !== 'up' || verdicts.some(({ at }) => at === null || Date.parse(at) < readyMs)
  for (;;) {
    const [monitors, open, notifications] = await Promise.all([
      api.all<Monitor>('/v1/monitors'),
      api.all('/v1/incidents?open=true'),
      api.get<{ data: { state: string }[] }>('/v1/pages?limit=500'),
    ])
    const busy = monitors.filter(isBusy).length + open.length
    const waiting = notifications.data.filter(
      ({ state }) => state === 'pending' || state === 'sending',
    ).length
    if (busy + waiting === 0) return
    if (Date.now() > deadlineMs)
      return say(`not at rest after ${restMsMax / 1000} s: ${busy} monitors or incidents, ${waiting} pages`)
    await pause(1_000, undefined, { signal })
  }
}
