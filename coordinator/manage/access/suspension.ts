/** Suspends a customer, or lifts that. Its monitors follow in steps (flow/access/customer-actions.ts). */
import type { Static } from 'typebox'
import type { NewSuspension } from '../../contract/access/customers.ts'
import type { CustomerRow } from '../../store/access/customers.ts'
import { saveSuspension } from '../../store/access/suspension.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { lockKnownCustomer, requestCustomerAction } from './known-customer.ts'

/** Repeating it keeps the start, and replaces the notice if one is given. */
export async function suspendCustomer(
  tx: Tx,
  actor: Actor,
  { id, ...input }: ById & Static<typeof NewSuspension>,
): Promise<CustomerRow> {
  const { suspension_notice } = await lockKnownCustomer(tx.sql, id)
  const { notice = suspension_notice } = input
  await saveSuspension(tx.sql, id, { notice })
  return await follow(tx, actor, id, 'suspend', input)
}

export async function unsuspendCustomer(tx: Tx, actor: Actor, { id }: ById): Promise<CustomerRow> {
  const customer = await lockKnownCustomer(tx.sql, id)
  if (customer.suspended_at === null) return customer
  await saveSuspension(tx.sql, id, null)
  return await follow(tx, actor, id, 'unsuspend')
}

async function follow(tx: Tx, actor: Actor, id: string, action: 'suspend' | 'unsuspend', detail = {}) {
  await requestCustomerAction(tx.sql, { customer_id: id, action, actor: actor.name, until_at: null })
  await audit(tx, actor, `customer.${action}`, { id, customer_id: id }, detail)
  return await lockKnownCustomer(tx.sql, id)
}
