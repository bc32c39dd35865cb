/**
 * When the routes of a monitor's target are surveyed, and by whom: every hour, by one vantage after another,
 * and never during trouble.
 */
import { createHash } from 'node:crypto'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { MonitorStatus } from '../evaluation/evidence.ts'

export type RouteCheckCase = {
  due_ms: number
  decision: MonitorStatus
  /** A suspicion is open, whatever the decision still says. */
  suspected: boolean
  has_incident: boolean
  /** The vantages that hold an assignment of the monitor. */
  vantages: { probe_id: string; lost: boolean }[]
  /** Who made the last survey. */
  last_probe_id: string | null
}

export type RouteCheckPlan =
  | { probe_id: string; reason: 'due' }
  | { probe_id: null; reason: 'missed' | 'in_question' | 'no_vantage' }

const periodMs = hourMs
/**
 * Surveys that were not ordered in time are not caught up: after a night without a coordinator all would be
 * due at once.
 */
const lateMsMax = 10 * minuteMs
const settled: readonly MonitorStatus[] = ['up', 'slow', 'partial']

/** Whose turn it is: the one after the last, so that with several vantages none says the same thing twice. */
export function planRouteCheck(monitor: RouteCheckCase, nowMs: number): RouteCheckPlan {
  const { due_ms, decision, suspected, has_incident, vantages, last_probe_id } = monitor
  if (nowMs - due_ms > lateMsMax) return { probe_id: null, reason: 'missed' }
  // Before the first return nobody has proved that we may send mail there, and during trouble every mail
  // counts.
  if (!settled.includes(decision) || suspected || has_incident)
    return { probe_id: null, reason: 'in_question' }
  const ids = vantages.filter(({ lost }) => !lost).map(({ probe_id }) => probe_id)
  const inTurn = ids.toSorted()
  const next = inTurn.find((id) => last_probe_id !== null && id > last_probe_id) ?? inTurn[0]
  return next === undefined ? { probe_id: null, reason: 'no_vantage' } : { probe_id: next, reason: 'due' }
}

/**
 * The monitor's own minute of the hour, drawn from its id: surveys are spread evenly, and each keeps its
 * minute.
 */
export function nextRouteCheckMs(monitorId: string, nowMs: number): number {
  const draw = createHash('sha256').update(`survey ${monitorId}`).digest().readUInt32BE()
  const phaseMs = Math.floor((draw / 2 ** 32) * periodMs)
  return (Math.floor((nowMs - phaseMs) / periodMs) + 1) * periodMs + phaseMs
}
