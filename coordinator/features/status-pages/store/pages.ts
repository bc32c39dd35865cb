import type { Sql } from '../../../store/db/connection.ts'
import { readConsequences } from '../../../store/db/consequences.ts'
import { ofCustomer, olderThan, type Paging, type Whose } from '../../../store/db/listing.ts'
import type { Narrowed } from '../../../store/db/narrowed.ts'
import type { Tables } from '../../../store/tables.ts'
import type { Addressed } from '../core/address.ts'
import type { FormerListing, Listing } from '../core/listings.ts'

export type PageKey = Pick<Tables['status_pages'], 'customer_id' | 'id'>
export type PageAddress = PageKey & Addressed & Pick<Tables['status_pages'], 'published'>
export type StatusPageRow = PageAddress &
  Pick<Tables['status_pages'], 'title' | 'created_at'> &
  Narrowed<Tables['status_pages'], { monitors: Listing[] }>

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

/** Oldest first. A deleted monitor stays in the column `monitors` until the page is saved again. */
export const readFormerListings = (sql: Sql, { customer_id, id }: PageKey): Promise<FormerListing[]> =>
  sql<FormerListing[]>`
    select l.monitor_id, l.name,
      coalesce(l.until_ms, floor(extract(epoch from m.deleted_at) * 1000)) as until_ms
    from status_pages p
    cross join jsonb_to_recordset(p.former_listings || p.monitors)
      as l (monitor_id uuid, name text, until_ms float8)
    join monitors m on m.customer_id = p.customer_id and m.id = l.monitor_id
    where p.customer_id = ${customer_id} and p.id = ${id}
      and (l.until_ms is not null or m.deleted_at is not null)
    order by 3`

export async function saveFormerListings(sql: Sql, page: PageKey, listings: FormerListing[]): Promise<void> {
  await sql`
    update status_pages set former_listings = ${sql.json(listings)}
    where customer_id = ${page.customer_id} and id = ${page.id}`
}

export async function deleteStatusPage(sql: Sql, { customer_id, id }: PageKey): Promise<void> {
  await sql`delete from status_pages where customer_id = ${customer_id} and id = ${id}`
}

/** The pages that are published or have a host name, limited to `ids` unless that is null. */
export const readAddresses = (sql: Sql, ids: string[] | null): Promise<PageAddress[]> =>
  sql<PageAddress[]>`
    select ${addressColumns(sql)} from status_pages
    where (published or host is not null) and ${ids === null ? sql`true` : sql`id = any(${ids}::uuid[])`}`

export const pagesOfCustomer = (sql: Sql, customerId: string) =>
  sql`select title from status_pages where customer_id = ${customerId}`

/** `isAlone`: the page lists no other monitor. */
export const pagesListing = (
  sql: Sql,
  customerId: string,
  monitorId: string,
  { isAlone }: { isAlone: boolean },
) =>
  sql`
    select title from (${rows(sql)} where customer_id = ${customerId}) page
    where monitors @> ${sql.json([{ monitor_id: monitorId }])}
      and (jsonb_array_length(monitors) = 1) = ${isAlone}`

export const dependentsOfStatusPage = (sql: Sql, id: string) =>
  readConsequences(sql, {
    deleted_updates: sql`select title from status_updates where status_page_id = ${id}`,
  })
