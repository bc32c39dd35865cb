/** Server windows, and the customers' windows through which they apply (core/monitors/server-windows.ts). */
import type { Labels } from '../../core/access/labels.ts'
import type { Schedule } from '../../core/monitors/maintenance.ts'
import {
  type Selector,
  type Share,
  type ShareChanges,
  type StoredShare,
  selectorKey,
} from '../../core/monitors/server-windows.ts'
import type { Part, Sql } from '../db/connection.ts'
import { olderThan, type Paging } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import type { Tables } from '../tables.ts'
import { hasLabels } from './labels.ts'
import { isOnServer, mayStillBeOnServer } from './on-server.ts'

export type ServerWindowRow = Omit<Tables['server_windows'], 'labels' | 'selector' | 'review_at'> &
  Narrowed<Tables['server_windows'], { labels: Labels }> & {
    /** The database's clock when the row was read. */
    now_ms: number
  }

const select = (sql: Sql, rest: Part) => sql<ServerWindowRow[]>`
  select id, name, labels, server, addresses, starts_at, ends_at, monitors, customers,
    clock_timestamp() as now_ms
  from server_windows ${rest}`

const isOpen = (sql: Sql) => sql`(review_at is not null and ends_at > clock_timestamp())`

export function listServerWindows(
  sql: Sql,
  { active, selector }: { active: boolean | undefined; selector: Selector | undefined },
  paging: Paging,
): Promise<ServerWindowRow[]> {
  return select(
    sql,
    sql`where ${olderThan(sql, paging)}
      ${active === undefined ? sql`` : sql`and ${isOpen(sql)} = ${active}`}
      ${selector === undefined ? sql`` : sql`and selector = ${selectorKey(selector)}`}
    order by id desc limit ${paging.limit + 1}`,
  )
}

export const findServerWindow = async (sql: Sql, id: string): Promise<ServerWindowRow | undefined> =>
  (await select(sql, sql`where id = ${id}`))[0]

export async function lockServerWindow(sql: Sql, id: string): Promise<void> {
  await sql`select from server_windows where id = ${id} for no key update`
}

/** Also locks the selector, so that concurrent requests open one window. */
export async function lockOpenWindowOf(sql: Sql, selector: Selector): Promise<ServerWindowRow | undefined> {
  const key = selectorKey(selector)
  await sql`select pg_advisory_xact_lock(hashtext('server windows'), hashtext(${key}))`
  return (await select(sql, sql`where selector = ${key} and ${isOpen(sql)} for no key update`))[0]
}

export const serverWindowsToReview: DueRows = {
  queue: 'server windows',
  table: 'server_windows',
  alias: 'server_windows',
  column: 'review_at',
  key: (sql) => sql`server_windows.id`,
  nameOf: (sql, id) => sql`(select name from server_windows where id = ${id})`,
}

export const claimDueServerWindows = (sql: Sql, { isDue }: Selection): Promise<ServerWindowRow[]> =>
  select(sql, sql`where ${isDue} order by review_at limit 1 for no key update skip locked`)

export async function insertServerWindow(sql: Sql, window: ServerWindowRow): Promise<void> {
  const { id, name, labels, server, addresses, starts_at, ends_at } = window
  await sql`
    insert into server_windows (id, name, labels, server, addresses, selector, starts_at, ends_at)
    values (${id}, ${name}, ${sql.json(labels)}, ${server}, ${addresses}::text[], ${selectorKey(window)},
      ${starts_at}, ${ends_at})`
}

export async function saveServerWindow(
  sql: Sql,
  window: ServerWindowRow,
  reviewMs: number | null,
): Promise<void> {
  await sql`
    update server_windows set ends_at = ${window.ends_at}, monitors = ${window.monitors},
      customers = ${window.customers}, review_at = ${reviewMs}
    where id = ${window.id}`
}

const sharesOf = (sql: Sql, id: string) => sql`server_window_id = ${id} and valid_until is null`

export async function renameServerWindow(sql: Sql, id: string, name: string): Promise<void> {
  await sql`update server_windows set name = ${name} where id = ${id}`
  await sql`update maintenance_windows set name = ${name} where ${sharesOf(sql, id)}`
}

export const readShares = (sql: Sql, id: string) =>
  sql<StoredShare[]>`
    select customer_id, id, version, monitor_ids from maintenance_windows where ${sharesOf(sql, id)}`

/** The monitors that the window should cover now. */
export function selectShares(sql: Sql, { id, labels, server, addresses, now_ms }: ServerWindowRow) {
  const onServer =
    server === null
      ? sql`true`
      : sql`(${isOnServer(sql, [server, ...addresses], now_ms)}
        or m.id in (select unnest(monitor_ids) from maintenance_windows where ${sharesOf(sql, id)})
          and ${mayStillBeOnServer(sql, [server, ...addresses], now_ms)})`
  return sql<Share[]>`
    select m.customer_id, array_agg(m.id order by m.id) as monitor_ids
    from monitors m join customers c on c.id = m.customer_id
    where m.deleted_at is null and c.deleted_at is null and ${hasLabels(sql, labels)} and ${onServer}
    group by m.customer_id`
}

const scheduleOf = ({ starts_at, ends_at }: ServerWindowRow): Schedule => ({
  kind: 'once',
  starts_ms: starts_at,
  ends_ms: ends_at,
})

export async function saveShares(
  sql: Sql,
  window: ServerWindowRow,
  { ended, begun }: ShareChanges,
): Promise<void> {
  const endedIds = ended.map(({ id }) => id)
  await sql`
    update maintenance_windows set valid_until = now()
    -- With "is true" the ids are hashed. The planner expects few of these new rows, and would loop over both.
    where ${sharesOf(sql, window.id)} and (id in (select unnest(${endedIds}::uuid[]))) is true`
  await sql`
    insert into maintenance_windows (customer_id, id, version, monitor_ids, name, schedule, server_window_id)
    select customer_id, id, version, monitor_ids, ${window.name}, ${sql.json(scheduleOf(window))},
      ${window.id}
    from jsonb_populate_recordset(null::maintenance_windows, ${sql.json(begun)})`
}

/** A new end in the future changes nothing of the past, so it needs no new versions. */
export async function rescheduleShares(sql: Sql, window: ServerWindowRow): Promise<void> {
  await sql`
    update maintenance_windows set schedule = ${sql.json(scheduleOf(window))}
    where ${sharesOf(sql, window.id)}`
}
