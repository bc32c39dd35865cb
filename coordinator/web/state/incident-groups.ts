/** Which open incidents are shown together, and whose acknowledgement counts for the reader. Pure. */
import type { Incident, Me } from '../api/resources.ts'

/** Confirmed outages at one server, in the place of the first of them. Each other incident is by itself. */
export const byServer = (incidents: readonly Incident[], isGrouped: (incident: Incident) => boolean) => [
  ...Map.groupBy(incidents, (incident) =>
    incident.kind === 'down' && isGrouped(incident) ? (incident.server ?? incident.id) : incident.id,
  ).values(),
]

/** An operator acknowledges for the team where one of its policies runs. */
export function acknowledgementFor(me: Me, incident: Incident): { at: string | null; by: string | null } {
  const { team, kind } = incident
  const isTeams = me.customer_id === null && team && (kind === 'down' || team.alerted_at !== null)
  const side = isTeams ? team : incident
  return { at: side.acknowledged_at, by: side.acknowledged_by }
}
