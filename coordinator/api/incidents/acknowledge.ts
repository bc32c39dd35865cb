import { acknowledge } from '../../flow/alerting/acknowledge.ts'
import type { Transaction } from '../../flow/context.ts'
import { findOwnContactOf, findTeamContactOf } from '../../store/access/people.ts'
import { type Identity, rightsOf } from '../access/auth.ts'

/** An operator acknowledges for the team, and anybody else for the customer. False if nothing changed. */
export async function acknowledgeAs(
  tx: Transaction,
  incident: Parameters<typeof acknowledge>[1],
  identity: Identity,
): Promise<boolean> {
  const isTeam = rightsOf(identity) === 'operator'
  const contact_id = isTeam ? await findTeamContactOf(tx.sql, identity.key_id) : null
  const who = {
    by: identity.name,
    by_id: identity.key_id,
    contact_id,
    is_unnamed_key: identity.isUnnamedKey === true,
  }
  // Those who monitor their own mail are alerted as contacts of their one customer, and know each other.
  const knownAs = isTeam ? await findOwnContactOf(tx.sql, identity.key_id, incident.customer_id) : undefined
  return await acknowledge(tx, incident, who, isTeam ? 'team' : 'customer', knownAs)
}
