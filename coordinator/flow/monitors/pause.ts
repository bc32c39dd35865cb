/** Pauses and resumes a monitor. The caller holds the lock on its row. */

import { paused, resumed } from '../../core/evaluation/evaluate.ts'
import { lockSuspended } from '../../store/access/suspension.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Turns } from '../../store/db/turns.ts'
import { lockMonitor } from '../../store/incidents/evaluation.ts'
import {
  beginPause,
  claimDuePause,
  endPause,
  type MonitorKey,
  type Pause,
} from '../../store/monitors/pauses.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { endOpenIncident, resetMonitorState } from '../incidents/incident.ts'

export async function pauseMonitor(
  context: DatabaseContext,
  sql: Sql,
  monitor: MonitorKey,
  pause: Omit<Pause, 'since_ms'>,
  untilMs: number | null,
): Promise<void> {
  const tx = { ...context, sql }
  await endOpenIncident(
    tx,
    { customer_id: monitor.customer_id, monitor_id: monitor.id },
    'monitor_paused',
    pause.by,
  )
  await beginPause(sql, monitor, { ...pause, since_ms: await databaseNowMs(tx.sql) }, untilMs)
  await changeState(tx, monitor, paused)
}

export async function resumeMonitor(context: DatabaseContext, sql: Sql, monitor: MonitorKey): Promise<void> {
  if (await endPause(sql, monitor)) await changeState({ ...context, sql }, monitor, resumed)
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

/** Ends one pause whose time is up; false if there is none. */
export const resumeNext = (context: DatabaseContext, turns?: Turns): Promise<boolean> =>
  context.database.system.begin(async (sql) => {
    const due = await claimDuePause(sql, turns)
    if (due !== undefined) await resumeUnlessSuspended(context, sql, due)
    return due !== undefined
  })

async function changeState(
  tx: Transaction,
  { customer_id, id }: MonitorKey,
  next: typeof paused,
): Promise<void> {
  const monitor = await lockMonitor(tx.sql, customer_id, id)
  if (monitor === null) return
  await resetMonitorState(tx, monitor, next(monitor.state, monitor.now_ms))
  await announce(tx.sql, 'assign')
  await announce(tx.sql, 'live', { kind: 'monitor', customer_id, id })
}
