import type { OnCallSchedule } from '../../core/on-call/shifts.ts'
import { ofListedOwner } from '../access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Tables } from '../tables.ts'

export type StoredSchedule = OnCallSchedule & Pick<Tables['schedules'], 'id' | 'customer_id' | 'name'>
export type ScheduleRow = Required<StoredSchedule> & {
  /** Contact names by id. */
  names: Record<string, string>
  has_feed: boolean
  now_ms: number
}
type Key = Pick<StoredSchedule, 'customer_id' | 'id'>

const stored = (sql: Sql): Part => sql`
  s.id, s.customer_id, s.name, s.time_zone, to_jsonb(s.contact_ids) as contact_ids, s.rotation, s.start_date,
  s.handover_time, s.hours, s.overrides, s.first_turn, s.kept_turns`

/** The contacts of `schedules s`, from its rotation, its overrides and its history. */
const membersOf = (sql: Sql): Part => sql`(s.contact_ids || array(
  select distinct jsonb_array_elements_text(jsonb_path_query_array(s.overrides, '$[*].contact_id')
    || jsonb_path_query_array(s.history, '$.overrides[*].contact_id')
    || jsonb_path_query_array(s.history, '$.rotations[*].contact_ids[*]'))::uuid))`

const rows = (sql: Sql): Part => sql`
  select ${stored(sql)}, s.history, s.feed_hash is not null as has_feed, clock_timestamp() as now_ms, (
    select coalesce(jsonb_object_agg(c.id, c.name), '{}') from contacts c
    where c.customer_id = s.customer_id and c.id = any(${membersOf(sql)})) as names
  from schedules s`

export const listSchedules = (sql: Sql, whose: Whose, paging: Paging): Promise<ScheduleRow[]> =>
  sql<ScheduleRow[]>`
    ${rows(sql)} where ${ofListedOwner(sql, whose)} and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`

export const findSchedule = async (sql: Sql, whose: Whose, id: string): Promise<ScheduleRow | undefined> =>
  (await sql<ScheduleRow[]>`${rows(sql)} where id = ${id} and ${ofCustomer(sql, whose)}`)[0]

export const findScheduleByFeed = async (sql: Sql, hash: string): Promise<ScheduleRow | undefined> =>
  (await sql<ScheduleRow[]>`${rows(sql)} where feed_hash = ${hash}`)[0]

/** A null `ownerId` matches any owner. */
export const readSchedules = (sql: Sql, ownerId: Whose, ids: string[]): Promise<StoredSchedule[]> =>
  sql<StoredSchedule[]>`
    select ${stored(sql)} from schedules s where id = any(${ids}::uuid[]) and ${ofCustomer(sql, ownerId)}`

export async function saveSchedule(sql: Sql, schedule: Required<StoredSchedule>): Promise<void> {
  const { id, customer_id, name, time_zone, contact_ids, rotation, start_date, handover_time } = schedule
  await sql`
    insert into schedules (customer_id, id, name, time_zone, contact_ids, rotation, start_date, handover_time,
      hours, overrides, first_turn, kept_turns, history)
    values (${customer_id}, ${id}, ${name}, ${time_zone}, ${contact_ids}::uuid[], ${rotation}, ${start_date},
      ${handover_time}, ${schedule.hours && sql.json(schedule.hours)}, ${sql.json(schedule.overrides)},
      ${schedule.first_turn}, ${sql.json(schedule.kept_turns)}, ${sql.json(schedule.history)})
    on conflict (customer_id, id) do update set name = excluded.name, time_zone = excluded.time_zone,
      contact_ids = excluded.contact_ids, rotation = excluded.rotation, start_date = excluded.start_date,
      handover_time = excluded.handover_time, hours = excluded.hours, overrides = excluded.overrides,
      first_turn = excluded.first_turn, kept_turns = excluded.kept_turns, history = excluded.history`
}

export async function setFeed(sql: Sql, { customer_id, id }: Key, hash: string | null): Promise<void> {
  await sql`update schedules set feed_hash = ${hash} where customer_id = ${customer_id} and id = ${id}`
}

export async function lockScheduleForChange(sql: Sql, { customer_id, id }: Key): Promise<void> {
  await sql`select from schedules where customer_id = ${customer_id} and id = ${id} for update`
}

/** Returns the ids that belong to the owner, and locks them against deletion until the transaction ends. */
export async function lockSchedules(sql: Sql, ownerId: string, ids: string[]): Promise<Set<string>> {
  if (ids.length === 0) return new Set()
  const found = await sql<Pick<Tables['schedules'], 'id'>[]>`
    select id from schedules where customer_id = ${ownerId} and id = any(${ids}::uuid[])
    order by id for share`
  return new Set(found.map(({ id }) => id))
}

export async function deleteSchedule(sql: Sql, { customer_id, id }: Key): Promise<void> {
  await sql`delete from schedules where customer_id = ${customer_id} and id = ${id}`
}

export const policiesWithSchedule = (sql: Sql, { customer_id, id }: Key) =>
  sql<Pick<Tables['escalation_policies'], 'id' | 'name'>[]>`
    select id, name from escalation_policies
    where customer_id = ${customer_id} and steps @> ${sql.json([{ schedule_ids: [id] }])} order by name`

/** Whether a schedule uses this contact. Overrides that have ended do not count. */
export const hasPlaceFor = (sql: Sql, contactId: string): Part => sql`(
  ${contactId}::uuid = any(contact_ids) or exists (
    select from jsonb_to_recordset(overrides) as o (contact_id uuid, ends_at timestamptz)
    where o.contact_id = ${contactId} and o.ends_at > now()))`

/** The names of the schedules that use this contact. */
export async function schedulesWithContact(sql: Sql, ownerId: string, contactId: string): Promise<string[]> {
  const found = await sql<Pick<Tables['schedules'], 'name'>[]>`
    select name from schedules
    where customer_id = ${ownerId} and ${hasPlaceFor(sql, contactId)}
    order by name`
  return found.map(({ name }) => name)
}
