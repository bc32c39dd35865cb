/** The monitors' recent refused forwards (core/monitors/forwards/refusals.ts). */
import { type AlikeRefusals, isMailboxFault, type Refusal } from '../../core/monitors/forwards/refusals.ts'
import type { Sql } from '../db/connection.ts'
import { domainMxOf } from '../domains/domain-mx.ts'
import type { OfMonitor } from '../warnings/reviews.ts'

export async function saveRefusals(sql: Sql, refusals: readonly (OfMonitor & Refusal)[]): Promise<void> {
  const newest = [...new Map(refusals.map((one) => [one.monitor_id, one])).values()]
  await sql`
    insert into forward_refusals (customer_id, monitor_id, likeness, response, sender, until_at)
    select m.customer_id, m.id, likeness, response,
      coalesce(client, split_part(${domainMxOf(sql)}->>0, ' ', 2),
        split_part(m.target->>'address', '@', 2), ''),
      now() + (m.period_s + m.timeout_s + 60) * interval '1 second'
    from jsonb_to_recordset(${sql.json(newest)})
      as r (customer_id uuid, monitor_id uuid, likeness text, response text, client text)
    join monitors m on m.customer_id = r.customer_id and m.id = r.monitor_id
    order by m.id
    on conflict (monitor_id) do update set likeness = excluded.likeness, response = excluded.response,
      sender = excluded.sender, until_at = excluded.until_at`
}

/** Those that are the mailbox's fault, the most frequent first. `sql` must see all customers. */
export async function listSharedRefusals(sql: Sql): Promise<AlikeRefusals[]> {
  const groups = await sql<AlikeRefusals[]>`
    with of_customer as (
      select distinct on (likeness, customer_id) * from forward_refusals where until_at > now()),
    of_server as (
      select likeness, min(response) as response, count(*) from of_customer group by likeness, sender)
    select likeness, min(response) as response, sum(count)::int as customers,
      max(count)::int as on_one_server,
      (select count(distinct customer_id)::int from monitors
        where kind = 'forward' and deleted_at is null and pause is null) as of_all
    from of_server group by likeness having count(*) > 1
    order by customers desc, likeness`
  return groups.filter(isMailboxFault)
}

/** For the monitors that were warned before the others were refused too. */
export async function requestReviewsOfRefused(sql: Sql, likenesses: string[]): Promise<void> {
  await sql`
    insert into finding_reviews (customer_id, monitor_id)
    select r.customer_id, r.monitor_id from forward_refusals r
    join findings f on f.monitor_id = r.monitor_id and f.kind = 'forward_refused' and f.closed_at is null
    where r.likeness = any(${likenesses}::text[])
      and not exists (select from finding_reviews q where q.monitor_id = r.monitor_id and q.due_at <= now())`
}
