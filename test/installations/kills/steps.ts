/**
 * The steps that each incident's escalation had to take, by its policy and its log: when each was due, and
 * when it was taken.
 */
import { roundGapS } from '../../../coordinator/core/alerting/escalation.ts'
import { steadyAfterMs } from '../../../coordinator/core/alerting/flapping.ts'
import {
  type History,
  type IncidentEvent,
  longestServed,
  type Policy,
  type SeenIncident,
  serviceTimes,
} from './history.ts'

export type DueStep = {
  incident: SeenIncident
  step: number
  round: number
  dueMs: number
  /** null: not before the escalation or the run ended. */
  takenMs: number | null
  /** The longest uninterrupted time in which it was due and could have been taken. */
  servedMs: number
}

/**
 * The mass-outage hold delays the first step when many outages start at once. The core's tests check its
 * limit.
 */
export const heldUntilMs = (events: readonly IncidentEvent[]): number =>
  Math.max(
    0,
    ...events
      .filter(({ type }) => type === 'page_held_by_fleet_guard')
      .map(({ detail }) => Date.parse(String(detail.until))),
  )

/** What ends an escalation before its last step. */
const endings = ['acknowledged', 'resolved', 'resolved_by_hand', 'monitor_deleted', 'target_changed']

export function stepsOf(history: History): DueStep[] {
  const service = serviceTimes(history)
  const policies = new Map(history.monitors.map(({ id, policy }) => [id, policy]))
  return history.incidents.flatMap((incident) => {
    const policy = policies.get(incident.monitorId)
    return policy === undefined ? [] : stepsOfIncident(incident, policy, history, service)
  })
}

function stepsOfIncident(
  incident: SeenIncident,
  policy: Policy,
  { incidents, endedMs }: History,
  service: ReturnType<typeof serviceTimes>,
): DueStep[] {
  const { events } = incident
  const begun =
    incident.kind === 'down' ? (events.find(({ type }) => type === 'confirmed') ?? events[0]) : undefined
  if (begun === undefined) return []
  const overMs =
    events.find(({ type, atMs }) => endings.includes(type) && atMs >= begun.atMs)?.atMs ?? endedMs
  const earlier = earlierEvents(incident, incidents)
  const steps: DueStep[] = []
  let sinceMs = begun.atMs
  for (let round = 0; round <= policy.repeat; round++) {
    for (const [step, { after_s }] of policy.steps.entries()) {
      const takenEarlier = earlier.find((event) => isStep(event, step, round))
      if (takenEarlier !== undefined) {
        sinceMs = takenEarlier.atMs
        continue
      }
      const askedMs = sinceMs + (after_s + (round > 0 && step === 0 ? roundGapS : 0)) * 1000
      const dueMs = Math.max(askedMs, begun.atMs, heldUntilMs(events))
      if (dueMs >= overMs) return steps
      const takenMs = events.find((event) => isStep(event, step, round))?.atMs ?? null
      steps.push({
        incident,
        step,
        round,
        dueMs,
        takenMs,
        servedMs: longestServed(service, dueMs, takenMs ?? overMs),
      })
      if (takenMs === null) return steps
      sinceMs = takenMs
    }
  }
  return steps
}

/** The logs of the unacknowledged flaps whose escalation the incident continues, oldest first. */
function earlierEvents(incident: SeenIncident, incidents: readonly SeenIncident[]): IncidentEvent[] {
  const [previous] = incidents
    .filter((one) => one.monitorId === incident.monitorId && one.openedMs < incident.openedMs)
    .filter(({ kind, openedMs, resolvedMs }) => kind === 'down' && resolvedMs !== openedMs)
    .toSorted((a, b) => b.openedMs - a.openedMs)
  if (!incident.flapping || previous === undefined) return []
  const isOver =
    previous.events.some(({ type }) => type === 'acknowledged') ||
    incident.openedMs >= (previous.resolvedMs ?? 0) + steadyAfterMs
  return isOver ? [] : [...earlierEvents(previous, incidents), ...previous.events]
}

const isStep = ({ type, detail }: IncidentEvent, step: number, round: number): boolean =>
  (type === 'paged' || type === 'nobody_to_page') && detail.step === step && detail.round === round
