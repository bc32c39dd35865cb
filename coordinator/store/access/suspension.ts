import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

export type Suspension = Pick<Tables['customers'], 'suspended_at' | 'suspension_notice'>

/** Null lifts it. */
export async function saveSuspension(sql: Sql, id: string, state: { notice: string | null } | null) {
  await sql`
    update customers set suspension_notice = ${state?.notice ?? null},
      suspended_at = ${state === null ? null : sql`coalesce(suspended_at, now())`}
    where id = ${id}`
}

export async function readSuspension(sql: Sql, id: string): Promise<Suspension | undefined> {
  const [row] = await sql<Suspension[]>`
    select suspended_at, suspension_notice from customers where id = ${id} and suspended_at is not null`
  return row
}

/** Those of the customers that are suspended. None is suspended or lifted until the transaction ends. */
export async function lockSuspended(sql: Sql, ids: string[]): Promise<Set<string>> {
  const rows = await sql<{ id: string; is_suspended: boolean }[]>`
    select id, suspended_at is not null as is_suspended from customers where id = any(${ids}::uuid[])
    order by id for key share`
  return new Set(rows.filter(({ is_suspended }) => is_suspended).map(({ id }) => id))
}
