/** The safety net's raw facts: results, delivered messages, acknowledgements and what people asked for. */
import { dayMs } from '../../../common/durations.ts'
import { teamId } from '../../core/access/team.ts'
import type { Suspect } from '../../core/safety-net/silence.ts'
import { teamPolicyOf } from '../access/team.ts'
import { preferIndexes } from '../db/batch.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql, SqlPool } from '../db/connection.ts'
import { outcomesOf, resultsOf } from '../history/result-rows.ts'
import { domainMxOf } from '../incidents/servers.ts'
import type { MonitorKey } from '../monitors/pauses.ts'

/** Small enough that no statement takes long, even if all of them fail. */
const monitorsAtOnce = 2000

/** Longer than any interval with its time to alert. */
const recentMs = 2 * dayMs

const readByIndex = <Rows>(pool: SqlPool, read: (sql: Sql) => PromiseLike<Rows>): Promise<Rows> =>
  pool.begin(async (sql) => (await Promise.all([preferIndexes(sql), read(sql)]))[1])

/**
 * The running monitors whose last pass is longer ago than the gap between their tests plus `quietMs`, in
 * batches, without reported outages. For a healthy monitor it reads one index entry, which is most of the
 * safety net's work.
 */
export async function* listQuietMonitors(
  pool: SqlPool,
  quietMs: number,
  nowMs: number,
): AsyncGenerator<MonitorKey[]> {
  const first = '00000000-0000-0000-0000-000000000000'
  for (let after: MonitorKey | undefined = { customer_id: first, id: first }; after !== undefined; ) {
    const from: MonitorKey = after
    const rows = await readByIndex(pool, (sql) => quietAfter(sql, from, quietMs, nowMs))
    const quiet = rows.filter(({ is_quiet }) => is_quiet)
    if (quiet.length > 0) yield quiet
    after = rows.find(({ place }) => place === monitorsAtOnce)
  }
}

/** The last monitor of a full batch is always returned, for the next batch to go on from. */
function quietAfter(sql: Sql, after: MonitorKey, quietMs: number, nowMs: number) {
  const location = { customer_id: sql`m.customer_id`, monitor_id: sql`m.id`, probe_id: sql`a.probe_id` }
  const from = sql`now() - (m.period_s / m.vantages + ${quietMs / 1000}::float8) * interval '1 second'`
  const passed = sql`r.started_at between ${from} and now() + interval '1 minute'`
  return sql<(MonitorKey & { is_quiet: boolean; place: number })[]>`
    select * from (
      select customer_id, id, (row_number() over (order by customer_id, id))::int as place,
        deleted_at is null and pause is null and not exists (
          select from assignments a
          cross join lateral ${outcomesOf(sql, location, nowMs - recentMs, passed)} r
          where a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
            and r.outcome in ('ok', 'slow') offset 0) and not ${isReported(sql)} as is_quiet
      from (
        select * from monitors where (customer_id, id) > (${after.customer_id}::uuid, ${after.id}::uuid)
        order by customer_id, id limit ${monitorsAtOnce}) m) checked
    where is_quiet or place = ${monitorsAtOnce}`
}

/** Leaves out monitors that are pending. One that has passed is not, whatever its status says. */
export const readSuspects = (pool: SqlPool, monitors: readonly MonitorKey[], nowMs: number) =>
  readByIndex(pool, (sql) => suspectsAmong(sql, monitors, nowMs))

function suspectsAmong(sql: Sql, monitors: readonly MonitorKey[], nowMs: number) {
  const failureOf = (alias: string) => sql`json_build_object(
    'at_ms', extract(epoch from ${sql(alias)}.at) * 1000, 'outcome', ${sql(alias)}.outcome,
    'response', coalesce(${sql(alias)}.detail->>'dsn_words', ${sql(alias)}.detail->>'server_words', ''),
    'stage', coalesce(${sql(alias)}.detail->>'stage', ''),
    'login_delay_s', coalesce((${sql(alias)}.detail->>'login_delay_s')::int,
      case when ${sql(alias)}.detail ? 'login_skipped' then 900 else 0 end))`
  return sql<(MonitorKey & Suspect)[]>`
    select m.customer_id, m.id, m.period_s, m.timeout_s, s.decision as status,
      coalesce(${lastEvent(sql)}, s.decision_reason) as reason,
      case when first.at is not null then json_build_object(
        'first', ${failureOf('first')}, 'newest', ${failureOf('newest')}) end as failures,
      greatest(pass.at, (${newestResult(sql)}), m.created_at, restart.at) as heard_ms,
      case when first.at is null then true else
        m.escalation_policy_id is null and ${teamPolicyOf(sql)} is null or ${isKnown(sql)} end
        as is_accounted_for,
      ${wasUnconfirmed(sql)} as was_unconfirmed,
      greatest(restart.at, ${lastEdit(sql)}) as edited_ms, ${serversOf(sql)} as servers
    from unnest(${monitors.map(({ customer_id }) => customer_id)}::uuid[],
      ${monitors.map(({ id }) => id)}::uuid[]) as w (customer_id, id)
    cross join lateral (select * from monitors where customer_id = w.customer_id and id = w.id offset 0) m
    cross join lateral (
      select * from monitor_states where customer_id = w.customer_id and monitor_id = w.id offset 0) s
    cross join lateral (${lastRestart(sql)}) restart
    left join lateral (${lastPass(sql, nowMs)}) pass on true
    left join lateral (${failure(sql, sql`asc`)}) first on true
    left join lateral (${failure(sql, sql`desc`)}) newest on true
    where s.decision <> 'pending' or pass.at is not null`
}

const ofMonitor = (sql: Sql, alias: string): Part =>
  sql`${sql(alias)}.customer_id = m.customer_id and ${sql(alias)}.monitor_id = m.id`

const ofPresentTarget = (sql: Sql): Part => sql`coalesce(r.generation, 1) >= m.target_generation`

/** The end of its last pause or manual resolution. What failed before is settled. */
const lastRestart = (sql: Sql): Part => sql`
  select coalesce(greatest(
    (select max(end_at) from pauses p where ${ofMonitor(sql, 'p')}),
    (select resolved_at from incidents i where ${ofMonitor(sql, 'i')} and closed
      order by opened_at desc limit 1)),
    'epoch') as at`

/** Only a day or two of full results are searched, because a long outage has thousands. */
function lastPass(sql: Sql, nowMs: number): Part {
  const location = { customer_id: sql`m.customer_id`, monitor_id: sql`m.id`, probe_id: sql`p.id` }
  const passed = sql`r.outcome in ('ok', 'slow') and ${ofPresentTarget(sql)}`
  const newest = {
    order: sql`started_at desc`,
    count: 1,
    columns: sql`started_at, clock_offset_ms, ingested_at, detail`,
  }
  const recent = sql`r.started_at > ${nowMs - recentMs}
    and r.id >= (select first_id_at(${nowMs - 2 * recentMs}))`
  return sql`
    select least(r.started_at + ${clockCorrection(sql, 'r')}, r.ingested_at) as at, r.detail from probes p
    cross join lateral (
      select * from ${resultsOf(sql, location, sql`${passed} and ${recent}`, newest)} r
      union all (
        select started_at, clock_offset_ms, ingested_at, detail from unpacked_results r
        where r.vantage = (select vantage_key(m.customer_id, m.id, p.id)) and ${ofPresentTarget(sql)}
        order by started_at desc limit 1)
      limit 1) r
    order by 1 desc limit 1`
}

/** The first or newest test since then. A login that was skipped after a failed one is no test. */
const failure = (sql: Sql, order: Part): Part => sql`
  select r.ingested_at - (r.finished_at - r.started_at) as at, r.outcome, r.detail from probes p
  cross join lateral (
    select * from full_results r
    where ${ofMonitor(sql, 'r')} and r.probe_id = p.id and ${ofPresentTarget(sql)}
      and r.started_at >= greatest(pass.at, restart.at) - ${clockCorrection(sql, 'p')}
      and r.outcome not in ('ok', 'slow') and r.detail->>'login_skipped' is distinct from 'backoff'
    order by started_at ${order} limit 1) r
  order by 1 ${order} limit 1`

/** When the newest result that is no ordinary pass arrived. */
const newestResult = (sql: Sql): Part => sql`
  select max(r.ingested_at) from probes p cross join lateral (
    select ingested_at from full_results r where ${ofMonitor(sql, 'r')} and r.probe_id = p.id
    order by started_at desc limit 1) r`

/** A new name or label changes nothing about alerts. */
const lastEdit = (sql: Sql): Part => sql`(
  select max(a.at) from audit_log a
  where a.at > coalesce(pass.at, now() - interval '2 days')
    and (a.customer_id = any(array[m.customer_id, ${teamId}::uuid]) or a.customer_id is null)
    and a.action like '%.change' and a.detail - '{id, name, labels, external_id}'::text[] <> '{}'
    and a.object in ('monitor ' || m.id, 'escalation_policy ' || m.escalation_policy_id,
      'escalation_policy ' || ${teamPolicyOf(sql)}, 'customer ' || m.customer_id,
      (select 'service_level ' || service_level_id from customers where id = m.customer_id)))`

const isDelivered = (sql: Sql): Part => sql`n.state = 'accepted' and n.delivery is distinct from 'failed'`

/**
 * Its open incident has been alerted or acknowledged. A single pass does not end that. An alert that was sent
 * for an earlier flap does not count.
 */
const isReported = (sql: Sql): Part => sql`exists (
  select from incidents i
  where ${ofMonitor(sql, 'i')} and i.resolved_at is null and (
    i.kind = 'down' and exists (
      select from escalations e where e.subject_id = i.id and e.acknowledged_at is not null offset 0)
    or exists (
      select from pages n
      where n.incident_id = i.id and n.kind in ('down', 'reminder') and ${isDelivered(sql)}
        and n.accepted_at >= i.opened_at offset 0))
  offset 0)`

const wasUnconfirmed = (sql: Sql): Part => sql`exists (
  select from incidents i join pages n on n.incident_id = i.id
  where ${ofMonitor(sql, 'i')} and i.resolved_at is null and i.kind = 'unconfirmed'
    and n.kind = 'unconfirmed' and ${isDelivered(sql)}
  offset 0)`

/** The operator's newest delivered message of these kinds, as `n`. */
const newestToOperator = (sql: Sql, kinds: string[]): Part => sql`(
  select n.kind, n.accepted_at from pages n
  where n.recipient = 'operator' and n.kind = any(${kinds}::text[]) and ${isDelivered(sql)}
  order by n.created_at desc, n.id desc limit 1) n`

/**
 * Since its last pass, somebody has got a message that covers the monitor, or has acknowledged one. A message
 * about an incident that a person has closed does not count.
 */
function isKnown(sql: Sql): Part {
  const passAt = sql`coalesce(pass.at, 'epoch')`
  const open = sql`${ofMonitor(sql, 'i')} and i.resolved_at is null`
  return sql`(
    exists (
      select from incidents i join pages n on n.incident_id = i.id
      where ${ofMonitor(sql, 'i')} and not i.closed and coalesce(i.resolved_at, now()) >= ${passAt}
        and n.kind in ('down', 'reminder', 'unconfirmed') and ${isDelivered(sql)}
        and n.accepted_at > ${passAt}
      offset 0)
    or exists (
      select from incidents i left join escalations e on e.subject_id = i.id
      where ${open} and greatest(e.acknowledged_at, i.put_off_at) >= ${passAt} offset 0)
    or exists (
      select from incidents i, ${newestToOperator(sql, ['blind', 'blind_resolved'])}
      where ${open} and i.kind = 'unconfirmed' and (n.kind = 'blind' or n.accepted_at > ${passAt}) offset 0)
    or exists (
      select from incidents i join escalations e on e.subject_id = i.id,
        ${newestToOperator(sql, ['unreached', 'unreached_over'])}
      where ${open} and n.kind = 'unreached'
        and n.accepted_at >= to_timestamp((e.progress#>>'{unreached,since_ms}')::float8 / 1000) offset 0)
    or exists (
      select from findings f join pages n on n.finding_id = f.id
      where f.monitor_id is null and f.reporter_id is null and f.destination_id is null
        and f.closed_at is null and f.kind = 'relay_capped' and n.kind = 'relay_capped'
        and ${isDelivered(sql)}
        and (
          select r.outcome = 'not_run' from full_results r
          where ${ofMonitor(sql, 'r')} and r.probe_id = f.probe_id order by started_at desc limit 1)
      offset 0))`
}

/** Of its open incident. Sending and diagnosing are no decisions about it. */
const lastEvent = (sql: Sql): Part => sql`(
  select type from incident_events v
  where v.customer_id = m.customer_id and v.incident_id = s.incident_id
    and type not in ('page_accepted', 'page_cancelled', 'policy_exhausted', 'diagnosed', 'returned_late')
  order by v.id desc limit 1)`

const serversOf = (sql: Sql): Part => sql`
  case when pass.detail ? 'address' and not pass.detail ? 'relay' then array(
    select rtrim(lower(name), '.') from (
      select unnest(array[m.target->>'host', m.target#>>'{mailbox,host}', m.target#>>'{submission,host}',
        pass.detail->>'mx', pass.detail->>'address', newest.detail->>'mx', newest.detail->>'address'])
      union all select split_part(jsonb_array_elements_text(${domainMxOf(sql)}), ' ', 2)
      union all select unnest(array[server, server_name]) from incidents
        where customer_id = m.customer_id and id = s.incident_id) named (name)
    where name is not null) end`
