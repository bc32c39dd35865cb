/** Pauses and resumes a monitor. The caller holds the lock on its row. */

import { pausedState, resumedState } from '../../core/evaluation/evaluate.ts'
import { lockSuspended } from '../../store/access/suspension.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { lockMonitor } from '../../store/evaluation/evaluation.ts'
import {
  beginPause,
  claimDuePauses,
  endPause,
  type MonitorKey,
  type Pause,
  pausesToEnd,
} from '../../store/monitors/pauses.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { endOpenIncident, resetMonitorState } from '../incidents/incident.ts'
import { oneByOne, type Queue } from '../queues/queue.ts'

export async function pauseMonitor(
  context: DatabaseContext,
  sql: Sql,
  monitor: MonitorKey,
  pause: Omit<Pause, 'since_ms'>,
  untilMs: number | null,
): Promise<void> {
  const tx = { ...context, sql }
  const { with_customer, with_suspension, ...signature } = pause
  await endOpenIncident(
    tx,
    { customer_id: monitor.customer_id, monitor_id: monitor.id },
    'monitor_paused',
    signature,
  )
  await beginPause(sql, monitor, { ...pause, since_ms: await databaseNowMs(tx.sql) }, untilMs)
  await changeState(tx, monitor, pausedState)
}

export async function resumeMonitor(context: DatabaseContext, sql: Sql, monitor: MonitorKey): Promise<void> {
  if (await endPause(sql, monitor)) await changeState({ ...context, sql }, monitor, resumedState)
}

export const suspendMonitor = (context: DatabaseContext, sql: Sql, monitor: MonitorKey): Promise<void> =>
  pauseMonitor(
    context,
    sql,
    monitor,
    { by: 'the operator', with_customer: false, with_suspension: true },
    null,
  )

/** The monitor of a suspended customer runs only once the suspension is lifted. */
export async function resumeUnlessSuspended(context: DatabaseContext, sql: Sql, monitor: MonitorKey) {
  const isSuspended = (await lockSuspended(sql, [monitor.customer_id])).size > 0
  await (isSuspended ? suspendMonitor : resumeMonitor)(context, sql, monitor)
}

/** Call it for monitors that were just added. */
export async function suspendNewMonitors(tx: Transaction, monitors: readonly MonitorKey[]): Promise<void> {
  const suspended = await lockSuspended(tx.sql, [...new Set(monitors.map(({ customer_id }) => customer_id))])
  for (const monitor of monitors)
    if (suspended.has(monitor.customer_id)) await suspendMonitor(tx, tx.sql, monitor)
}

/** Ends the pauses whose time is up. */
export const pauseQueue = (): Queue<MonitorKey> => ({
  rows: pausesToEnd,
  title: 'End of the pause',
  share: 50,
  claim: claimDuePauses,
  keyOf: ({ id }) => id,
  handle: oneByOne((tx, monitor) => resumeUnlessSuspended(tx, tx.sql, monitor)),
})

async function changeState(
  tx: Transaction,
  { customer_id, id }: MonitorKey,
  next: typeof pausedState,
): Promise<void> {
  const monitor = await lockMonitor(tx.sql, customer_id, id)
  if (monitor === null) return
  await resetMonitorState(tx, monitor, next(monitor.state, monitor.now_ms))
  await announce(tx.sql, 'assign')
  await announce(tx.sql, 'live', { kind: 'monitor', customer_id, id })
}
