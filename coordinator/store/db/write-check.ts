/** Whether this process can write to its database. It touches no row that anybody else could have locked. */
import type { SqlPool } from './connection.ts'

/** `pool`: one connection of its own, so that busy pools do not delay it. */
export const checkWrite = (pool: SqlPool): Promise<void> =>
  pool.begin(async (sql) => {
    // Nobody ever sees the row, but its commit must reach the log and any synchronous standby.
    const [row] = await sql<[{ id: string; may_create: boolean; is_created: boolean }]>`
      insert into coordinators (id, started_at, seen_at) values (gen_random_uuid(), now(), now())
      returning id, has_database_privilege(current_database(), 'temporary') as may_create,
        to_regclass('pg_temp.write_check') is not null as is_created`
    await sql`delete from coordinators where id = ${row.id}`
    if (!row.may_create) return
    // That row fits into existing pages on a full disk too. This table is truncated by each commit, so each
    // insert needs new space.
    if (!row.is_created) await sql`create temporary table write_check () on commit delete rows`
    await sql`insert into pg_temp.write_check default values`
  })
