import type { Static } from 'typebox'
import type { NewPause } from '../../contract/monitors/monitors.ts'
import { signatureOf } from '../../core/access/signature.ts'
import { pauseMonitor, resumeUnlessSuspended } from '../../flow/monitors/pause.ts'
import { countRemainingMonitors, signedBy } from '../../store/access/customer-actions.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { MonitorRow } from '../../store/monitors/monitor-rows.ts'
import { lockKnownCustomer, requestCustomerAction } from '../access/known-customer.ts'
import { type Actor, audit, type ById, type Tx } from '../actor.ts'
import { fieldError } from '../errors.ts'
import { readTime } from '../read-time.ts'
import { knownMonitor, monitorForChange } from './monitors.ts'

type Pausing = ById & Static<typeof NewPause> & { verb: 'pause' | 'resume' }

export async function pauseOrResumeMonitor(
  tx: Tx,
  actor: Actor,
  { id, verb, ...input }: Pausing,
): Promise<MonitorRow> {
  const { sql } = tx
  const monitor = { id, customer_id: (await monitorForChange(sql, actor.customer_id, id)).customer_id }
  if (verb === 'resume') await resumeUnlessSuspended(tx, sql, monitor)
  else
    await pauseMonitor(
      tx,
      sql,
      monitor,
      { ...signatureOf(actor), with_customer: false },
      await endOf(sql, input),
    )
  await audit(tx, actor, `monitor.${verb}`, monitor, input)
  return await knownMonitor(sql, actor.customer_id, id)
}

/** Its monitors are changed afterwards, in steps (flow/access/customer-actions.ts). Returns their number. */
export async function pauseOrResumeCustomer(
  tx: Tx,
  actor: Actor,
  { id, verb, ...input }: Pausing,
): Promise<number> {
  await lockKnownCustomer(tx.sql, id)
  const action = { customer_id: id, action: verb, ...signedBy(actor), until_at: await endOf(tx.sql, input) }
  await requestCustomerAction(tx.sql, action)
  await audit(tx, actor, `customer.${verb}`, { id, customer_id: id }, input)
  return await countRemainingMonitors(tx.sql, action)
}

async function endOf(sql: Sql, { until }: Static<typeof NewPause>): Promise<number | null> {
  const untilMs = until ? readTime('until', until) : null
  if (untilMs !== null && untilMs <= (await databaseNowMs(sql)))
    throw fieldError('until', 'must be in the future')
  return untilMs
}
