import type { Sql } from '../../../store/db/connection.ts'
import { ofCustomer, olderThan, only, type Paging, type Whose } from '../../../store/db/listing.ts'
import type { Tables } from '../../../store/tables.ts'
import type { Update } from '../core/updates.ts'
import type { PageKey } from './pages.ts'

export type StatusUpdateRow = Update & Pick<Tables['status_updates'], 'customer_id' | 'id' | 'status_page_id'>

/** Per page. The oldest are deleted, because rejecting a new update would silence a page during an outage. */
export const updatesKeptMax = 500

export const listStatusUpdates = (
  sql: Sql,
  whose: Whose,
  paging: Paging,
  { status_page_id, incident_id }: { status_page_id?: string; incident_id?: string },
): Promise<StatusUpdateRow[]> =>
  sql<StatusUpdateRow[]>`
    select * from status_updates
    where ${ofCustomer(sql, whose)} and ${olderThan(sql, paging)}
      and ${status_page_id === undefined ? sql`true` : sql`status_page_id = ${status_page_id}`}
      and ${incident_id === undefined ? sql`true` : sql`incident_id = ${incident_id}`}
    order by id desc limit ${paging.limit + 1}`

/** Oldest first. */
export const updatesOfPage = (sql: Sql, { customer_id, id }: PageKey): Promise<StatusUpdateRow[]> =>
  sql<StatusUpdateRow[]>`
    select * from status_updates where customer_id = ${customer_id} and status_page_id = ${id}
    order by created_at`

export async function findStatusUpdate(
  sql: Sql,
  whose: Whose,
  id: string,
): Promise<StatusUpdateRow | undefined> {
  const [row] = await sql<StatusUpdateRow[]>`
    select * from status_updates where id = ${id} and ${ofCustomer(sql, whose)}`
  return row
}

export async function insertStatusUpdate(
  sql: Sql,
  update: Omit<StatusUpdateRow, 'created_at'>,
): Promise<StatusUpdateRow> {
  const ofPage = sql`customer_id = ${update.customer_id} and status_page_id = ${update.status_page_id}`
  await sql`
    delete from status_updates where ${ofPage} and id in (
      select id from status_updates where ${ofPage} order by id desc offset ${updatesKeptMax - 1})`
  return only(await sql<StatusUpdateRow[]>`insert into status_updates ${sql(update)} returning *`)
}

export async function reviseStatusUpdate(sql: Sql, update: StatusUpdateRow): Promise<void> {
  await sql`
    update status_updates set state = ${update.state}, text = ${update.text}
    where customer_id = ${update.customer_id} and id = ${update.id}`
}

export async function deleteStatusUpdate(sql: Sql, { customer_id, id }: StatusUpdateRow): Promise<void> {
  await sql`delete from status_updates where customer_id = ${customer_id} and id = ${id}`
}

export async function monitorOfIncident(
  sql: Sql,
  customerId: string,
  id: string,
): Promise<string | undefined> {
  const [row] = await sql<Pick<Tables['incidents'], 'monitor_id'>[]>`
    select monitor_id from incidents where customer_id = ${customerId} and id = ${id}`
  return row?.monitor_id
}
