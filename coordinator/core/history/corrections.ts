/** Applies an operator's corrections to a monitor's past. The stored incidents and results never change. */
import type { Span } from '../time/spans.ts'
import type { Past, PastIncident } from './gaps.ts'

export type Correction = { id: string; monitor_id: string; is_outage: boolean } & (
  | { incident_id: string; lost_mail: null }
  | { incident_id: null; lost_mail: Span }
)

export type CorrectedPast = Past & {
  /** The incidents as the tests left them. */
  recorded: readonly PastIncident[]
  corrections: readonly Correction[]
}

export function withCorrections(past: Past, corrections: readonly Correction[]): CorrectedPast {
  const recorded = past.incidents
  if (corrections.length === 0) return { ...past, recorded, corrections }
  const isOutage = new Map(corrections.map(({ incident_id, is_outage }) => [incident_id, is_outage]))
  const kept = recorded
    .filter(({ id }) => isOutage.get(id) !== false)
    .map((incident) => (isOutage.has(incident.id) ? asOutage(incident) : incident))
  const added = corrections.flatMap(({ id, monitor_id, is_outage, lost_mail }) =>
    is_outage && lost_mail !== null
      ? { ...outageDuring(lost_mail), id, monitor_id, lost: past.lost ?? [] }
      : [],
  )
  const incidents = [...kept, ...added].sort((a, b) => a.opened_ms - b.opened_ms)
  return { ...past, incidents, recorded, corrections }
}

/** It is taken to have failed until its end, because time after the last failure counts only if tests ran. */
function asOutage(incident: PastIncident): PastIncident {
  if (incident.kind === 'down') return incident
  const last_fail_ms = incident.first_pass_ms ?? incident.resolved_ms
  return { ...incident, kind: 'down', every_test_failed: false, last_fail_ms }
}

const outageDuring = ({ start_ms, end_ms }: Span): Omit<PastIncident, 'id' | 'monitor_id'> => ({
  kind: 'down',
  cause: 'mail was accepted and then lost',
  every_test_failed: false,
  last_good_ms: null,
  since_ms: start_ms,
  opened_ms: start_ms,
  confirmed_ms: start_ms,
  acknowledged_ms: null,
  last_fail_ms: end_ms,
  first_pass_ms: end_ms,
  resolved_ms: end_ms,
})
