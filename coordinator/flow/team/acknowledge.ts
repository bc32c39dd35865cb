/** Where the customer's policy and the team's both run, an acknowledgement stops only its own. */
import { secondMs } from '../../../common/durations.ts'
import type { Sql } from '../../store/db/connection.ts'
import { transactionOn } from '../../store/flow-store.ts'
import {
  cancelTeamPages,
  lockTeamIncident,
  noteTeamAcknowledged,
  readTeamInformed,
  type TeamIncident,
} from '../../store/incidents/team.ts'
import { factsOf, logIncidentEvent } from '../alerts/write-pages.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { acknowledge } from '../incidents/incident.ts'
import { announceCancelled, notifyTeam } from './notify.ts'

type Named = Parameters<typeof acknowledge>[1]

/** False if it changed nothing. With the operator's rights, `sql` must see all customers. */
export async function acknowledgeFor(
  context: DatabaseContext,
  sql: Sql,
  incident: Named,
  { by, rights }: { by: string; rights: 'operator' | 'customer' },
): Promise<boolean> {
  const tx = { ...context, ...transactionOn(sql) }
  const ofTeam = rights === 'operator' ? await lockTeamIncident(sql, incident.id) : undefined
  if (ofTeam === undefined || (ofTeam.kind === 'unconfirmed' && ofTeam.team_alerted_at === null))
    return await acknowledge(tx, incident, by, rights)
  if (ofTeam.resolved_at !== null || ofTeam.team_acknowledged_at !== null) return false
  await stopTeam(tx, sql, ofTeam, by)
  // Nobody else will, and customers do not learn the names of the team.
  if (!ofTeam.has_own_policy) await acknowledge(tx, incident, 'operator', rights)
  return true
}

async function stopTeam(tx: Transaction, sql: Sql, incident: TeamIncident, by: string): Promise<void> {
  const { id, customer_id, monitor_id, team_policy, now_ms } = incident
  const remindAfterS = team_policy?.remind_after_s ?? null
  await noteTeamAcknowledged(sql, id, by, remindAfterS === null ? null : now_ms + remindAfterS * secondMs)
  await announceCancelled(tx, await cancelTeamPages(sql, id, false))
  await logIncidentEvent(tx, incident, now_ms, 'team_acknowledged', {})
  // Single sign-on puts the account in brackets after the name.
  const isOther = (name: string) => by !== name && !by.startsWith(`${name} (`)
  const others = (await readTeamInformed(sql, id)).filter(({ contact_name }) => isOther(contact_name))
  const alert = {
    type: 'acknowledged',
    ...factsOf(incident, incident.vantages),
    by,
    acknowledged_ms: now_ms,
  } as const
  await notifyTeam(tx, incident, { kind: 'acknowledged', alert }, others)
  await tx.announce('live', { kind: 'incident', customer_id, id, monitor_id })
}
