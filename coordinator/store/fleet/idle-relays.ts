/** Only using a relay shows that it works again, and a probe whose relay fails loses its monitors. */
import { retryUrgentMs } from '../../core/fleet/handover.ts'
import type { Sql } from '../db/connection.ts'
import type { NewJob } from '../incidents/evaluation.ts'
import { kindsWith } from '../monitors/mail-kinds.ts'
import { isConnected } from './probes.ts'

/** For each such probe that is due for another try, a monitor that it used to test through the relay. */
export function findIdleRelays(sql: Sql): Promise<Omit<NewJob, 'id'>[]> {
  const isRelayed = sql`a.plan->>'kind' in ${kindsWith(sql, 'sender', 'probe')}
    and not a.plan->'target' ? 'host' and coalesce(a.plan#>>'{target,port}', '25') = '25'`
  return sql<Omit<NewJob, 'id'>[]>`
    select p.id as probe_id, a.customer_id, a.monitor_id
    from probes p
    cross join lateral (
      select a.* from assignments a
      join monitors m on m.customer_id = a.customer_id and m.id = a.monitor_id
      where a.probe_id = p.id and ${isRelayed} and m.deleted_at is null and m.pause is null
        and a.generation >= m.target_generation
      order by a.last_slot is not null limit 1) a
    where 'relay_failing' = any(p.impairments) and p.retired_at is null and ${isConnected(sql)}
      and a.last_slot is not null
      and not exists (
        select from jobs where probe_id = p.id and cause = 'test_now'
          and created_at > now() - ${retryUrgentMs} * interval '1 millisecond')`
}
