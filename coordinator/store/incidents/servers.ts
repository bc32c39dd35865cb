/** The server that the failed tests of an incident spoke to. */
import type { VoteView } from '../../core/judgement/evidence.ts'
import { type Contacted, serverOf } from '../../core/servers.ts'
import type { Sql } from '../db/connection.ts'

export async function readServer(sql: Sql, customerId: string, votes: readonly VoteView[]) {
  const ids = votes.flatMap(({ vote, test_id }) => (vote === 'pass' ? [] : (test_id ?? [])))
  const rows = await sql<{ test: Contacted }[]>`
    select r.detail || jsonb_build_object('port', coalesce(r.detail->'port', m.target->'port')) as test
    from results r join monitors m on m.customer_id = r.customer_id and m.id = r.monitor_id
    where r.customer_id = ${customerId} and r.id = any(${ids}::uuid[])`
  return serverOf(rows.map(({ test }) => test))
}
