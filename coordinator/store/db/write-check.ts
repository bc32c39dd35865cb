/** Checks that this process can write to its database. It touches no row that others could have locked. */
import type { SqlPool } from './connection.ts'

/**
 * `pool` is a dedicated connection, so that busy pools do not delay the check. Returns the server's start
 * time, which identifies the server even behind a proxy.
 */
export const checkWrite = (pool: SqlPool): Promise<string> =>
  pool.begin(async (sql) => {
    // The row is never visible, but its commit must reach the WAL and any synchronous standby.
    const [row] = await sql<[{ id: string; started: string; may_create: boolean; is_created: boolean }]>`
      insert into coordinators (id, started_at, seen_at) values (gen_random_uuid(), now(), now())
      returning id, pg_postmaster_start_time()::text as started,
        has_database_privilege(current_database(), 'temporary') as may_create,
        to_regclass('pg_temp.write_check') is not null as is_created`
    const removed = sql`delete from coordinators where id = ${row.id}`
    if (!row.may_create) return await removed.then(() => row.started)
    // That row fits into existing pages even on a full disk. This table is truncated by each commit, so each
    // insert needs new space.
    if (!row.is_created) {
      await sql`create temporary table write_check () on commit delete rows`
      // A session drops the table when it ends. If that commit waited for a standby that is gone, no signal
      // would end the wait, and a demoted primary could never shut down and rejoin its cluster.
      await sql`set synchronous_commit = local`
    }
    await Promise.all([
      removed,
      sql`set local synchronous_commit to default`,
      sql`insert into pg_temp.write_check default values`,
    ])
    return row.started
  })
