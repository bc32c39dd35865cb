import type { Sql } from '../db/connection.ts'
import { sendingAddresses } from './schedule.ts'

export async function addProbeChecks(sql: Sql): Promise<void> {
  await sql`
    insert into domains (probe_id, name, due_at)
    select id, lower(split_part(return_address, '@', 2)), now() from probes p
    where ${sendingAddresses(sql)} is not null and not exists (select from domains where probe_id = p.id)
    on conflict do nothing`
}
