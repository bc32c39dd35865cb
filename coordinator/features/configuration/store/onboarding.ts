import type { Sql } from '../../../store/db/connection.ts'
import { forwardTag } from '../../../store/monitors/monitor-columns.ts'
import type { RecordedObject } from '../core/onboarding-record.ts'

/** Requests for one customer take turns, even before it exists. */
export async function lockExternalId(sql: Sql, externalId: string): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtextextended(${`onboarding ${externalId}`}, 0))`
}

/** So that nobody's edit is lost between reading and writing. Monitors are checked as they are written. */
export async function lockOnboarded(sql: Sql, customerId: string): Promise<void> {
  await sql`select from customers where id = ${customerId} for no key update`
  for (const table of ['escalation_policies', 'contacts'])
    await sql`
      select from ${sql(table)} where customer_id = ${customerId} and external_id is not null
      order by id for no key update`
}

/** The `external_id`s of the operator's monitors that have no policy. */
export async function monitorsWithoutPolicy(sql: Sql, customerId: string): Promise<string[]> {
  const rows = await sql<{ external_id: string }[]>`
    select external_id from monitors
    where customer_id = ${customerId} and deleted_at is null and escalation_policy_id is null
      and 'external_id' = any(locked_fields)`
  return rows.map(({ external_id }) => external_id)
}

/** Marks the methods of these contacts as set by onboarding, except those with `addedIds`. */
export async function markOnboardedMethods(
  sql: Sql,
  customerId: string,
  contactIds: string[],
  addedIds: string[],
): Promise<void> {
  await sql`
    update contact_methods set is_onboarded = true
    where customer_id = ${customerId} and contact_id = any(${contactIds}::uuid[])
      and id <> all(${addedIds}::uuid[]) and not is_onboarded`
}

export type OnboardedRow = {
  list: string
  external_id: string
  id: string
  round_trip: { address: string; period_s: number } | null
  forward_tag: string | null
}

/** Of the monitors, only those with one of `externalIds`. */
export const readOnboarded = (sql: Sql, customerId: string, externalIds: string[]) => sql<OnboardedRow[]>`
  select 'monitors' as list, external_id, id, case when kind = 'roundtrip'
    then jsonb_build_object('address', target->>'address', 'period_s', period_s) end as round_trip,
    ${forwardTag(sql)} as forward_tag
  from monitors m
  where customer_id = ${customerId} and external_id = any(${externalIds}::text[]) and deleted_at is null
  union all
  select 'contacts', external_id, id, null, null from contacts
  where customer_id = ${customerId} and external_id is not null
  union all
  select 'escalation_policies', external_id, id, null, null from escalation_policies
  where customer_id = ${customerId} and external_id is not null`

/** Of the monitors, only those with one of `externalIds`. */
export const readRecords = (sql: Sql, customerId: string, externalIds: string[]) => sql<RecordedObject[]>`
  select list, external_id, record from onboarding_records
  where customer_id = ${customerId} and (list <> 'monitors' or external_id = any(${externalIds}::text[]))`

export async function saveRecords(sql: Sql, customerId: string, records: RecordedObject[]): Promise<void> {
  if (records.length === 0) return
  await sql`
    insert into onboarding_records (customer_id, list, external_id, record)
    select ${customerId}, * from jsonb_to_recordset(${sql.json(records)})
      as r (list text, external_id text, record jsonb)
    on conflict (customer_id, list, external_id) do update set record = excluded.record`
}
