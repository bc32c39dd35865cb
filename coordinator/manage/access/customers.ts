import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { CustomerChange, NewCustomer } from '../../contract/access/customers.ts'
import { modesGranted, openPeriodMinS } from '../../core/monitors/settings/derive.ts'
import { followFacts } from '../../flow/monitors/follow-facts.ts'
import { saveCustomerAction, signedBy } from '../../store/access/customer-actions.ts'
import {
  type CustomerRow,
  deleteCustomer,
  insertCustomer,
  updateCustomer,
} from '../../store/access/customers.ts'
import { reporterFingerprints } from '../../store/access/leftovers.ts'
import { findServiceLevelByName, type ServiceLevelRow } from '../../store/access/service-levels.ts'
import type { Sql } from '../../store/db/connection.ts'
import { outdateMonitorsOf } from '../../store/fleet/reviews.ts'
import { lockFirstMonitorsOf } from '../../store/monitors/derivation.ts'
import { monitorsBeyond } from '../../store/monitors/monitors.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { fieldError, found } from '../errors.ts'
import { requireFreeExternalId } from './identifiers.ts'
import { lockKnownCustomer } from './known-customer.ts'

export async function createCustomer(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewCustomer>,
): Promise<CustomerRow> {
  const level = await levelNamed(tx.sql, input.service_level)
  const { service_level: _, ...own } = input
  await requireFreeExternalId(tx.sql, 'customers', null, own.external_id)
  const id = uuidv7(tx.runtime)
  const row = await insertCustomer(tx.sql, { id, ...own, service_level_id: level.id })
  await audit(tx, actor, 'customer.create', { id, customer_id: id }, { ...input, service_level: level.name })
  return row
}

/** The others follow in the background, because results for these wait until the commit. */
const adjustedAtOnce = 500

export async function changeCustomer(
  tx: Tx,
  actor: Actor,
  { id, service_level, adjust_monitors, ...own }: ById & Static<typeof CustomerChange>,
): Promise<CustomerRow> {
  const level = service_level === undefined ? undefined : await levelNamed(tx.sql, service_level)
  await requireFreeExternalId(tx.sql, 'customers', null, own.external_id, id)
  let isMoved = false
  if (level !== undefined) {
    const customer = await lockKnownCustomer(tx.sql, id)
    refuseOverQuota(customer, level)
    if (adjust_monitors === false) await refuseMonitorsBeyond(tx.sql, id, level)
    isMoved = customer.service_level !== level.name
  }
  const row = found(
    await updateCustomer(tx.sql, id, { ...own, ...(level && { service_level_id: level.id }) }),
    'customer',
  )
  if (isMoved) await outdateMonitorsOf(tx.sql, id)
  if (isMoved || adjust_monitors) await followFacts(tx, await lockFirstMonitorsOf(tx.sql, id, adjustedAtOnce))
  const detail = { ...own, ...(level && { service_level: level.name }) }
  await audit(tx, actor, 'customer.change', { id, customer_id: id }, detail)
  return row
}

/** Its monitors are deleted afterwards, in steps (flow/access/customer-actions.ts). */
export async function removeCustomer(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  await lockKnownCustomer(tx.sql, id)
  const reporter_fingerprints = await reporterFingerprints(tx.sql, 'customer_id', id)
  await deleteCustomer(tx.sql, id)
  await saveCustomerAction(tx.sql, { customer_id: id, action: 'delete', ...signedBy(actor), until_at: null })
  await audit(tx, actor, 'customer.delete', { id, customer_id: id }, { reporter_fingerprints })
}

async function levelNamed(sql: Sql, name: string): Promise<ServiceLevelRow> {
  const level = await findServiceLevelByName(sql, name)
  if (level === undefined)
    throw fieldError('service_level', 'is not the name of a service level: GET /v1/service-levels lists them')
  return level
}

/** Rejects the change, because only a person can decide which monitors to delete. */
function refuseOverQuota({ monitors, service_level }: CustomerRow, level: ServiceLevelRow): void {
  if (level.name !== service_level && level.monitors_max !== null && monitors > level.monitors_max)
    throw new MailscoutError(
      'SERVICE_LEVEL_EXCEEDED',
      `The customer has ${monitors} monitors, and ${level.name} allows ${level.monitors_max}: ` +
        'delete some first',
      { field: 'service_level' },
    )
}

async function refuseMonitorsBeyond(sql: Sql, customerId: string, level: ServiceLevelRow): Promise<void> {
  const granted = { ...level, open_period_min_s: openPeriodMinS(level), modes: modesGranted(level) }
  const beyond = await monitorsBeyond(sql, customerId, granted)
  if (beyond.length === 0) return
  throw new MailscoutError(
    'SERVICE_LEVEL_EXCEEDED',
    `Some monitors exceed the limits of ${level.name} (period_s, open_period_s, vantages, mode): ` +
      `change or delete ${beyond.join(', ')} first, or leave out adjust_monitors`,
    { field: 'service_level' },
  )
}
