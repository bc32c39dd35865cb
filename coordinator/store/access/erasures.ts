/** Deleted customers and contacts, and their erasure. The function `erase_history` does the work. */
import { teamId } from '../../core/access/team.ts'
import type { Alert } from '../../core/notifications/alert.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import { announceAll } from '../db/announce.ts'
import type { Part, Sql } from '../db/connection.ts'
import { olderThan, only, type Paging } from '../db/listing.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'

export type DeletionRow = {
  /** Of the entry in the audit log, which orders the list. */
  id: string
  subject_id: string
  kind: 'customer' | 'contact'
  customer_id: string
  name: string | null
  customer_name: string
  deleted_at: number
  state: 'kept' | 'waiting' | 'erasing' | 'erased'
  erased_at: number | null
  kept_records: number
}

/** A contact is also erased with its customer. */
const deletions = (sql: Sql): Part => sql`(
  select a.id, d.subject_id, d.kind, a.customer_id, c.name as customer_name, a.at as deleted_at, e.erased_at,
    coalesce(e.kept_records, 0) as kept_records,
    case when e.erased_at is not null then null when d.kind = 'customer' then c.name else (
      select detail->>'name' from audit_log
      where action like 'contact.%' and object = a.object and detail ? 'name' order by id desc limit 1)
    end as name,
    case when e.step is null then 'kept' when e.erased_at is not null then 'erased'
      when e.step = 0 then 'waiting' else 'erasing' end as state
  from audit_log a
  cross join lateral (select right(object, 36)::uuid as subject_id, split_part(action, '.', 1) as kind) d
  join customers c on c.id = a.customer_id
  left join lateral (
    select step, erased_at, kept_records from erasures where id in (d.subject_id, a.customer_id)
    order by erased_at limit 1) e on true
  where action in ('customer.delete', 'contact.delete')) deletions`

export const listDeletions = (sql: Sql, paging: Paging, search: string) =>
  sql<DeletionRow[]>`
    select * from ${deletions(sql)}
    where ${olderThan(sql, paging)}
      and (strpos(lower(concat(name, ' ', customer_name)), lower(${search})) > 0
        or subject_id::text = ${search})
    order by id desc limit ${paging.limit + 1}`

export async function findDeletion(sql: Sql, subjectId: string): Promise<DeletionRow | undefined> {
  const [row] = await sql<DeletionRow[]>`select * from ${deletions(sql)} where subject_id = ${subjectId}`
  return row
}

export async function isLiving(sql: Sql, id: string): Promise<boolean> {
  const rows = await sql`
    select from customers where id = ${id} and deleted_at is null
    union all select from contacts where id = ${id}`
  return rows.length > 0
}

/** False if it was requested before. */
export async function requestErasure(sql: Sql, deletion: DeletionRow): Promise<boolean> {
  const { count } = await sql`
    insert into erasures (id, customer_id, kind)
    values (${deletion.subject_id}, ${deletion.customer_id}, ${deletion.kind}) on conflict do nothing`
  return count > 0
}

export const erasures: DueRows = {
  queue: 'erasures',
  table: 'erasures',
  alias: 'e',
  column: 'due_at',
  key: (sql) => sql`e.id`,
  // A fault must not spread the name that is being erased.
  nameOf: (sql, id) =>
    sql`(select 'the ' || kind || ' …' || right(id::text, 6) from erasures where id = ${id}::uuid)`,
}

export const claimErasures = (sql: Sql, { isDue }: Selection): Promise<{ id: string }[]> =>
  sql<{ id: string }[]>`
    select id from erasures e where ${isDue} order by due_at limit 1 for update skip locked`

/** `message_ids`: the shared messages from which the caller must remove the part of `ids`. */
type Batch = { ids: string[] | null; message_ids: string[]; is_done: boolean }

export const eraseNextBatch = async (sql: Sql, id: string): Promise<Batch> =>
  only(await sql<Batch[]>`select * from erase_history(${id})`)

export async function lockMessages(sql: Sql, ids: string[]) {
  if (ids.length === 0) return []
  return await sql<{ id: string; channel: ChannelKind; facts: Alert }[]>`
    select id, channel, facts from pages where id = any(${ids}::uuid[]) order by id for update`
}

/** The rows that log it for its other subjects have a copy of its text. */
export async function rewriteMessage(sql: Sql, id: string, facts: Alert, text: string): Promise<void> {
  await sql`update pages set facts = ${sql.json(facts as never)}, text = ${text} where id = ${id}`
  await sql`update pages set text = ${text} where merged_into = ${id}`
}

/** As many ended incidents and notifications as an open dashboard keeps. */
const shownMax = 200

/** Makes open dashboards read again what they may show of it. */
export async function announceErased(sql: Sql, id: string): Promise<void> {
  const owner = sql`(select customer_id from erasures where id = ${id})`
  const rows = await sql<{ kind: 'incident' | 'page'; customer_id: string; id: string }[]>`
    (select 'incident' as kind, customer_id, id from incidents
      where customer_id = ${owner} order by id desc limit ${shownMax})
    union (select 'incident', customer_id, id from incidents
      where ${owner} = ${teamId} order by id desc limit ${shownMax})
    union (select 'page', customer_id, id from pages
      where incident_id is not null order by id desc limit ${shownMax})`
  await announceAll(sql, 'live', [...rows])
}
