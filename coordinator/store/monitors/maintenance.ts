/**
 * Maintenance windows. A row is one version of a window. Changing or deleting the window ends the version but
 * keeps the row, so that past maintenance stays known and cannot be declared afterwards.
 */
import { type MaintenanceWindow, maintenanceAt, type Schedule } from '../../core/maintenance.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'

export type MaintenanceWindowSettings = {
  name: string
  /** Null: all monitors of the customer. */
  monitor_ids: string[] | null
  schedule: Schedule
}

export type MaintenanceWindowRow = MaintenanceWindowSettings & {
  id: string
  customer_id: string
  created_at: number
  valid_from_ms: number
  valid_until_ms: null
  /** The database's clock when the row was read. */
  now_ms: number
}

/** What `MaintenanceWindow` has. */
const versionColumns = (sql: Sql) =>
  sql`id, schedule, valid_from as valid_from_ms, valid_until as valid_until_ms`

const columns = (sql: Sql) => sql`
  customer_id, name, monitor_ids, created_at, ${versionColumns(sql)}, clock_timestamp() as now_ms`

/** `monitorId`: only windows that cover this monitor. */
export async function listMaintenanceWindows(
  sql: Sql,
  whose: Whose,
  monitorId: string | undefined,
  paging: Paging,
): Promise<MaintenanceWindowRow[]> {
  const ofMonitor =
    monitorId === undefined
      ? sql`true`
      : sql`(monitor_ids is null or ${monitorId} = any(monitor_ids))
        and customer_id = (select customer_id from monitors where id = ${monitorId})`
  return sql<MaintenanceWindowRow[]>`
    select ${columns(sql)} from maintenance_windows
    where ${ofCustomer(sql, whose)} and valid_until is null and ${ofMonitor} and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`
}

export async function findMaintenanceWindow(
  sql: Sql,
  whose: Whose,
  id: string,
): Promise<MaintenanceWindowRow | undefined> {
  const [row] = await sql<MaintenanceWindowRow[]>`
    select ${columns(sql)} from maintenance_windows
    where id = ${id} and ${ofCustomer(sql, whose)} and valid_until is null`
  return row
}

export async function insertMaintenanceWindow(
  sql: Sql,
  window: MaintenanceWindowSettings & { id: string; customer_id: string },
): Promise<void> {
  await sql`
    insert into maintenance_windows (customer_id, id, name, monitor_ids, schedule)
    values (${window.customer_id}, ${window.id}, ${window.name}, ${window.monitor_ids}::uuid[],
      ${sql.json(window.schedule)})`
}

/** One change at a time, and no incident can be held by the window meanwhile. */
export async function lockMaintenanceWindow(sql: Sql, customerId: string, id: string): Promise<void> {
  await sql`
    select from maintenance_windows
    where customer_id = ${customerId} and id = ${id} and valid_until is null for update`
}

export async function replaceMaintenanceWindow(
  sql: Sql,
  window: MaintenanceWindowSettings & { id: string; customer_id: string },
): Promise<void> {
  await sql`
    with before as (
      update maintenance_windows set valid_until = now()
      where customer_id = ${window.customer_id} and id = ${window.id} and valid_until is null
      returning version, created_at)
    insert into maintenance_windows (customer_id, id, version, name, monitor_ids, schedule, created_at)
    select ${window.customer_id}, ${window.id}, version + 1, ${window.name}, ${window.monitor_ids}::uuid[],
      ${sql.json(window.schedule)}, created_at
    from before`
}

export async function endMaintenanceWindow(sql: Sql, customerId: string, id: string): Promise<void> {
  await sql`
    update maintenance_windows set valid_until = now()
    where customer_id = ${customerId} and id = ${id} and valid_until is null`
}

/** In force or to come. One-off windows that are over are left out: over the years they become many. */
const notOver = (sql: Sql) =>
  sql`valid_until is null
    and (schedule->>'kind' <> 'once' or (schedule->>'ends_ms')::float8 > extract(epoch from now()) * 1000)`

export async function countMaintenanceWindows(sql: Sql, customerId: string): Promise<number> {
  const [row] = await sql<{ count: number }[]>`
    select count(*) as count from maintenance_windows
    where customer_id = ${customerId} and ${notOver(sql)}`
  return row?.count ?? 0
}

/** The windows that cover each monitor. */
export async function windowsOfMonitors(
  sql: Sql,
  monitors: readonly { id: string; customer_id: string }[],
): Promise<Map<string, MaintenanceWindow[]>> {
  if (monitors.length === 0) return new Map()
  const customers = [...new Set(monitors.map((monitor) => monitor.customer_id))]
  const windows = await sql<(MaintenanceWindow & { customer_id: string; monitor_ids: string[] | null })[]>`
    select customer_id, monitor_ids, ${versionColumns(sql)}
    from maintenance_windows
    where customer_id = any(${customers}::uuid[]) and ${notOver(sql)}`
  return new Map(
    monitors.map(({ id, customer_id }) => [
      id,
      windows.filter(
        (window) => window.customer_id === customer_id && (window.monitor_ids?.includes(id) ?? true),
      ),
    ]),
  )
}

/** What is in maintenance now: all monitors of these customers, and these monitors. */
export type Maintained = { customer_ids: string[]; monitor_ids: string[] }

export async function readMaintained(sql: Sql, whose: Whose): Promise<Maintained> {
  const windows = await sql<
    (MaintenanceWindow & { customer_id: string; monitor_ids: string[] | null; now_ms: number })[]
  >`
    select customer_id, monitor_ids, ${versionColumns(sql)},
      clock_timestamp() as now_ms
    from maintenance_windows
    where ${ofCustomer(sql, whose)} and ${notOver(sql)}`
  const current = windows.filter((window) => maintenanceAt([window], window.now_ms) !== null)
  return {
    customer_ids: current.flatMap(({ customer_id, monitor_ids }) =>
      monitor_ids === null ? [customer_id] : [],
    ),
    monitor_ids: current.flatMap(({ monitor_ids }) => monitor_ids ?? []),
  }
}

export type WindowVersion = MaintenanceWindow & MaintenanceWindowSettings & { customer_id: string }

/** All versions of these customers' windows that held at some time between the two. */
export const windowVersions = (sql: Sql, customerIds: string[], fromMs: number, toMs: number) =>
  sql<WindowVersion[]>`
    select customer_id, name, monitor_ids, ${versionColumns(sql)} from maintenance_windows
    where customer_id = any(${customerIds}::uuid[]) and ${heldBetween(sql, fromMs, toMs)}`

const heldBetween = (sql: Sql, fromMs: number, toMs: number) => sql`
  valid_from < ${toMs} and (valid_until is null or valid_until > ${fromMs})
    and (schedule->>'kind' <> 'once' or (schedule->>'ends_ms')::float8 > ${fromMs}::float8)`

/** The ids of the customer's monitors that a window covers. */
export async function monitorsUnder(
  sql: Sql,
  customerId: string,
  monitorIds: string[] | null,
): Promise<string[]> {
  const rows = await sql<{ id: string }[]>`
    select id from monitors
    where customer_id = ${customerId} and deleted_at is null
      and ${monitorIds === null ? sql`true` : sql`id = any(${monitorIds}::uuid[])`}
    order by id limit 1000`
  return rows.map((row) => row.id)
}
