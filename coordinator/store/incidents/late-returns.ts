/** Replies to an incident's tests that arrived after the tests had ended. */
import type { Sql } from '../db/connection.ts'
import type { Tables } from '../tables.ts'

export type LateReturnRow = Pick<
  Tables['late_returns'],
  'test_id' | 'probe_id' | 'returned_at' | 'rtt_ms'
> & {
  region: string
  /** By the responder's clock. */
  stamp_at: Tables['late_returns']['stamp_at']
}

/** Late returns of the tests behind the incident that are not in its log yet. */
export function listUnloggedReturns(
  sql: Sql,
  customerId: string,
  incidentId: string,
): Promise<LateReturnRow[]> {
  return sql<LateReturnRow[]>`
    select late.test_id, late.probe_id, v.vote->>'region' as region, late.returned_at, late.rtt_ms,
      late.stamp_at
    from incidents i
    cross join lateral jsonb_array_elements(i.vantages) as v (vote)
    join late_returns late on late.customer_id = i.customer_id and late.test_id = (v.vote->>'test_id')::uuid
      and late.monitor_id = i.monitor_id and late.probe_id = (v.vote->>'probe_id')::uuid
    where i.customer_id = ${customerId} and i.id = ${incidentId}
      and not exists (
        select from incident_events e
        where e.customer_id = i.customer_id and e.incident_id = i.id and e.type = 'returned_late'
          and e.detail->>'test_id' = late.test_id::text)
    order by late.returned_at, late.test_id`
}
