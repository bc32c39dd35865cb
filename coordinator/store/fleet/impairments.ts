/** The evidence for core/fleet/impairments.ts, and its stored result, which other statements can use. */
import { disabling, type ImpairmentHistory, type ProbeCondition } from '../../core/fleet/impairments.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isConnected } from './probes.ts'

/** `probes p` can run no test at all, even if it is connected. */
export const isDisabled = (sql: Sql): Part => sql`(p.impairments && ${[...disabling]}::text[])`

/** Two copies displace each other about once a minute (probe/link/reconnect.ts). */
const recently = (sql: Sql): Part => sql`now() - interval '3 minutes'`

type StoredCondition = ProbeCondition & ImpairmentHistory & { now_ms: number }

export function readConditions(sql: Sql): Promise<StoredCondition[]> {
  const newest = (where: Part) =>
    sql`coalesce(max(started_at) filter (where ${where}) + ${clockCorrection(sql, 'p')}, 'epoch')`
  const isUnconnected = sql`coalesce(port, 25) = 25 and outcome = 'unreachable'`
  const isRefused = sql`coalesce(port, 25) = 25 and outcome in ('refused', 'deferred', 'blocked')`
  return sql<StoredCondition[]>`
    select id, impairments, impairments_seen as seen, past_impairments as past, health, clock_rejected,
      contradicted, now() as now_ms, failed.*,
      (${isConnected(sql)}) is true as is_connected, coalesce(connected_at, 'epoch') as connected_ms,
      coalesce(health_at, 'epoch') as health_ms, (ran_twice_at > ${recently(sql)}) is true as runs_twice
    from probes p
    cross join lateral (
      select ${newest(sql`port is null and outcome <> 'unreachable'`)} as no_reply_ms,
        ${newest(isRefused)} as refused_ms,
        coalesce(jsonb_agg(jsonb_build_object('domain', domain, 'address', address,
          'started_ms', extract(epoch from started_at + ${clockCorrection(sql, 'p')}) * 1000))
          filter (where ${isUnconnected}), '[]') as unconnected
      from (
        (select started_at, outcome, port, domain, address from probe_failures where probe_id = p.id
          order by started_at desc limit 20)
        union all
        (select started_at, outcome, null, split_part(reference, '@', 2), null from control_trips
          where probe_id = p.id order by id desc limit 5)) t
      where outcome not in ('ok', 'slow', 'not_run')) failed
    where enrolled_at is not null and retired_at is null
    order by id`
}

export async function saveImpairments(
  sql: Sql,
  probeId: string,
  { impairments, seen, past }: ImpairmentHistory,
): Promise<void> {
  await sql`
    update probes set impairments = ${[...impairments]}::text[], impairments_seen = ${sql.json(seen)},
      past_impairments = ${sql.json([...past])},
      recovered_at = case when impairments <@ ${[...impairments]}::text[] then recovered_at else now() end
    where id = ${probeId}`
}

/** A session was replaced while its process still ran. Once is normal when a probe moves to another host. */
export async function noteDisplaced(sql: Sql, probeId: string): Promise<void> {
  await sql`
    update probes set displaced_at = now(),
      ran_twice_at = case when displaced_at > ${recently(sql)} then now() end
    where id = ${probeId}`
}
