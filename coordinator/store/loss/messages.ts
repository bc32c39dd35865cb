/** The messages that a monitor has sent, and what became of them. */
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import type { SentMessage } from '../../core/loss/messages.ts'
import { type Contacted, serverOf } from '../../core/monitors/servers.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { domainMxOf } from '../domains/domain-mx.ts'
import type { ClaimedMonitor } from '../evaluation/evaluation.ts'
import { latestOfMonitor } from '../history/result-rows.ts'
import { ofTarget } from '../monitors/monitor-columns.ts'
import type { OfMonitor } from '../warnings/reviews.ts'

export type StoredMessage = SentMessage & { outcome: Outcome; detail: ResultDetail }

/** The newest `count` to the present target that passed or had one of these `failures`, oldest first. */
export async function readSentMessages(
  sql: Sql,
  { customer_id, monitor_id, target_generation }: ClaimedMonitor,
  count: number,
  failures: readonly Outcome[] = ['timeout'],
): Promise<StoredMessage[]> {
  const wanted = sql`r.outcome = any(${['ok', 'slow', ...failures]}::text[])
    and ${ofTarget(sql, sql`r`, sql`${target_generation}`)}`
  const [rows, targets] = await Promise.all([
    sql<Omit<StoredMessage, 'mx' | 'server' | 'server_name'>[]>`
      select r.id as test_id, r.probe_id, r.region, r.outcome, r.detail,
        coalesce(r.rtt_ms, late.rtt_ms) as rtt_ms,
        least(r.started_at + ${clockCorrection(sql, 'r')}, r.ingested_at) as sent_ms,
        case when r.outcome in ('ok', 'slow') or late.rtt_ms is not null then 'arrived'
          -- Its reply would go to an address that the probe no longer reads.
          when r.outcome = 'timeout' and missing.status is distinct from 'lost'
            and r.started_at < (select return_address_since from probes where id = r.probe_id) then 'excluded'
          else coalesce(missing.status, 'unverified') end as status
      from ${latestOfMonitor(sql, { customer_id, id: monitor_id }, count, wanted)} r
      left join lateral (
        select rtt_ms from late_returns
        where r.outcome = 'timeout' and customer_id = r.customer_id and test_id = r.id offset 0) late on true
      left join lateral (
        select status from missing_messages
        where r.outcome not in ('ok', 'slow') and customer_id = r.customer_id and test_id = r.id
        offset 0) missing on true
      where r.ingested_at >= (select losses_since from history)
      order by sent_ms, r.id`,
    sql<Contacted[]>`
      select (m.target->>'port')::int as port, ${domainMxOf(sql)} as domain_mx from monitors m
      where m.customer_id = ${customer_id} and m.id = ${monitor_id}`,
  ])
  const target = only(targets)
  return rows.map((row) => ({
    ...row,
    ...serverOf([{ ...row.detail, ...target }]),
    mx: row.detail.relay === undefined ? (row.detail.mx?.toLowerCase() ?? null) : null,
  }))
}

export async function saveMissingMessages(
  sql: Sql,
  { customer_id, monitor_id }: OfMonitor,
  messages: readonly SentMessage[],
): Promise<void> {
  if (messages.length === 0) return
  const rows = messages.map(({ test_id, sent_ms, mx, status }) => ({ test_id, sent_ms, mx, status }))
  await sql`
    insert into missing_messages (customer_id, monitor_id, test_id, sent_at, mx, status)
    select ${customer_id}, ${monitor_id}, test_id, to_timestamp(sent_ms / 1000), mx, status
    from jsonb_to_recordset(${sql.json(rows)}) as r (test_id uuid, sent_ms float8, mx text, status text)
    on conflict (customer_id, test_id) do update set status = excluded.status`
}

/** For late replies, which may come when a review no longer reads their message. */
export async function deleteMissingMessages(
  sql: Sql,
  tests: readonly { customer_id: string; test_id: string }[],
): Promise<void> {
  if (tests.length === 0) return
  await sql`
    delete from missing_messages where (customer_id, test_id) in (
      select * from unnest(${tests.map(({ customer_id }) => customer_id)}::uuid[],
        ${tests.map(({ test_id }) => test_id)}::uuid[]))`
}
