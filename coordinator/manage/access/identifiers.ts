/** Checks the `external_id` and labels in a request. */
import {
  changeIdentifiers,
  type Editor,
  type Identifiers,
  type MonitorIdentifiers,
} from '../../core/access/identifiers.ts'
import { labelLimits } from '../../core/access/labels.ts'
import { findCustomer } from '../../store/access/customers.ts'
import { findByExternalId, type IdentifiedTable } from '../../store/access/external-ids.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import type { Actor } from '../actor.ts'
import { fieldError } from '../errors.ts'

export const setByOperator = (field: string) =>
  fieldError(field, 'can only be changed by the operator', 'FORBIDDEN')

/** No I/O. @throws RequestError */
export function changedIdentifiers(
  before: MonitorIdentifiers,
  given: Partial<Identifiers>,
  editor: Editor,
): MonitorIdentifiers {
  const after = changeIdentifiers(before, given, editor)
  if (!('refused' in after)) return after
  const { field, reason } = after.refused
  if (reason === 'locked') throw setByOperator(field)
  throw fieldError(field, `must be at most ${labelLimits.count}, including those that the operator set`)
}

export async function takeMonitorIdentifiers(
  sql: Sql,
  actor: Actor,
  before: MonitorIdentifiers & { customer_id: string },
  given: Partial<Identifiers>,
): Promise<MonitorIdentifiers> {
  const editor = await editorOf(sql, actor, given)
  // The operator takes over a customer's id by setting it, even to the same value.
  const takesOver = editor.is === 'operator' && given.external_id !== undefined
  const after = changedIdentifiers(takesOver ? { ...before, external_id: null } : before, given, editor)
  if (after.external_id !== before.external_id)
    await requireFreeExternalId(sql, 'monitors', before.customer_id, after.external_id)
  return after
}

async function editorOf(sql: Sql, { customer_id }: Actor, { labels }: Partial<Identifiers>): Promise<Editor> {
  if (customer_id === null) return { is: 'operator' }
  const customer = labels && (await findCustomer(sql, customer_id, customer_id))
  return { is: 'customer', inherited: customer?.labels ?? {} }
}

/** Returns the new `external_id` of a contact or policy. Only onboarding uses it, so it is the operator's. */
export async function takeExternalId(
  sql: Sql,
  actor: Actor,
  table: 'contacts' | 'escalation_policies',
  before: { customer_id: string; external_id?: string | null },
  given: string | null | undefined,
): Promise<string | null> {
  const held = before.external_id ?? null
  if (given === undefined || given === held) return held
  if (actor.customer_id !== null) throw setByOperator('external_id')
  await requireFreeExternalId(sql, table, before.customer_id, given)
  return given
}

const nouns: Record<IdentifiedTable, string> = {
  customers: 'customer',
  monitors: 'monitor',
  contacts: 'contact',
  escalation_policies: 'escalation policy',
}

/** `id`: the row that may have it already. */
export async function requireFreeExternalId(
  sql: Sql,
  table: IdentifiedTable,
  whose: Whose,
  externalId: string | null | undefined,
  id?: string,
): Promise<void> {
  const holder = externalId ? await findByExternalId(sql, table, whose, externalId) : undefined
  if (holder !== undefined && holder !== id)
    throw fieldError('external_id', `is taken by another ${nouns[table]} (${holder})`, 'CONFLICT')
}
