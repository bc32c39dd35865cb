/** A change for a customer that does not exist is refused, and says so. */
import { MailscoutError } from '../../common/errors.ts'
import type { Sql } from '../store/connection.ts'
import { findCustomer, keepCustomer, lockCustomer } from '../store/customers.ts'
import { lockMonitorsOfCustomer } from '../store/monitors.ts'
import { findLevelOfCustomer, type ServiceLevelRow } from '../store/service-levels.ts'
import { fieldFault, found } from './problem.ts'

const noCustomer = () => fieldFault('customer_id', 'is no customer')

export async function requireCustomer(sql: Sql, customerId: string): Promise<void> {
  if (!(await keepCustomer(sql, customerId))) throw noCustomer()
}

/** What the customer's contract grants. */
export async function levelOf(sql: Sql, customerId: string): Promise<ServiceLevelRow> {
  await requireCustomer(sql, customerId)
  const level = await findLevelOfCustomer(sql, customerId)
  if (level === undefined) throw noCustomer()
  return level
}

/** Each stays locked until the last is done, and results that concern it wait meanwhile. */
const monitorsAtOnceMax = 500

/** Locks the customer and its monitors, and returns those. */
export async function lockWholeCustomer(sql: Sql, id: string) {
  await lockCustomer(sql, id)
  const { monitors } = found(await findCustomer(sql, null, id), 'customer')
  if (monitors > monitorsAtOnceMax)
    throw new MailscoutError(
      'CONFLICT',
      `The customer has ${monitors} monitors, and ${monitorsAtOnceMax} can be changed at once: go one by one`,
    )
  return await lockMonitorsOfCustomer(sql, id)
}
