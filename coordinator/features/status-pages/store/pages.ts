import type { Sql } from '../../../store/db/connection.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../../../store/db/listing.ts'
import type { Narrowed } from '../../../store/db/narrowed.ts'
import type { Tables } from '../../../store/tables.ts'
import type { Addressed } from '../core/address.ts'

export type PageKey = Pick<Tables['status_pages'], 'customer_id' | 'id'>
export type PageAddress = PageKey & Addressed & Pick<Tables['status_pages'], 'published'>
export type StatusPageRow = PageAddress &
  Pick<Tables['status_pages'], 'title' | 'created_at'> &
  Narrowed<Tables['status_pages'], { monitors: { monitor_id: string; name: string }[] }>

const addressColumns = (sql: Sql) => sql`customer_id, id, published, slug, token, host`

const rows = (sql: Sql) => sql`
  select ${addressColumns(sql)}, title, created_at, (
    select coalesce(jsonb_agg(shown order by place), '[]')
    from jsonb_array_elements(p.monitors) with ordinality as listed (shown, place)
    join monitors m on m.customer_id = p.customer_id and m.id = (shown->>'monitor_id')::uuid
    where m.deleted_at is null) as monitors
  from status_pages p`

export const listStatusPages = (sql: Sql, whose: Whose, paging: Paging): Promise<StatusPageRow[]> =>
  sql<StatusPageRow[]>`
    ${rows(sql)} where ${ofCustomer(sql, whose)} and ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`

export async function findStatusPage(sql: Sql, whose: Whose, id: string): Promise<StatusPageRow | undefined> {
  const [row] = await sql<StatusPageRow[]>`${rows(sql)} where id = ${id} and ${ofCustomer(sql, whose)}`
  return row
}

export async function lockStatusPage(sql: Sql, { customer_id, id }: PageKey): Promise<void> {
  await sql`select from status_pages where customer_id = ${customer_id} and id = ${id} for update`
}

export async function saveStatusPage(sql: Sql, page: Omit<StatusPageRow, 'created_at'>): Promise<void> {
  const { customer_id, id, title, published, slug, token, host } = page
  const settings = { title, published, slug, token, host, monitors: sql.json(page.monitors) }
  await sql`
    insert into status_pages ${sql({ customer_id, id, ...settings })}
    on conflict (customer_id, id) do update set ${sql(settings)}`
}

export async function deleteStatusPage(sql: Sql, { customer_id, id }: PageKey): Promise<void> {
  await sql`delete from status_pages where customer_id = ${customer_id} and id = ${id}`
}

/** The pages that are published or have a host name, limited to `ids` unless that is null. */
export const readAddresses = (sql: Sql, ids: string[] | null): Promise<PageAddress[]> =>
  sql<PageAddress[]>`
    select ${addressColumns(sql)} from status_pages
    where (published or host is not null) and ${ids === null ? sql`true` : sql`id = any(${ids}::uuid[])`}`
