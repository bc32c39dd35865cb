/**
 * People who sign in, with a password or through the identity provider. Each gets an API key whose secret
 * nobody sees, so that rights, rate limits, the audit log and revoking work as for any key.
 */

import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import type { PersonChange, SignInRulesChange } from '../../contract/access/people.ts'
import type { Person } from '../../core/access/claims.ts'
import type { Role } from '../../core/access/role-rules.ts'
import { findRole, roleOf } from '../../core/access/roles.ts'
import { teamId } from '../../core/access/team.ts'
import { findKeysInForce } from '../../store/access/api-keys.ts'
import { lockCounts } from '../../store/access/customer-limits.ts'
import {
  findCustomerIds,
  findPerson,
  inheritContact,
  lockPerson,
  type PersonRow,
  putPersonKey,
  revokeOtherRoles,
  setContact,
  updatePerson,
} from '../../store/access/people.ts'
import { deleteSessionsOfKey, type WhichSessions } from '../../store/access/sessions.ts'
import { readSignInRules, saveSignInRules } from '../../store/access/sign-in-rules.ts'
import { findContact } from '../../store/alerting/contacts.ts'
import { type Actor, audit, type ById, readLocked, type Tx } from '../actor.ts'
import { fieldError, found } from '../errors.ts'
import { makeApiKey } from './api-keys.ts'

/**
 * Returns null unless the role's customer name matches exactly one customer. `revoked`: the person's keys
 * from an earlier role.
 */
export async function admitPerson(
  tx: Tx,
  { subject, name, person_name }: Person,
  { scope, customer }: Role,
): Promise<{ id: string; revoked: string[] } | null> {
  const [customer_id, other] = customer === null ? [null] : await findCustomerIds(tx.sql, customer)
  if (customer_id === undefined || other !== undefined) return null
  const { id: newId, secret_hash } = makeApiKey(tx.runtime)
  const key = { id: newId, subject, scope, customer_id, name, person_name, secret_hash }
  await lockPerson(tx.sql, subject)
  const revoked = await revokeOtherRoles(tx.sql, key)
  const id = await putPersonKey(tx.sql, key)
  if (id === newId) await inheritContact(tx.sql, key)
  await audit(tx, actorOf({ ...key, id }), 'api_key.sign_in', { id, customer_id }, { role: roleOf(key) })
  return { id, revoked }
}

export const actorOf = ({ id, scope, customer_id, name }: Omit<Actor, 'key_id'> & ById): Actor => ({
  key_id: id,
  scope,
  customer_id,
  name,
})

/**
 * Nobody can remove or demote themselves, so an administrator is always left. Checking the actor again under
 * the lock keeps two of them from removing each other at the same time.
 */
export async function lockedPerson({ sql }: Tx, actor: Actor, id: string): Promise<PersonRow> {
  const person = await readLocked(
    async () => found(await findPerson(sql, actor.customer_id, id), 'person'),
    ({ customer_id }) => lockCounts(sql, customer_id ?? teamId),
  )
  await requireUnchangedAccess(sql, actor)
  return person
}

export async function requireUnchangedAccess(sql: Tx['sql'], actor: Actor): Promise<void> {
  const [key] = await findKeysInForce(sql, [actor.key_id])
  if (key?.scope !== actor.scope) throw new MailscoutError('FORBIDDEN', 'Your own access has just changed')
}

export async function changePerson(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof PersonChange>,
): Promise<PersonRow> {
  const before = await lockedPerson(tx, actor, id)
  const person = { ...before, ...change }
  for (const field of ['name', 'scope'] as const)
    if (before.sign_in === 'single_sign_on' && person[field] !== before[field])
      throw fieldError(field, 'comes from the identity provider: change it there', 'CONFLICT')
  if (person.scope !== before.scope) {
    if (findRole(person) === undefined)
      throw fieldError('scope', `must be read or ${person.customer_id === null ? 'operator' : 'customer'}`)
    if (id === actor.key_id)
      throw new MailscoutError('CONFLICT', 'You cannot change your own role: ask another administrator')
    await deleteSessionsOfKey(tx.sql, id)
  }
  await updatePerson(tx.sql, person)
  if (change.contact_id !== undefined) await linkContact(tx, person, change.contact_id)
  await audit(tx, actor, 'person.change', person, change)
  return person
}

export async function linkContact(
  { sql }: Tx,
  person: Pick<PersonRow, 'id' | 'customer_id'>,
  contactId: string | null,
): Promise<void> {
  const contact = contactId === null ? null : await findContact(sql, person.customer_id, contactId)
  if (contact === undefined) throw fieldError('contact_id', 'is not a contact that this person can see')
  await setContact(sql, person.id, contact)
}

export async function endSessions(
  tx: Tx,
  actor: Actor,
  holder: Pick<PersonRow, 'id' | 'customer_id'>,
  which: WhichSessions,
): Promise<void> {
  const sessions = await deleteSessionsOfKey(tx.sql, holder.id, which)
  if (sessions > 0) await audit(tx, actor, 'person.sign_out', holder, { sessions })
}

export async function changeSignInRules(tx: Tx, actor: Actor, change: Static<typeof SignInRulesChange>) {
  const rules = { ...(await readSignInRules(tx.sql)), ...change }
  await saveSignInRules(tx.sql, rules)
  await audit(tx, actor, 'settings.change', { id: 'sign-in' }, change)
  return rules
}
