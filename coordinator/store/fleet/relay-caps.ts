/** What customers send through the relays of probes, and when they last reached the hourly cap. */

import { relayPerHourDefault } from '../../../common/wire/relay-cap.ts'
import type { RelayLoad } from '../../core/monitors/quotas/relay-cap.ts'
import type { Sql } from '../db/connection.ts'
import { mailKindList } from '../monitors/mail-kinds.ts'
import { relayOf } from './probes.ts'

/** Null `customerIds`: all customers. An unassigned monitor may go to any probe, so it counts for each. */
export const listRelayLoads = (sql: Sql, customerIds: readonly string[] | null): Promise<RelayLoad[]> =>
  sql<RelayLoad[]>`
    select jsonb_build_object('id', p.id, 'name', p.name) as probe,
      jsonb_build_object('id', c.id, 'name', c.name) as customer,
      coalesce((p.health->>'relay_per_hour')::int, ${relayPerHourDefault}) as per_hour, (
        select coalesce(sum(86400::float8 / m.period_s), 0) from monitors m
        where m.customer_id = c.id and m.kind in ${mailKindList(sql)} and m.deleted_at is null
          and m.pause is null
          and m.target->>'host' is null and coalesce(m.target->>'port', '25') = '25'
          and (select coalesce(bool_or(a.probe_id = p.id), true) from assignments a
            where a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
              and a.last_slot is null)) as per_day
    from probes p cross join customers c
    where p.retired_at is null and ${relayOf(sql)} is not null
      and ${customerIds === null ? sql`true` : sql`c.id = any(${customerIds}::uuid[])`}
    order by p.name, c.name`

export async function noteCapped(
  sql: Sql,
  probeId: string,
  cap: { customer_id: string; per_hour: number },
): Promise<void> {
  await sql`update probes set relay_capped_at = now(), relay_capped = ${sql.json(cap)} where id = ${probeId}`
}
