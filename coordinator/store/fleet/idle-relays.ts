/** Only using a relay shows that it works again, and a probe whose relay fails loses its monitors. */
import { retryUrgentMs } from '../../core/fleet/handover.ts'
import type { Sql } from '../db/connection.ts'
import type { NewJob } from '../evaluation/evaluation.ts'
import { kindsWith } from '../monitors/mail-kinds.ts'
import { isConnected } from './probes.ts'

/**
 * For each such probe that is due for another try, a monitor to test. Its former monitors take turns, because
 * the relay may refuse only one recipient. Without any, it borrows one that is not failing at the same relay.
 */
export function findIdleRelays(sql: Sql): Promise<Omit<NewJob, 'id'>[]> {
  const relayed = sql`assignments a
    join monitors m on m.customer_id = a.customer_id and m.id = a.monitor_id
    where m.kind in ${kindsWith(sql, 'sender', 'probe')} and not m.target ? 'host'
      and coalesce(m.target->>'port', '25') = '25' and m.deleted_at is null and m.pause is null`
  return sql<Omit<NewJob, 'id'>[]>`
    select p.id as probe_id, a.customer_id, a.monitor_id
    from (
      select id, health#>>'{abilities,relay}' as relay from probes p
      where 'relay_failing' = any(impairments) and retired_at is null and ${isConnected(sql)}
        and not exists (
          select from jobs where probe_id = p.id and cause = 'test_now'
            and created_at > now() - ${retryUrgentMs} * interval '1 millisecond')
        and not exists (select from ${relayed} and a.probe_id = p.id and a.last_slot is null) offset 0) p
    cross join lateral (
      (select a.customer_id, a.monitor_id from ${relayed} and a.probe_id = p.id
        order by (
          select max(created_at) from jobs
          where probe_id = p.id and monitor_id = a.monitor_id and cause <> 'routes') nulls first
        limit 1)
      union all (
        select a.customer_id, a.monitor_id from ${relayed} and a.last_slot is null
          and a.probe_id not in (
            select id from probes
            where 'relay_failing' = any(impairments) and health#>>'{abilities,relay}' = p.relay)
        limit 1)
      limit 1) a`
}
