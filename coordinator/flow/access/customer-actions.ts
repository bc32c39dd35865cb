/**
 * Pauses, suspends, resumes or deletes all monitors of a customer. The request is stored first and then
 * carried out in short transactions, because a result batch covers many customers and would wait for any
 * locked monitor.
 */

import { ownSignature, staffSignature } from '../../core/access/signature.ts'
import { deleteSomeFeatureRows } from '../../features/stored.ts'
import {
  advanceCustomerAction,
  type CustomerAction,
  claimCustomerActions,
  customerActions,
  endCustomerAction,
  lockCustomerAction,
  lockRemainingMonitors,
} from '../../store/access/customer-actions.ts'
import { deleteSetup, detachMonitors } from '../../store/access/customers.ts'
import { readSuspension } from '../../store/access/suspension.ts'
import type { Sql } from '../../store/db/connection.ts'
import { withRetry } from '../../store/db/retry.ts'
import { findUnendedWarnings } from '../../store/warnings/rows.ts'
import { deleteWarnings } from '../../store/warnings/warnings.ts'
import type { DatabaseContext } from '../context.ts'
import { pauseMonitor, resumeMonitor, suspendMonitor } from '../monitors/pause.ts'
import { removeMonitors } from '../monitors/remove-monitor.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'
import { sendLastEnds } from '../warnings/last-ends.ts'

const monitorsPerStep = 25
/** A request waits for this many monitors. A worker handles the rest. */
export const monitorsPerRequest = 500

/** Starts an action that was just committed, so that for most customers it completes within the request. */
export async function startCustomerAction(context: DatabaseContext, customerId: string): Promise<void> {
  try {
    for (let done = 0; done < monitorsPerRequest; done += monitorsPerStep)
      if (!(await continueCustomerAction(context, customerId))) return
  } catch (error) {
    // The action is stored, so the request has still succeeded.
    context.logger.warn({ err: error, customer: customerId }, 'a customer action was left to the worker')
  }
}

/** Runs one step of this customer's action. False if there is none. */
const continueCustomerAction = (context: DatabaseContext, customerId: string): Promise<boolean> =>
  withRetry(context.runtime, () =>
    context.database.system.begin(async (sql) => {
      const action = await lockCustomerAction(sql, customerId)
      if (action !== undefined) await takeStep(context, sql, action)
      return action !== undefined
    }),
  )

export const customerActionQueue = (): Queue<CustomerAction> => ({
  rows: customerActions,
  title: 'Change to all monitors',
  claim: claimCustomerActions,
  keyOf: ({ customer_id }) => customer_id,
  handle: oneByOne((tx, action) => takeStep(tx, tx.sql, action)),
})

async function takeStep(context: DatabaseContext, sql: Sql, pending: CustomerAction): Promise<void> {
  const { customer_id, action, actor, staff_actor, actor_id: id = null, until_at } = pending
  const signature = staff_actor
    ? staffSignature({ name: staff_actor, id })
    : ownSignature({ name: actor, id })
  // Fetch one extra monitor to learn whether this step is the last.
  const found = await lockRemainingMonitors(sql, pending, monitorsPerStep + 1)
  const monitors = found.slice(0, monitorsPerStep)
  if (action === 'delete') {
    const ids = monitors.map((monitor) => monitor.id)
    const living = monitors.filter(({ is_deleted }) => !is_deleted)
    await removeMonitors(context, sql, living, signature)
    await detachMonitors(sql, customer_id, ids)
    await sendLastEnds({ ...context, sql }, await findUnendedWarnings(sql, customer_id, ids))
    await deleteWarnings(sql, ids)
  } else if (action === 'pause') {
    for (const monitor of monitors)
      await pauseMonitor(context, sql, monitor, { ...signature, with_customer: true }, until_at)
  } else {
    // No lock is needed: a change of the suspension waits for this step, and then visits every monitor.
    const isSuspended = (await readSuspension(sql, customer_id)) !== undefined
    for (const monitor of monitors)
      await (isSuspended ? suspendMonitor : resumeMonitor)(context, sql, monitor)
  }
  const last = monitors.at(-1)
  if (last !== undefined && found.length > monitors.length) return await advanceCustomerAction(sql, last)
  if (action === 'delete') {
    if (await deleteSomeFeatureRows(sql, customer_id)) return
    await sendLastEnds({ ...context, sql }, await findUnendedWarnings(sql, customer_id, null))
    await deleteSetup(sql, customer_id)
  }
  await endCustomerAction(sql, customer_id)
}
