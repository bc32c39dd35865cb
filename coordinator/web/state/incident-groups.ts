/** Groups incidents, and picks the acknowledgement that applies to the current user. Pure. */
import type { Incident, Me } from '../api/resources.ts'

type Span = { fromMs: number; toMs: number }

const spanOf = ({ since_at, resolved_at }: Incident): Span => ({
  fromMs: Date.parse(since_at),
  toMs: resolved_at === null ? Number.POSITIVE_INFINITY : Date.parse(resolved_at),
})

/**
 * Groups the confirmed incidents that overlap at one server, at the position of the first. Those that ended
 * or were corrected in different ways stay apart, and so do those in maintenance and the others, because one
 * row could not describe both.
 */
export function byOutage(incidents: readonly Incident[], isInMaintenance: (incident: Incident) => boolean) {
  const groups: (Span & { key: string; members: Incident[] })[] = []
  for (const incident of incidents) {
    const { id, kind, server, resolved_at, ending, correction } = incident
    const state = resolved_at === null ? isInMaintenance(incident) : ending
    const key = kind === 'down' && server !== null ? `${server} ${state} ${correction?.counts_as}` : id
    const { fromMs, toMs } = spanOf(incident)
    const group = groups.findLast((one) => one.key === key && one.fromMs <= toMs && fromMs <= one.toMs)
    if (group === undefined) groups.push({ key, fromMs, toMs, members: [incident] })
    else {
      group.fromMs = Math.min(group.fromMs, fromMs)
      group.toMs = Math.max(group.toMs, toMs)
      group.members.push(incident)
    }
  }
  return groups.map(({ members }) => members)
}

/** An operator acknowledges on behalf of the team if a team policy is running for the incident. */
export function acknowledgementFor(me: Me, incident: Incident): { at: string | null; by: string | null } {
  const { team, kind } = incident
  const isTeams = me.customer_id === null && team && (kind === 'down' || team.alerted_at !== null)
  const side = isTeams ? team : incident
  return { at: side.acknowledged_at, by: side.acknowledged_by }
}
