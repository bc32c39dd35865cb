import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import type { NewWindow, WindowChange } from '../../contract/monitors/maintenance-windows.ts'
import type { Schedule } from '../../core/monitors/maintenance.ts'
import { reviewAfterEdit } from '../../store/alerting/reviews.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import {
  endMaintenanceWindow,
  findMaintenanceWindow,
  insertMaintenanceWindow,
  lockMaintenanceWindow,
  type MaintenanceWindowRow,
  monitorsUnder,
  replaceMaintenanceWindow,
} from '../../store/monitors/maintenance.ts'
import { requireCustomer } from '../access/known-customer.ts'
import { withinLimits } from '../access/limits.ts'
import { type Actor, audit, type ById, customerOf, readLocked, type Tx } from '../actor.ts'
import { fieldError, found, RequestError } from '../errors.ts'
import { type ScheduleRequest, scheduleOf } from './maintenance-schedule.ts'

/** These limits apply to changes too, because a change can reactivate a window that has ended. */
const limits = ['maintenance_windows', 'window_changes'] as const

export async function createWindow(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewWindow>,
): Promise<MaintenanceWindowRow> {
  const { sql } = tx
  const customer_id = customerOf(actor, input.customer_id)
  await requireCustomer(sql, customer_id)
  const { name, monitor_ids = null } = input
  const schedule = await readSchedule(sql, input, null)
  const window = { id: uuidv7(tx.runtime), customer_id, name, monitor_ids, schedule }
  await checkMonitors(sql, customer_id, monitor_ids)
  await withinLimits(tx, window, limits, () => insertMaintenanceWindow(sql, window))
  await announceMonitors(sql, customer_id, monitor_ids)
  await audit(tx, actor, 'maintenance_window.create', window, input)
  return await known(sql, actor, window.id)
}

export async function changeWindow(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof WindowChange>,
): Promise<MaintenanceWindowRow> {
  const { sql } = tx
  const before = await lockedWindow(sql, actor, id)
  const { customer_id } = before
  const schedule = await readSchedule(sql, change, before.schedule)
  const { name = before.name, monitor_ids = before.monitor_ids } = change
  if (change.monitor_ids !== undefined) await checkMonitors(sql, customer_id, monitor_ids)
  await withinLimits(tx, before, limits, () =>
    replaceMaintenanceWindow(sql, { id, customer_id, name, monitor_ids, schedule }),
  )
  await reviewAfterEdit(sql, customer_id)
  await announceMonitors(
    sql,
    customer_id,
    before.monitor_ids && monitor_ids && [...before.monitor_ids, ...monitor_ids],
  )
  await audit(tx, actor, 'maintenance_window.change', before, change)
  return await known(sql, actor, id)
}

export async function removeWindow(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const window = await lockedWindow(tx.sql, actor, id)
  await endMaintenanceWindow(tx.sql, window.customer_id, id)
  await reviewAfterEdit(tx.sql, window.customer_id)
  await announceMonitors(tx.sql, window.customer_id, window.monitor_ids)
  await audit(tx, actor, 'maintenance_window.delete', window)
}

const known = async (sql: Sql, actor: Actor, id: string): Promise<MaintenanceWindowRow> =>
  found(await findMaintenanceWindow(sql, actor.customer_id, id), 'maintenance window')

const lockedWindow = (sql: Sql, actor: Actor, id: string): Promise<MaintenanceWindowRow> =>
  readLocked(
    async () => changeable(await known(sql, actor, id), actor),
    ({ customer_id }) => lockMaintenanceWindow(sql, customer_id, id),
  )

function changeable(window: MaintenanceWindowRow, actor: Actor): MaintenanceWindowRow {
  if (window.server_window_id === null) return window
  throw actor.customer_id === null
    ? new MailscoutError(
        'CONFLICT',
        `This is part of the server window ${window.server_window_id}: change that`,
      )
    : new MailscoutError('FORBIDDEN', 'Your provider opened this window, and only they can change or end it')
}

async function readSchedule(sql: Sql, request: ScheduleRequest, before: Schedule | null): Promise<Schedule> {
  const schedule = scheduleOf(request, before, await databaseNowMs(sql))
  if (Array.isArray(schedule)) throw new RequestError(schedule)
  return schedule
}

async function checkMonitors(sql: Sql, customerId: string, monitorIds: string[] | null): Promise<void> {
  if (monitorIds === null) return
  const own = new Set(await monitorsUnder(sql, customerId, monitorIds))
  const foreign = monitorIds.findIndex((id) => !own.has(id))
  if (foreign >= 0) throw fieldError(`monitor_ids.${foreign}`, 'is not a monitor of this customer')
}

/** Dashboards show which monitors are in maintenance. */
async function announceMonitors(sql: Sql, customer_id: string, monitorIds: string[] | null): Promise<void> {
  for (const id of await monitorsUnder(sql, customer_id, monitorIds))
    await announce(sql, 'live', { kind: 'monitor', customer_id, id })
}
