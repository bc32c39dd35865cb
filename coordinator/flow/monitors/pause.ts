/** Pauses and resumes a monitor. The caller holds the lock on its row. */

import { paused, resumed } from '../../core/evaluation/evaluate.ts'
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

/** Ends one pause whose time is up; false if there is none. */
export const resumeNext = (context: DatabaseContext, turns?: Turns): Promise<boolean> =>
  context.database.system.begin(async (sql) => {
    const due = await claimDuePause(sql, turns)
    if (due !== undefined) await resumeMonitor(context, sql, due)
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
