/** Replies to an incident's tests that arrived after the tests had ended. */

import { type Key, keyTable, rowsFor } from '../db/batch.ts'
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

/** Late returns of the tests behind each incident that are not in its log yet. */
export const listUnloggedReturns = (sql: Sql, incidents: readonly Key[]) =>
  rowsFor(
    incidents,
    () => sql<(LateReturnRow & { place: number })[]>`
      select w.place, its.* from ${keyTable(sql, incidents)}
      cross join lateral (
        select late.test_id, late.probe_id, v.vote->>'region' as region, late.returned_at, late.rtt_ms,
          late.stamp_at
        from incidents i
        cross join lateral jsonb_array_elements(i.vantages) as v (vote)
        cross join lateral (
          select * from late_returns
          where customer_id = i.customer_id and test_id = (v.vote->>'test_id')::uuid offset 0) late
        where i.customer_id = w.customer_id and i.id = w.id and late.monitor_id = i.monitor_id
          and late.probe_id = (v.vote->>'probe_id')::uuid
          and not exists (
            select from incident_events e
            where e.customer_id = i.customer_id and e.incident_id = i.id and e.type = 'returned_late'
              and e.detail->>'test_id' = late.test_id::text)
        offset 0) its
      order by its.returned_at, its.test_id`,
  )
