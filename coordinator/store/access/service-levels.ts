import { oneLine } from '../../../common/typed.ts'
import type { Sql } from '../db/connection.ts'
import { olderThan, only, type Paging } from '../db/listing.ts'
import type { Tables } from '../tables.ts'

export type ServiceLevel = Pick<
  Tables['service_levels'],
  'name' | 'vantages' | 'quorum' | 'period_min_s' | 'mode' | 'channels' | 'sms_per_day'
> & {
  /** How many monitors a customer may have; null: unlimited. */
  monitors_max: Tables['service_levels']['monitors_max']
  /** The speed of monitors that have none of their own. */
  preset?: Tables['service_levels']['preset']
  uptime_target_percent?: Tables['service_levels']['uptime_target_percent']
  team_policy_id?: Tables['service_levels']['team_policy_id']
}
export type ServiceLevelRow = Required<ServiceLevel> & Pick<Tables['service_levels'], 'id' | 'created_at'>

const columns = (sql: Sql) =>
  sql`id, name, vantages, quorum, period_min_s, mode, channels, sms_per_day, monitors_max,
    preset, uptime_target_percent, team_policy_id, created_at`

export async function listServiceLevels(
  sql: Sql,
  paging: Paging,
  onlyId?: string,
): Promise<ServiceLevelRow[]> {
  return sql<ServiceLevelRow[]>`
    select ${columns(sql)} from service_levels
    where ${olderThan(sql, paging)} and ${onlyId === undefined ? sql`true` : sql`id = ${onlyId}`}
    order by id desc limit ${paging.limit + 1}`
}

export async function findServiceLevel(sql: Sql, id: string): Promise<ServiceLevelRow | undefined> {
  const [row] = await sql<ServiceLevelRow[]>`select ${columns(sql)} from service_levels where id = ${id}`
  return row
}

/**
 * Finds a level by name. An exact match wins; otherwise case and extra spaces are ignored. The shared lock
 * keeps the level unchanged while it is assigned to a customer.
 */
export async function findServiceLevelByName(sql: Sql, name: string): Promise<ServiceLevelRow | undefined> {
  const levels = await sql<Pick<Tables['service_levels'], 'name'>[]>`
    select name from service_levels order by id`
  const names = levels.map((level) => level.name)
  const alike = (other: string) => oneLine(other).toLowerCase() === oneLine(name).toLowerCase()
  const meant = names.includes(name) ? name : (names.find(alike) ?? name)
  const [row] = await sql<
    ServiceLevelRow[]
  >`select ${columns(sql)} from service_levels where name = ${meant} for share`
  return row
}

/** Undefined if there is no such customer. */
export async function findLevelOfCustomer(
  sql: Sql,
  customerId: string,
): Promise<ServiceLevelRow | undefined> {
  const [row] = await sql<ServiceLevelRow[]>`
    select ${columns(sql)} from service_levels
    where id = (select service_level_id from customers where id = ${customerId})`
  return row
}

export async function insertServiceLevel(
  sql: Sql,
  level: ServiceLevel & { id: string },
): Promise<ServiceLevelRow> {
  const rows = await sql<ServiceLevelRow[]>`
    insert into service_levels ${sql({ ...level })}
    returning ${columns(sql)}`
  return only(rows)
}

/** Adds the levels whose names are new. Existing ones keep the operator's changes. */
export async function addMissingServiceLevels(
  sql: Sql,
  levels: (ServiceLevel & { id: string })[],
): Promise<string[]> {
  const rows = await sql<Pick<Tables['service_levels'], 'name'>[]>`
    insert into service_levels ${sql(levels.map((level) => ({ ...level })))}
    on conflict (name) do nothing
    returning name`
  return rows.map((row) => row.name)
}

/** Locks the level until the transaction ends, so that it cannot be assigned to a customer meanwhile. */
export async function lockServiceLevel(sql: Sql, id: string): Promise<ServiceLevelRow | undefined> {
  const [row] = await sql<
    ServiceLevelRow[]
  >`select ${columns(sql)} from service_levels where id = ${id} for update`
  return row
}

export async function replaceServiceLevel(
  sql: Sql,
  { id, created_at: _, ...level }: ServiceLevelRow,
): Promise<void> {
  await sql`update service_levels set ${sql({ ...level })} where id = ${id}`
}

export async function customersHaveLevel(sql: Sql, id: string): Promise<boolean> {
  const rows = await sql`select from customers where service_level_id = ${id} limit 1`
  return rows.length > 0
}

export async function deleteServiceLevel(sql: Sql, id: string): Promise<void> {
  await sql`delete from service_levels where id = ${id}`
}
