/** Objects that the operator's team owns, and assigning monitors to the team. */
import { MailscoutError } from '../../../common/errors.ts'
import { teamId } from '../../core/access/team.ts'
import { asTeam, ensureTeamRow } from '../../store/access/team.ts'
import { lockEscalationPolicy } from '../../store/alerting/escalation-policies.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Actor } from '../actor.ts'
import { fieldError } from '../errors.ts'
import { requireCustomer } from './known-customer.ts'

/** For objects that a customer or the team can own. `customerOf` prevents customers from naming the team. */
export const requireOwner = (sql: Sql, ownerId: string): Promise<void> =>
  ownerId === teamId ? ensureTeamRow(sql) : requireCustomer(sql, ownerId)

export async function requireTeamPolicy(sql: Sql, id: string | null | undefined): Promise<void> {
  if (id != null && !(await asTeam(sql, () => lockEscalationPolicy(sql, teamId, id))))
    throw fieldError('team_policy_id', "is not an escalation policy of the operator's team")
}

/** Returns a monitor's new team policy. A customer may send back the value that it read. */
export async function takeTeamPolicy(
  sql: Sql,
  actor: Actor,
  held: string | null,
  id: string | null | undefined,
): Promise<string | null> {
  if (id === undefined || id === held) return held
  if (actor.customer_id !== null)
    throw new MailscoutError('FORBIDDEN', 'Only the operator can change team_policy_id', {
      field: 'team_policy_id',
    })
  await requireTeamPolicy(sql, id)
  return id
}
