import type { ServerState } from '../../../common/wire/server-report.ts'
import { teamId } from '../../core/access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { ofCustomer, olderThan, only, type Paging, type Whose } from '../db/listing.ts'
import type { Tables } from '../tables.ts'
import { closeWarningsOf } from '../warnings/warnings.ts'

type Stored = Tables['reporters']
export type ReporterRow = Pick<Stored, 'id' | 'customer_id' | 'name' | 'created_at' | 'reported_at'> & {
  state: ServerState | null
}

const columns = (sql: Sql) => sql`id, customer_id, name, created_at, reported_at, state`

export const listReporters = (sql: Sql, whose: Whose, paging: Paging): Promise<ReporterRow[]> =>
  sql<ReporterRow[]>`
    select ${columns(sql)} from reporters
    where ${ofCustomer(sql, whose)} and ${olderThan(sql, paging)} and revoked_at is null
    order by id desc limit ${paging.limit + 1}`

export async function findReporter(sql: Sql, whose: Whose, id: string): Promise<ReporterRow | undefined> {
  const [row] = await sql<ReporterRow[]>`
    select ${columns(sql)} from reporters
    where id = ${id} and ${ofCustomer(sql, whose)} and revoked_at is null`
  return row
}

export type MeasuredReporter = Pick<Stored, 'id' | 'name'> & {
  customer_name: string | null
  state: ServerState
  reported_at: number
}

/** Those that have reported. The team's id selects the operator's own. */
export const readMeasuredReporters = (sql: Sql, whose: Whose): Promise<MeasuredReporter[]> =>
  sql<MeasuredReporter[]>`
    select id, name, (select name from customers where id = r.customer_id) as customer_name,
      state, reported_at
    from reporters r
    where ${whose === teamId ? sql`customer_id is null` : ofCustomer(sql, whose)} and state is not null
    order by id`

export async function findReporterId(sql: Sql, tokenHash: string): Promise<string | undefined> {
  const [row] = await sql<Pick<Stored, 'id'>[]>`select id from reporters where token_hash = ${tokenHash}`
  return row?.id
}

export async function insertReporter(
  sql: Sql,
  reporter: Pick<Stored, 'id' | 'customer_id' | 'name' | 'token_hash'>,
): Promise<ReporterRow> {
  return only(await sql<ReporterRow[]>`insert into reporters ${sql(reporter)} returning ${columns(sql)}`)
}

export const revokeReporter = (sql: Sql, id: string): Promise<void> => revoke(sql, sql`id = ${id}`)

export const revokeReportersOf = (sql: Sql, customerId: string): Promise<void> =>
  revoke(sql, sql`customer_id = ${customerId}`)

/** What they reported goes too: a token may be revoked because somebody else has used it. */
async function revoke(sql: Sql, which: Part): Promise<void> {
  const revoked = await sql<Pick<Stored, 'id'>[]>`
    update reporters set revoked_at = now(), token_hash = null, state = null, reported_at = null,
      review_at = now()
    where ${which} and revoked_at is null returning id`
  const ids = revoked.map(({ id }) => id)
  await sql`delete from reported_tests where reporter_id = any(${ids}::uuid[])`
  await sql`delete from queue_samples where reporter_id = any(${ids}::uuid[])`
  await closeWarningsOf(sql, 'reporter', ids, 'reporter_revoked')
}
