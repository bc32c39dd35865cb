import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'
import { isBad, sendingAddresses } from './schedule.ts'

export type ListedProbe = Pick<Tables['probes'], 'id' | 'name'> & { domain_id: string; listings: string }

export async function addProbeChecks(sql: Sql): Promise<void> {
  await sql`
    insert into domains (probe_id, name, due_at)
    select id, lower(split_part(return_address, '@', 2)), now() from probes p
    where ${sendingAddresses(sql)} is not null and not exists (select from domains where probe_id = p.id)
    on conflict do nothing`
}

export const listListedProbes = (sql: Sql): Promise<ListedProbe[]> =>
  sql<ListedProbe[]>`
    select p.id, p.name, d.id as domain_id, (
      select string_agg(tally#>>'{problem,seen,detail}', ' ') from jsonb_array_elements(d.tallies) tally)
      as listings
    from domains d join probes p on p.id = d.probe_id
    where p.retired_at is null and ${isBad(sql, sql`d.summary`)}
    order by p.name`
