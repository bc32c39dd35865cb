/**
 * Maintenance windows. A row is one version of a window. Changing or deleting the window ends the version but
 * keeps the row, so that past maintenance stays on record and cannot be declared retroactively.
 */
import { isActive, type MaintenanceWindow, type Schedule } from '../../core/monitors/maintenance.ts'
import { type CoveringWindow, maintenanceByMonitor } from '../../core/monitors/maintenance-coverage.ts'
import type { Span } from '../../core/time/spans.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { Tables } from '../tables.ts'
import { groupName } from './monitor-columns.ts'

export type MaintenanceWindowSettings = Pick<Tables['maintenance_windows'], 'name'> &
  Narrowed<Tables['maintenance_windows'], { schedule: Schedule }> & {
    /** Null: all monitors of the customer. */
    monitor_ids: Tables['maintenance_windows']['monitor_ids']
  }

export type MaintenanceWindowRow = MaintenanceWindowSettings &
  Pick<Tables['maintenance_windows'], 'id' | 'customer_id' | 'created_at' | 'server_window_id'> & {
    /** Those of `monitor_ids` that still exist. */
    covers: { group: string; monitors: number }[]
    valid_from_ms: number
    valid_until_ms: null
    /** The database's clock when the row was read. */
    now_ms: number
  }

/** The fields of `MaintenanceWindow`. */
const versionColumns = (sql: Sql) =>
  sql`id, schedule, valid_from as valid_from_ms, valid_until as valid_until_ms`

const columns = (sql: Sql) => sql`
  customer_id, name, monitor_ids, created_at, server_window_id, ${versionColumns(sql)},
  clock_timestamp() as now_ms,
  (select coalesce(jsonb_agg(counted order by "group"), '[]') from (
    select ${groupName(sql)} as "group", count(*) as monitors from monitors m
    where m.customer_id = maintenance_windows.customer_id and m.id = any(maintenance_windows.monitor_ids)
      and m.deleted_at is null
    group by 1) counted) as covers`

/**
 * `monitorId`: only windows that cover this monitor. The list of all customers leaves out their parts of
 * server windows, which would bury the rest.
 */
export async function listMaintenanceWindows(
  sql: Sql,
  whose: Whose,
  monitorId: string | undefined,
  paging: Paging,
): Promise<MaintenanceWindowRow[]> {
  const ofMonitor =
    monitorId === undefined
      ? sql`(${whose !== null} or server_window_id is null)`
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

/** Serializes changes, and keeps incidents from being held by the window meanwhile. */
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

/** Current or future windows. Past one-off windows are excluded, because they pile up over the years. */
export const notOver = (sql: Sql) =>
  sql`valid_until is null
    and (schedule->>'kind' <> 'once' or (schedule->>'ends_ms')::float8 > extract(epoch from now()) * 1000)`

type MonitorKey = { id: string; customer_id: string }

/** The windows of these monitors. `monitor_ids` is narrowed to them, because the full lists can be long. */
function windowsOf(sql: Sql, monitors: readonly MonitorKey[], when: Part, limit: number | null = null) {
  const ids = monitors.map(({ id }) => id)
  return sql<CoveringWindow[]>`
    select customer_id, ${versionColumns(sql)}, named.monitor_ids
    from maintenance_windows w, lateral (
      select array_agg(distinct one) as monitor_ids from unnest(w.monitor_ids) one
      -- With "is true" the ids are hashed once instead of being joined for each window.
      where (one in (select unnest(${ids}::uuid[]))) is true) named
    where customer_id = any(${[...new Set(monitors.map(({ customer_id }) => customer_id))]}::uuid[])
      and ${when} and (w.monitor_ids is null or named.monitor_ids is not null)
    limit ${limit}`
}

export const currentWindows = (sql: Sql, monitors: readonly MonitorKey[]) =>
  windowsOf(sql, monitors, notOver(sql))

/** All versions that applied at some time in the span. */
export const windowsBetween = (
  sql: Sql,
  monitors: readonly MonitorKey[],
  span: Span,
  limit: number | null = null,
) => windowsOf(sql, monitors, appliedBetween(sql, span), limit)

export async function readMaintenanceOf(sql: Sql, monitors: readonly (MonitorKey & { now_ms: number })[]) {
  const windows = monitors.length === 0 ? [] : await currentWindows(sql, monitors)
  return maintenanceByMonitor(windows, monitors[0]?.now_ms ?? 0)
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
  const current = windows.filter((window) => isActive(window, window.now_ms))
  return {
    customer_ids: current.flatMap(({ customer_id, monitor_ids }) =>
      monitor_ids === null ? [customer_id] : [],
    ),
    monitor_ids: current.flatMap(({ monitor_ids }) => monitor_ids ?? []),
  }
}

/** All versions of the customer's windows that applied at some time in the span. */
export const windowVersions = (sql: Sql, customerId: string, span: Span) =>
  sql<(MaintenanceWindow & { name: string; monitors: number | null })[]>`
    select name, cardinality(monitor_ids) as monitors, ${versionColumns(sql)} from maintenance_windows
    where customer_id = ${customerId} and ${appliedBetween(sql, span)}`

const appliedBetween = (sql: Sql, { start_ms, end_ms }: Span) => sql`
  valid_from < ${end_ms} and (valid_until is null or valid_until > ${start_ms})
    and (schedule->>'kind' <> 'once' or (schedule->>'ends_ms')::float8 > ${start_ms}::float8)`

/** The ids of the customer's monitors that a window covers. */
export async function monitorsUnder(
  sql: Sql,
  customerId: string,
  monitorIds: string[] | null,
): Promise<string[]> {
  const rows = await sql<Pick<Tables['monitors'], 'id'>[]>`
    select id from monitors
    where customer_id = ${customerId} and deleted_at is null
      and ${monitorIds === null ? sql`true` : sql`id = any(${monitorIds}::uuid[])`}
    order by id limit 1000`
  return rows.map((row) => row.id)
}
