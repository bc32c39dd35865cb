import { MailscoutError } from '../../../common/errors.ts'
import { type CustomerAction, saveCustomerAction } from '../../store/access/customer-actions.ts'
import {
  type CustomerRow,
  countMonitors,
  findCustomer,
  lockCustomer,
  lockCustomerAgainstDeletion,
} from '../../store/access/customers.ts'
import { findLevelOfCustomer, type ServiceLevelRow } from '../../store/access/service-levels.ts'
import type { Sql } from '../../store/db/connection.ts'
import { fieldError, found } from '../errors.ts'

const noCustomer = () => fieldError('customer_id', 'is not the id of a customer')

export async function requireCustomer(sql: Sql, customerId: string): Promise<void> {
  if (!(await lockCustomerAgainstDeletion(sql, customerId))) throw noCustomer()
}

export async function levelOf(sql: Sql, customerId: string): Promise<ServiceLevelRow> {
  await requireCustomer(sql, customerId)
  const level = await findLevelOfCustomer(sql, customerId)
  if (level === undefined) throw noCustomer()
  return level
}

/** Waits for transactions that add something to the customer, and blocks new ones. */
export async function lockKnownCustomer(sql: Sql, id: string): Promise<CustomerRow> {
  await lockCustomer(sql, id)
  return found(await findCustomer(sql, null, id), 'customer')
}

/** The caller holds the customer's lock. */
export async function requestCustomerAction(sql: Sql, action: CustomerAction): Promise<void> {
  if (!(await saveCustomerAction(sql, action)))
    throw new MailscoutError(
      'CONFLICT',
      "An earlier request is still pausing or resuming the customer's monitors: try again shortly",
    )
}

/**
 * Call it after adding a monitor. The insert has locked the customer's counter until the commit, so
 * concurrent requests see each other's monitors.
 */
export async function requireWithinQuota(sql: Sql, customerId: string): Promise<void> {
  const { name, monitors_max } = await levelOf(sql, customerId)
  if (monitors_max === null || (await countMonitors(sql, customerId)) <= monitors_max) return
  throw new MailscoutError(
    'SERVICE_LEVEL_EXCEEDED',
    `The service level ${name} allows at most ${monitors_max} monitor${monitors_max === 1 ? '' : 's'}: ` +
      'delete one, or ask the operator for a larger quota',
  )
}
