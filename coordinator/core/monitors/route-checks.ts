/** Schedules a monitor's route checks: hourly, from each location in turn, and never during a failure. */
import { createHash } from 'node:crypto'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { MonitorStatus } from '../evaluation/evidence.ts'

export type RouteCheckCase = {
  due_ms: number
  decision: MonitorStatus
  /** A confirmation is open, even if `decision` does not show it yet. */
  suspected: boolean
  has_incident: boolean
  /** The locations that are assigned to the monitor. */
  vantages: { probe_id: string; lost: boolean }[]
  last_probe_id: string | null
}

export type RouteCheckPlan =
  { probe_id: string; reason: 'due' } | { probe_id: null; reason: 'missed' | 'in_question' | 'no_vantage' }

const periodMs = hourMs
/** Missed route checks are skipped. Otherwise all would be due at once after coordinator downtime. */
const lateMsMax = 10 * minuteMs
const settled: readonly MonitorStatus[] = ['up', 'slow', 'partial']

/** Picks the probe after the last one, so that consecutive checks come from different locations. */
export function planRouteCheck(monitor: RouteCheckCase, nowMs: number): RouteCheckPlan {
  const { due_ms, decision, suspected, has_incident, vantages, last_probe_id } = monitor
  if (nowMs - due_ms > lateMsMax) return { probe_id: null, reason: 'missed' }
  // Before the first pass there is no proof that we may send mail there, and during a failure extra messages
  // should be avoided.
  if (!settled.includes(decision) || suspected || has_incident)
    return { probe_id: null, reason: 'in_question' }
  const ids = vantages.filter(({ lost }) => !lost).map(({ probe_id }) => probe_id)
  const inTurn = ids.toSorted()
  const next = inTurn.find((id) => last_probe_id !== null && id > last_probe_id) ?? inTurn[0]
  return next === undefined ? { probe_id: null, reason: 'no_vantage' } : { probe_id: next, reason: 'due' }
}

/** The offset within the hour is a hash of the monitor id, so route checks are spread evenly and stay put. */
export function nextRouteCheckMs(monitorId: string, nowMs: number): number {
  const draw = createHash('sha256').update(`survey ${monitorId}`).digest().readUInt32BE()
  const phaseMs = Math.floor((draw / 2 ** 32) * periodMs)
  return (Math.floor((nowMs - phaseMs) / periodMs) + 1) * periodMs + phaseMs
}
