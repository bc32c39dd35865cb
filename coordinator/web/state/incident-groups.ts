/** Groups open incidents, and picks the acknowledgement that applies to the current user. Pure. */
import type { Incident, Me } from '../api/resources.ts'

/** Groups confirmed outages by server, at the position of the first. Other incidents stay separate. */
export const byServer = (incidents: readonly Incident[], isGrouped: (incident: Incident) => boolean) => [
  ...Map.groupBy(incidents, (incident) =>
    incident.kind === 'down' && isGrouped(incident) ? (incident.server ?? incident.id) : incident.id,
  ).values(),
]

/** An operator acknowledges on behalf of the team if a team policy is running for the incident. */
export function acknowledgementFor(me: Me, incident: Incident): { at: string | null; by: string | null } {
  const { team, kind } = incident
  const isTeams = me.customer_id === null && team && (kind === 'down' || team.alerted_at !== null)
  const side = isTeams ? team : incident
  return { at: side.acknowledged_at, by: side.acknowledged_by }
}
