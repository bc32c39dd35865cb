import type { Labels } from '../../core/access/labels.ts'
import { teamId } from '../../core/access/team.ts'
import type { Country } from '../../core/notifications/sms/phone-numbers.ts'
import type { Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, only, type Paging, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { customerHasLabels } from '../monitors/labels.ts'
import { retireMethods } from '../notifications/former-destinations.ts'
import { revokeReportersOf } from '../reporters/reporters.ts'
import type { Tables } from '../tables.ts'
import { deleteAccounts } from './accounts.ts'

type Settings = Pick<Tables['customers'], 'name' | 'time_zone' | 'report_recipients' | 'external_id'> &
  Narrowed<
    Tables['customers'],
    {
      /** The default country for phone numbers without a country code. */
      country: Country | null
      labels: Labels
    }
  >

export type CustomerRow = Settings &
  Pick<Tables['customers'], 'id' | 'created_at' | 'suspended_at' | 'suspension_notice'> & {
    service_level: string
    monitors: number
    monitors_paused: number
  }

const columns = (sql: Sql) => sql`
  customers.id, customers.name, customers.country, customers.time_zone, customers.report_recipients,
  customers.external_id, customers.labels, customers.created_at, customers.suspended_at,
  customers.suspension_notice,
  coalesce((select monitors from monitor_counts where customer_id = customers.id), 0) as monitors,
  (select count(*) from monitors
    where customer_id = customers.id and pause is not null and pause->>'with_customer' = 'true'
  ) as monitors_paused,
  (select name from service_levels where service_levels.id = customers.service_level_id) as service_level`

export type CustomerFilter = { search?: string; external_id?: string; labels?: Labels | undefined }

export async function listCustomers(
  sql: Sql,
  whose: Whose,
  paging: Paging,
  { search = '', external_id, labels = {} }: CustomerFilter = {},
): Promise<CustomerRow[]> {
  return sql<CustomerRow[]>`
    select ${columns(sql)} from customers
    where ${ofCustomer(sql, whose, 'id')} and ${olderThan(sql, paging)} and deleted_at is null
      and (strpos(lower(name), lower(${search})) > 0 or external_id = ${search})
      and ${customerHasLabels(sql, labels)}
      and ${external_id === undefined ? sql`true` : sql`external_id = ${external_id}`}
    order by id desc limit ${paging.limit + 1}`
}

export async function findCustomer(sql: Sql, whose: Whose, id: string): Promise<CustomerRow | undefined> {
  const [row] = await sql<CustomerRow[]>`
    select ${columns(sql)} from customers
    where id = ${id} and ${ofCustomer(sql, whose, 'id')} and deleted_at is null`
  return row
}

export async function insertCustomer(
  sql: Sql,
  customer: Partial<Settings> & { id: string; name: string; service_level_id: string },
): Promise<CustomerRow> {
  return only(
    await sql<CustomerRow[]>`insert into customers ${sql({ ...customer })} returning ${columns(sql)}`,
  )
}

export async function updateCustomer(
  sql: Sql,
  id: string,
  change: Partial<Settings> & { service_level_id?: string },
): Promise<CustomerRow | undefined> {
  if (Object.keys(change).length === 0) return findCustomer(sql, null, id)
  // Recipients who are added later must not get the reports for the months in between.
  const stopped = change.report_recipients?.length === 0 && { report_due_at: null }
  const [row] = await sql<CustomerRow[]>`
    update customers set ${sql({ ...change, ...stopped })}
    where id = ${id} and deleted_at is null
    returning ${columns(sql)}`
  return row
}

/** Locks the customer against deletion until the transaction ends. False if it does not exist. */
export async function lockCustomerAgainstDeletion(sql: Sql, id: string): Promise<boolean> {
  const rows = await sql`select from customers where id = ${id} and deleted_at is null for key share`
  return rows.length > 0
}

/** Blocks inserts for this customer until the transaction ends. */
export async function lockCustomer(sql: Sql, id: string): Promise<void> {
  await sql`select from customers where id = ${id} for update`
}

/** Marks the customer deleted and revokes its keys and reporters. Its monitors and `deleteSetup` follow. */
export async function deleteCustomer(sql: Sql, id: string): Promise<void> {
  await deleteAccounts(sql, 'customer_id', id)
  await sql`update api_keys set revoked_at = now() where customer_id = ${id} and revoked_at is null`
  await revokeReportersOf(sql, id)
  await sql`
    update customers set deleted_at = now(), service_level_id = null, report_recipients = '{}'
    where id = ${id}`
}

/** The row of a deleted monitor stays, so it must not refer to what `deleteSetup` removes. */
export async function detachMonitors(sql: Sql, customerId: string, ids: string[]): Promise<void> {
  await sql`
    update monitors set escalation_policy_id = null, mail_system_id = null
    where customer_id = ${customerId} and id = any(${ids}::uuid[])`
}

/** Removes what else was set up for a deleted customer, once all its monitors are detached. */
export async function deleteSetup(sql: Sql, id: string): Promise<void> {
  await retireMethods(sql, id, sql`true`)
  for (const table of [
    'escalation_policies',
    'schedules',
    'contacts',
    'mail_systems',
    'reporters',
    'destination_states',
    'onboarding_records',
  ])
    await sql`delete from ${sql(table)} where customer_id = ${id}`
  await sql`update maintenance_windows set valid_until = now() where customer_id = ${id}
    and valid_until is null`
}

export async function countMonitors(sql: Sql, id: string): Promise<number> {
  const [row] = await sql<Pick<Tables['monitor_counts'], 'monitors'>[]>`
    select monitors from monitor_counts where customer_id = ${id}`
  return row?.monitors ?? 0
}

/** Includes deleted customers. */
export async function hasCustomers(sql: Sql): Promise<boolean> {
  return (await sql`select from customers where id <> ${teamId} limit 1`).length > 0
}

export async function hasOneCustomer(sql: Sql): Promise<boolean> {
  return (await sql`select from customers where deleted_at is null limit 2`).length === 1
}

export async function timeZoneOf(sql: Sql, id: string): Promise<string> {
  const [row] = await sql<Pick<Tables['customers'], 'time_zone'>[]>`
    select time_zone from customers where id = ${id}`
  return row?.time_zone ?? 'UTC'
}

/** Null unless all customers have the same. */
export async function onlyTimeZone(sql: Sql): Promise<string | null> {
  const [first, second] = await sql<Pick<Tables['customers'], 'time_zone'>[]>`
    select distinct time_zone from customers where deleted_at is null limit 2`
  return second === undefined ? (first?.time_zone ?? null) : null
}

/** Null unless all customers that have a country have the same. */
export async function onlyCountry(sql: Sql): Promise<Country | null> {
  const [first, second] = await sql<{ country: Country }[]>`
    select distinct country from customers where deleted_at is null and country is not null limit 2`
  return second === undefined ? (first?.country ?? null) : null
}
