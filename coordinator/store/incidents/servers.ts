/** The server that an incident's failed tests connected to. */
import type { VoteView } from '../../core/evaluation/evidence.ts'
import { type Contacted, serverOf } from '../../core/monitors/servers.ts'
import type { Sql } from '../db/connection.ts'
import { resultById } from '../history/result-rows.ts'

/** The MX records of the domain of `monitors m`, as last checked. */
export const domainMxOf = (sql: Sql) => sql`(
  select jsonb_path_query_first(d.records, '$[*] ? (@.kind == "mx").values')
  from domain_monitors l join domains d on d.id = l.domain_id
  where l.customer_id = m.customer_id and l.monitor_id = m.id)`

export async function readServer(sql: Sql, customerId: string, votes: readonly VoteView[]) {
  const ids = votes.flatMap(({ vote, test_id }) => (vote === 'pass' ? [] : (test_id ?? [])))
  const rows = await sql<{ test: Contacted }[]>`
    select r.detail || jsonb_build_object('port', coalesce(r.detail->'port', m.target->'port'),
      'domain_mx', case when r.detail ? 'relay' then ${domainMxOf(sql)} end) as test
    from unnest(${ids}::uuid[]) as wanted (id)
    cross join lateral ${resultById(sql, customerId, sql`wanted.id`)} r
    join monitors m on m.customer_id = r.customer_id and m.id = r.monitor_id`
  return serverOf(rows.map(({ test }) => test))
}
