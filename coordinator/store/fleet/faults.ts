/** The current faults of the installation, and the messages about them. */
import { storable } from '../../../common/storable.ts'
import type { Fault, FaultReport } from '../../core/operations/faults.ts'
import type { Sql } from '../db/connection.ts'

/** Locks them until the commit, so that only one coordinator reports a change. */
export async function lockFaults(sql: Sql): Promise<Fault[]> {
  await sql`select pg_advisory_xact_lock(hashtext('installation faults'))`
  return await sql<Fault[]>`
    select id, kind, subject, name, text, since_at as since_ms, seen_at as seen_ms, gone_at as gone_ms
    from installation_faults order by id`
}

export const readFaultReports = (sql: Sql): Promise<FaultReport[]> =>
  sql<FaultReport[]>`
    select distinct on (f.id, address) f.id as fault_id, address, created_at as written_ms,
      (state = 'failed' and doubts = 0 or state = 'accepted' and delivery = 'failed') is true as has_failed
    from installation_faults f join pages p on p.kind = 'fault' and p.facts->>'fault_id' = f.id::text
    order by f.id, address, created_at desc`

export async function replaceFaults(sql: Sql, faults: Fault[]): Promise<void> {
  await sql`delete from installation_faults`
  await sql`
    insert into installation_faults (id, kind, subject, name, text, since_at, seen_at, gone_at)
    select id, kind, subject, name, text, to_timestamp(since_ms / 1000), to_timestamp(seen_ms / 1000),
      to_timestamp(gone_ms / 1000)
    from jsonb_to_recordset(${sql.json(storable(faults))})
      as f (id uuid, kind text, subject text, name text, text text, since_ms float8, seen_ms float8,
        gone_ms float8)`
}
