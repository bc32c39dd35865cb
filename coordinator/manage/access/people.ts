/**
 * People who sign in through the identity provider. Each gets an API key whose secret nobody sees, so that
 * rights, rate limits, the audit log and revoking work as for any key.
 */
import type { Membership, Role } from '../../core/access/role-rules.ts'
import { roleOf } from '../../core/access/roles.ts'
import { findCustomerIds, lockPerson, putPersonKey, revokeOtherRoles } from '../../store/access/people.ts'
import { audit, type Tx } from '../actor.ts'
import { makeApiKey } from './api-keys.ts'

/** `subject`: the issuer and its id for the person. Unlike a name or an address, it never changes. */
export type Person = Membership & { subject: string; name: string }

/**
 * Returns null unless the role's customer name matches exactly one customer. `revoked`: the person's keys
 * from an earlier role.
 */
export async function admitPerson(
  tx: Tx,
  { subject, name }: Person,
  { scope, customer }: Role,
): Promise<{ id: string; revoked: string[] } | null> {
  const [customer_id, other] = customer === null ? [null] : await findCustomerIds(tx.sql, customer)
  if (customer_id === undefined || other !== undefined) return null
  const { id: newId, secret_hash } = makeApiKey(tx.runtime)
  const key = { id: newId, subject, scope, customer_id, name, secret_hash }
  await lockPerson(tx.sql, subject)
  const revoked = await revokeOtherRoles(tx.sql, key)
  const id = await putPersonKey(tx.sql, key)
  const actor = { key_id: id, scope, customer_id, name }
  await audit(tx, actor, 'api_key.sign_in', { id, customer_id }, { role: roleOf(key) })
  return { id, revoked }
}
