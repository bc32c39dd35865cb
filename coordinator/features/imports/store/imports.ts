/** Imports and their rows. Only the operator can import. */

import type { DiscoveryResult } from '../../../../common/wire/discovery.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import type { KeyScope } from '../../../core/access/roles.ts'
import type { Stack } from '../../../core/monitors/discovery/stacks.ts'
import type { Part, Sql } from '../../../store/db/connection.ts'
import type { Narrowed } from '../../../store/db/narrowed.ts'
import type { DueRows, Selection } from '../../../store/queues/due-rows.ts'
import type { Tables } from '../../../store/tables.ts'
import type { RowOutcome, RowRequest, RowState } from '../core/rows.ts'

type Importer = { key_id: string; scope: KeyScope; customer_id: null; name: string }

export type ImportRecord = Pick<Tables['imports'], 'id' | 'service_level' | 'is_started' | 'created_at'> &
  Narrowed<
    Tables['imports'],
    {
      preset: Preset | null
      ignored_columns: string[]
      ignored_sheets: string[]
      actor: Importer
    }
  >

export type ImportRow = Pick<Tables['import_rows'], 'number' | 'customer' | 'subject'> &
  Narrowed<
    Tables['import_rows'],
    {
      state: RowState
      /** Null if the row could not be read. */
      request: RowRequest | null
      outcome: RowOutcome
    }
  >
export type OpenRow = ImportRow & Pick<Tables['import_rows'], 'import_id'> & { request: RowRequest }

export const isExpiredImport = (sql: Sql): Part => sql`created_at < now() - interval '7 days'`

export async function insertImport(
  sql: Sql,
  {
    id,
    service_level,
    preset,
    ignored_columns,
    ignored_sheets,
    actor,
  }: Omit<ImportRecord, 'is_started' | 'created_at'>,
  rows: readonly ImportRow[],
): Promise<void> {
  await sql`
    insert into imports (id, service_level, preset, ignored_columns, ignored_sheets, actor)
    values (${id}, ${service_level}, ${preset}, ${sql.json(ignored_columns)}, ${sql.json(ignored_sheets)},
      ${sql.json(actor)})`
  await sql`
    insert into import_rows (import_id, number, customer, subject, state, request, outcome)
    select ${id}, r.* from jsonb_to_recordset(${sql.json(rows as never)})
      as r (number int, customer text, subject text, state text, request jsonb, outcome jsonb)`
}

export async function findImport(sql: Sql, id: string): Promise<ImportRecord | undefined> {
  const [row] = await sql<ImportRecord[]>`
    select id, service_level, preset, ignored_columns, ignored_sheets, actor, is_started, created_at
    from imports where id = ${id}`
  return row
}

export const readImportRows = (sql: Sql, id: string) => sql<
  (Omit<ImportRow, 'request'> & { duplicate_of: number | null; domain: string | null; stack: Stack | null })[]
>`
  select number, customer, subject, state, outcome, (request->>'duplicate_of')::int as duplicate_of,
    request->>'domain' as domain, request->>'stack' as stack
  from import_rows where import_id = ${id} order by number`

export async function markStarted(sql: Sql, id: string, actor: Importer): Promise<boolean> {
  const { count } = await sql`
    update imports set is_started = true, actor = ${sql.json(actor)} where id = ${id} and not is_started`
  return count > 0
}

export async function deleteImport(sql: Sql, id: string): Promise<void> {
  await sql`delete from imports where id = ${id}`
}

export const keyOfRow = ({ import_id, number }: OpenRow): string => `${import_id} ${number}`

const rowsWhere = (queue: string, where: (sql: Sql) => Part): DueRows => ({
  queue,
  table: 'import_rows',
  alias: 'r',
  column: null,
  where,
  key: (sql) => sql`r.import_id || ' ' || r.number`,
  nameOf(sql, key) {
    const [id = '', number = ''] = key.split(' ')
    return sql`(
      select concat('row ', number, ' (', subject, ')') from import_rows
      where import_id = ${id} and number = ${Number(number)})`
  },
})

export const queuedRows = rowsWhere('import look-ups', (sql) => sql`r.state = 'queued'`)

/** The rows whose discovery has a report, or will never get one. */
export const discoveredRows = rowsWhere(
  'import proposals',
  (sql) => sql`r.state = 'discovering' and not exists (
    select from discoveries where id = r.discovery_id and report is null and answer_by > now())`,
)

/** The rows to preview or to import. */
export const rowsToApply = rowsWhere(
  'imports',
  (sql) => sql`r.state in ('checking', 'ready')
    and (r.state = 'checking' or r.import_id = any(array(select id from imports where is_started)))`,
)

/**
 * The queued rows, unless a probe was seen recently, or a coordinator has just
 * started and probes may still be reconnecting.
 */
export const claimAbandonedRows = (sql: Sql, { isDue }: Selection) => sql<OpenRow[]>`
  select * from import_rows r where ${isDue} and not exists (
    select from probes where retired_at is null
      and (last_seen_at > now() - interval '2 minutes'
        or exists (select from coordinators where started_at > now() - interval '2 minutes')))
  for update skip locked`

export const claimQueuedRows = (sql: Sql, { isDue }: Selection, limit: number) => sql<OpenRow[]>`
  select * from import_rows r where ${isDue}
  order by import_id, number limit ${limit} for update skip locked`

export async function startRowDiscovery(sql: Sql, row: OpenRow, discoveryId: string): Promise<void> {
  await sql`update discoveries set for_import = true where id = ${discoveryId}`
  await sql`
    update import_rows set state = 'discovering', discovery_id = ${discoveryId}
    where import_id = ${row.import_id} and number = ${row.number}`
}

export type DiscoveredRow = OpenRow & { probe_id: string | null; report: DiscoveryResult | null }

export const claimDiscoveredRows = (sql: Sql, { isDue }: Selection) => sql<DiscoveredRow[]>`
  select r.*, d.probe_id, d.report from import_rows r left join discoveries d on d.id = r.discovery_id
  where ${isDue} for update of r skip locked`

export type RowToApply = OpenRow & Pick<ImportRecord, 'actor' | 'service_level' | 'preset' | 'is_started'>

/** The next row, which is not locked: `lockRow` does that. */
export const nextRowsToApply = (sql: Sql, { isDue }: Selection) => sql<RowToApply[]>`
  select r.*, i.actor, i.service_level, i.preset, i.is_started
  from import_rows r join imports i on i.id = r.import_id
  where ${isDue} order by r.import_id, r.number limit 1`

/** False if the row has left that state, or its import was deleted. */
export async function lockRow(sql: Sql, { import_id, number, state }: OpenRow): Promise<boolean> {
  const rows = await sql`
    select from import_rows where import_id = ${import_id} and number = ${number} and state = ${state}
    for update`
  return rows.length > 0
}

/** `about_ids`: its customer and contact, once it is imported. Their erasure includes the row. */
type Advance = { state: RowState; outcome: RowOutcome; request?: RowRequest; about_ids?: string[] }

/** Does nothing if another coordinator has already changed the row's state. */
export async function advanceRow(
  sql: Sql,
  row: OpenRow,
  { state, outcome, request = row.request, about_ids }: Advance,
): Promise<void> {
  await sql`
    update import_rows
    set state = ${state}, outcome = ${sql.json(outcome)}, request = ${sql.json(request as never)},
      about_ids = ${about_ids ?? null}::uuid[]
    where import_id = ${row.import_id} and number = ${row.number} and state = ${row.state}`
}
