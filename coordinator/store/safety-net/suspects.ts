/** The monitors that have stopped passing while nobody was told, with their raw results. */
import { lookBackMs, type Suspect } from '../../core/safety-net/silence.ts'
import { teamPolicyOf } from '../access/team.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql, SqlPool } from '../db/connection.ts'
import { domainMxOf } from '../domains/domain-mx.ts'
import { resultsOf } from '../history/result-rows.ts'
import type { MonitorKey } from '../monitors/pauses.ts'
import { isKnown, wasDoubted } from './messages.ts'
import { ofMonitor, readByIndex } from './parts.ts'

/** `policy_ids`: the customer's, then the team's. */
export type SuspectRow = MonitorKey & Suspect & { policy_ids: string[]; service_level_id: string }

/** Leaves out those that have never passed or have no policy. The status is read only for the message. */
export const readSuspects = (pool: SqlPool, monitors: readonly MonitorKey[], nowMs: number) =>
  readByIndex(pool, (sql) => suspectsAmong(sql, monitors, nowMs))

/** The same monitors, without the cost of their details. */
export const listUntold = (pool: SqlPool, monitors: readonly MonitorKey[], nowMs: number) =>
  readByIndex(
    pool,
    (sql) => sql<MonitorKey[]>`select customer_id, id from (${untoldAmong(sql, monitors, nowMs)}) m`,
  )

function suspectsAmong(sql: Sql, monitors: readonly MonitorKey[], nowMs: number) {
  return sql<SuspectRow[]>`
    select m.customer_id, m.id, m.period_s, m.timeout_s, m.retest_wait_s, m.hard_confirm_s, m.policy_ids,
      (select service_level_id from customers where id = m.customer_id),
      m.decision as status, coalesce(${lastEvent(sql)}, m.decision_reason) as reason, since.at as since_ms,
      ${failureOf(sql, 'first')} as first, ${failureOf(sql, 'newest')} as newest,
      ${wasDoubted(sql)} as was_doubted, ${serversOf(sql)} as servers
    from (${untoldAmong(sql, monitors, nowMs)}) m
    cross join lateral (select greatest(m.worked_at, ${lastRestart(sql)}) as at offset 0) since
    left join lateral (${failure(sql, sql`asc`)}) first on true
    left join lateral (${failure(sql, sql`desc`)}) newest on true`
}

/** `worked_at`: its last pass or, with a target that has not passed yet, when it got that. */
const untoldAmong = (sql: Sql, monitors: readonly MonitorKey[], nowMs: number): Part => sql`
  select m.*, s.decision, s.decision_reason, s.incident_id, worked.at as worked_at, pass.detail as passed
  from unnest(${monitors.map(({ customer_id }) => customer_id)}::uuid[],
    ${monitors.map(({ id }) => id)}::uuid[]) as w (customer_id, id)
  cross join lateral (
    select *, array_remove(array[m.escalation_policy_id, ${teamPolicyOf(sql)}], null) as policy_ids
    from monitors m where customer_id = w.customer_id and id = w.id offset 0) m
  cross join lateral (
    select * from monitor_states where customer_id = w.customer_id and monitor_id = w.id offset 0) s
  left join lateral (${lastPass(sql, nowMs)}) pass on true
  cross join lateral (
    select coalesce(pass.at, (select max(start_at) from pending_spans p where ${ofMonitor(sql, 'p')}),
      s.watched_since) as at offset 0) worked
  where m.policy_ids <> '{}' and worked.at is not null and not (${isKnown(sql, sql`worked.at`)})
  offset 0`

const failureOf = (sql: Sql, alias: string): Part => sql`case when ${sql(alias)}.outcome is not null then
  json_build_object('outcome', ${sql(alias)}.outcome,
    'response', coalesce(${sql(alias)}.detail->>'dsn_words', ${sql(alias)}.detail->>'server_words', ''),
    'stage', coalesce(${sql(alias)}.detail->>'stage', ''),
    'login_delay_s', coalesce((${sql(alias)}.detail->>'login_delay_s')::int,
      case when ${sql(alias)}.detail ? 'login_skipped' then 900 else 0 end)) end`

const ofPresentTarget = (sql: Sql): Part => sql`coalesce(r.generation, 1) >= m.target_generation`

/** The end of its last pause or manual resolution. What failed before is settled. */
const lastRestart = (sql: Sql): Part => sql`greatest(
  (select max(end_at) from pauses p where ${ofMonitor(sql, 'p')}),
  (select resolved_at from incidents i where ${ofMonitor(sql, 'i')} and closed
    order by opened_at desc limit 1))`

/** Only a few days of full results are searched, because a long outage has thousands. */
function lastPass(sql: Sql, nowMs: number): Part {
  const location = { customer_id: sql`m.customer_id`, monitor_id: sql`m.id`, probe_id: sql`p.id` }
  const passed = sql`r.outcome in ('ok', 'slow') and ${ofPresentTarget(sql)}`
  const newest = {
    order: sql`started_at desc`,
    count: 1,
    columns: sql`started_at, clock_offset_ms, ingested_at, detail`,
  }
  const recent = sql`r.started_at > ${nowMs - lookBackMs}
    and r.id >= (select first_id_at(${nowMs - 2 * lookBackMs}))`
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
  select r.started_at, r.outcome, r.detail from probes p
  cross join lateral (
    select * from full_results r
    where ${ofMonitor(sql, 'r')} and r.probe_id = p.id and ${ofPresentTarget(sql)}
      and r.started_at >= since.at - ${clockCorrection(sql, 'p')}
      and r.outcome not in ('ok', 'slow') and r.detail->>'login_skipped' is distinct from 'backoff'
    order by started_at ${order} limit 1) r
  order by 1 ${order} limit 1`

/** Of its open incident. Sending and diagnosing are no decisions about it. */
const lastEvent = (sql: Sql): Part => sql`(
  select type from incident_events v
  where v.customer_id = m.customer_id and v.incident_id = m.incident_id
    and type not in ('page_accepted', 'page_attempt_failed', 'page_cancelled', 'policy_exhausted',
      'diagnosed', 'returned_late')
  order by v.id desc limit 1)`

const serversOf = (sql: Sql): Part => sql`
  case when m.passed ? 'address' and not m.passed ? 'relay' then array(
    select rtrim(lower(name), '.') from (
      select unnest(array[m.target->>'host', m.target#>>'{mailbox,host}', m.target#>>'{submission,host}',
        m.passed->>'mx', m.passed->>'address', newest.detail->>'mx', newest.detail->>'address'])
      union all select split_part(jsonb_array_elements_text(${domainMxOf(sql)}), ' ', 2)
      union all select unnest(array[server, server_name]) from incidents
        where customer_id = m.customer_id and id = m.incident_id) named (name)
    where name is not null) end`
