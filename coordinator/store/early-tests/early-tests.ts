/** The queue of monitors that wait for an early test, and which locations may be asked for one. */
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type { Timed } from '../../../common/follow-up.ts'
import { relayPerHourDefault } from '../../../common/wire/relay-cap.ts'
import { type Concerned, lateMsMax } from '../../core/early-tests/pace.ts'
import { monitorTable, type OfMonitor } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import { relayOf } from '../fleet/probes.ts'
import { resultsOfMonitor, startedSince } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { ofTarget } from '../monitors/monitor-columns.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'

/** A monitor that was asked for a confirmation this recently gets no early test. A sign rests as long. */
export const restMs = 10 * minuteMs
/** However often a sign comes, a monitor gets six early tests in a row, and then one in this time. */
const costMs = 4 * hourMs
const creditMs = 5 * costMs

export async function queueEarlyTests(
  sql: Sql,
  tests: readonly (Concerned & { due_ms: number })[],
  signMs: number,
) {
  if (tests.length === 0) return
  await sql`
    insert into early_tests as e (customer_id, monitor_id, server, sign_at, due_at)
    select customer_id, monitor_id, server, to_timestamp(${signMs}::float8 / 1000),
      to_timestamp(due_ms / 1000)
    from jsonb_to_recordset(${sql.json([...tests])})
      as t (customer_id uuid, monitor_id uuid, server text, due_ms float8)
    order by monitor_id
    on conflict (customer_id, monitor_id) do update
    set server = excluded.server, sign_at = excluded.sign_at, due_at = excluded.due_at where e.due_at is null`
}

export const earlyTestsToOrder: DueRows = {
  queue: 'early tests',
  table: 'early_tests',
  alias: 'e',
  column: 'due_at',
  key: (sql) => sql`e.monitor_id`,
  nameOf: monitorName,
}

export type DueEarlyTest = OfMonitor &
  Timed & {
    /** It is on time, and the monitor has had no pass since the sign, and not too many early tests. */
    is_wanted: boolean
    /** When a confirmation that is under way began, at the latest. */
    confirming_ms: number | null
    now_ms: number
  }

/** For jobs `j` of `monitors m`. */
const isRecentConfirmation = (sql: Sql) => sql`
  j.monitor_id = m.id and j.cause = 'confirm' and ${ofTarget(sql, sql`j`, sql`m.target_generation`)}
  and j.created_at > now() - ${restMs} * interval '1 ms'`

export function claimDueEarlyTests(sql: Sql, { isDue }: Selection) {
  const monitor = { customer_id: sql`due.customer_id`, monitor_id: sql`due.monitor_id` }
  const isPassSince = sql`${isPassed(sql, 'r')} and ${startedSince(sql, sql`due.sign_at`)}`
  return sql<DueEarlyTest[]>`
    with due as (select * from early_tests e where ${isDue} order by due_at limit 500 for update skip locked)
    select due.customer_id, due.monitor_id, case when m.follow_up then m.overdue_s end as overdue_s, m.slow_s,
      m.timeout_s, now() as now_ms,
      due.due_at >= now() - ${lateMsMax} * interval '1 ms' and m.pause is null and m.deleted_at is null
        and due.spent_until <= now() + ${creditMs} * interval '1 ms'
        and not exists (select from ${resultsOfMonitor(sql, monitor, isPassSince)} r) as is_wanted,
      coalesce((
        select max(j.created_at) from assignments a join jobs j on j.probe_id = a.probe_id
        where a.customer_id = m.customer_id and a.monitor_id = m.id and ${isRecentConfirmation(sql)}), (
        -- A lone location confirms a failure without a job.
        select now() from monitor_states s
        where s.customer_id = m.customer_id and s.monitor_id = m.id and s.decision = 'suspected')
      ) as confirming_ms
    from due join monitors m on m.customer_id = due.customer_id and m.id = due.monitor_id`
}

type Finished = OfMonitor & { was_ordered: boolean; decided_ms: number | null }

export async function finishEarlyTests(sql: Sql, tests: readonly Finished[]): Promise<void> {
  await sql`
    update early_tests e set due_at = null, server = '',
      decided_at = coalesce(to_timestamp(t.decided_ms / 1000), decided_at),
      spent_until = greatest(spent_until, now()) + t.was_ordered::int * ${costMs} * interval '1 ms'
    from jsonb_to_recordset(${sql.json([...tests])})
      as t (customer_id uuid, monitor_id uuid, was_ordered boolean, decided_ms float8)
    where e.customer_id = t.customer_id and e.monitor_id = t.monitor_id`
}

/**
 * The locations of these monitors, if they are healthy and were not just asked for a confirmation. A relay
 * keeps a third of its hourly cap for confirmations, and early tests leave half of that.
 */
export async function listRestedLocations(sql: Sql, monitors: readonly OfMonitor[]) {
  if (monitors.length === 0) return []
  return await sql<(OfMonitor & { probe_id: string })[]>`
    with rested as (
      select a.customer_id, a.monitor_id, a.probe_id,
        row_number() over (partition by a.customer_id, a.probe_id order by a.monitor_id) as place
      from ${monitorTable(sql, monitors)}
      join monitors m on m.customer_id = w.customer_id and m.id = w.monitor_id
      join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
      join assignments a on a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
        and a.last_slot is null
      where m.pause is null and m.deleted_at is null and s.decision in ('up', 'slow') and not exists (
        select from jobs j where j.probe_id = a.probe_id and ${isRecentConfirmation(sql)}))
    select rested.customer_id, monitor_id, probe_id from rested join probes p on p.id = rested.probe_id
    where case when ${relayOf(sql)} is null then true else place + (
      select count(*) from jobs j
      where j.customer_id = rested.customer_id and j.probe_id = p.id and j.cause = 'confirm'
        and j.created_at > now() - interval '1 hour')
      <= ceil(coalesce((p.health->>'relay_per_hour')::int, ${relayPerHourDefault}) / 6.0) end`
}

/** For callers outside the queue: several warnings of one monitor must see each other's requests. */
export async function lockRestedLocations(sql: Sql, monitors: readonly OfMonitor[]) {
  const byId = new Map(monitors.map((one) => [one.monitor_id, one]))
  await sql`
    select pg_advisory_xact_lock(hashtext('early tests'), hashtext(id))
    from unnest(${[...byId.keys()].toSorted()}::text[]) id`
  return await listRestedLocations(sql, [...byId.values()])
}
