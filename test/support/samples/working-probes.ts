import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { addProbe } from './records.ts'

/** Three independent locations that send follow-up tests, and stay online without heartbeats. */
export async function addWorkingProbes(sql: Sql): Promise<void> {
  for (const region of ['ap', 'eu', 'us']) await addProbe(sql, region)
  await sql`update probes set last_seen_at = now() + interval '1 day'`
}
