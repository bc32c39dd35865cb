/** Deleted customers and contacts, and their erasure. The function `erase_history` does the work. */
import type { Part, Sql } from '../db/connection.ts'
import { olderThan, type Paging } from '../db/listing.ts'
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
}

/** A contact is also erased with its customer. */
const deletions = (sql: Sql): Part => sql`(
  select a.id, d.subject_id, d.kind, a.customer_id, c.name as customer_name, a.at as deleted_at, e.erased_at,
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
    select step, erased_at from erasures where id in (d.subject_id, a.customer_id)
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

export async function eraseNextBatch(sql: Sql, id: string): Promise<void> {
  await sql`select erase_history(${id})`
}
