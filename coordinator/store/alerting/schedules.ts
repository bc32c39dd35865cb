import type { OnCallSchedule } from '../../core/alerting/on-call/shifts.ts'
import { ofListedOwner } from '../access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../db/listing.ts'
import type { Tables } from '../tables.ts'

export type StoredSchedule = OnCallSchedule & Pick<Tables['schedules'], 'id' | 'customer_id' | 'name'>
type Unnamed = StoredSchedule &
  Required<Omit<StoredSchedule, 'history'>> & { has_feed: boolean; now_ms: number }
/** Contact names by id. Schedules that were read together share them. */
type Named = { names: ReadonlyMap<string, string> }
/** It may lack its history, which only past shifts need. */
export type ListedSchedule = Unnamed & Named
/** Oldest first. A deleted contact's last name has no end. */
type FormerName = Pick<Tables['former_versions'], 'id' | 'name'> & { until_ms: number | null }
export type ScheduleRow = ListedSchedule & Required<StoredSchedule> & { former_names: FormerName[] }
type Key = Pick<StoredSchedule, 'customer_id' | 'id'>

const stored = (sql: Sql): Part => sql`
  s.id, s.customer_id, s.name, s.time_zone, to_jsonb(s.contact_ids) as contact_ids, s.rotation, s.start_date,
  s.handover_time, s.hours, s.overrides, s.first_turn, s.kept_turns`

const shown = (sql: Sql): Part =>
  sql`${stored(sql)}, s.feed_hash is not null as has_feed, clock_timestamp() as now_ms`

const membersOf = ({ contact_ids, overrides, history }: OnCallSchedule): string[] => [
  ...contact_ids,
  ...[...overrides, ...(history?.overrides ?? [])].map(({ contact_id }) => contact_id),
  ...(history?.rotations ?? []).flatMap((rotation) => rotation.contact_ids),
]

/** One statement for all. A subquery would read and send each contact again for every schedule. */
async function withNames<T extends Unnamed>(sql: Sql, schedules: readonly T[]): Promise<(T & Named)[]> {
  if (schedules.length === 0) return []
  const ownerIds = [...new Set(schedules.map(({ customer_id }) => customer_id))]
  const ids = [...new Set(schedules.flatMap(membersOf))]
  const contacts = await sql<Pick<Tables['contacts'], 'id' | 'name'>[]>`
    select id, name from contacts join unnest(${ids}::uuid[]) as member (id) using (id)
    where customer_id = any(${ownerIds}::uuid[])`
  const names = new Map(contacts.map(({ id, name }) => [id, name]))
  return schedules.map((schedule) => ({ ...schedule, names }))
}

export async function listSchedules(sql: Sql, whose: Whose, paging: Paging): Promise<ListedSchedule[]> {
  const page = await sql<Unnamed[]>`
    select ${shown(sql)} from schedules s where ${ofListedOwner(sql, whose)} and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`
  return await withNames(sql, page)
}

async function findWhere(sql: Sql, condition: Part): Promise<ScheduleRow | undefined> {
  const found = await sql<Omit<ScheduleRow, 'names' | 'former_names'>[]>`
    select ${shown(sql)}, s.history from schedules s where ${condition}`
  const [schedule] = await withNames(sql, found)
  if (schedule === undefined) return undefined
  const former_names = await sql<FormerName[]>`
    select id, name, nullif(until_at, 'infinity') as until_ms from former_versions
    where customer_id = ${schedule.customer_id} and id = any(${membersOf(schedule)}::uuid[])
    order by until_at`
  return { ...schedule, former_names }
}

export const findSchedule = (sql: Sql, whose: Whose, id: string): Promise<ScheduleRow | undefined> =>
  findWhere(sql, sql`id = ${id} and ${ofCustomer(sql, whose)}`)

export const findScheduleByFeed = (sql: Sql, hash: string): Promise<ScheduleRow | undefined> =>
  findWhere(sql, sql`feed_hash = ${hash}`)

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
