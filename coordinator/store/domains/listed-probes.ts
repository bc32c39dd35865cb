import type { Part, Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'
import { isBad, sendingAddresses } from './schedule.ts'

export type ListedProbe = Pick<Tables['probes'], 'id' | 'name'> & { listings: string }

const columns = (sql: Sql): Part => sql`p.id, p.name, (
  select string_agg(tally#>>'{problem,seen,detail}', ' ') from jsonb_array_elements(d.tallies) tally)
  as listings`

const isListed = (sql: Sql): Part =>
  sql`p.id = d.probe_id and p.retired_at is null and ${isBad(sql, sql`d.summary`)}`

export async function addProbeChecks(sql: Sql): Promise<void> {
  await sql`
    insert into domains (probe_id, name, due_at)
    select id, lower(split_part(return_address, '@', 2)), now() from probes p
    where ${sendingAddresses(sql)} is not null and not exists (select from domains where probe_id = p.id)
    on conflict do nothing`
}

export const listListedProbes = (sql: Sql): Promise<ListedProbe[]> =>
  sql<ListedProbe[]>`select ${columns(sql)} from domains d, probes p where ${isListed(sql)} order by p.name`

/** The blocklisted probes that have not been reported to the operator within the last day. */
export const claimListedProbes = (sql: Sql): Promise<ListedProbe[]> =>
  sql<ListedProbe[]>`
    update domains d set alerted_at = now() from probes p
    where ${isListed(sql)} and coalesce(d.alerted_at < now() - interval '1 day', true)
    returning ${columns(sql)}`
