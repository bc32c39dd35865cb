import type { MonitorStatus } from '../../core/evaluation/evidence.ts'
import { nextRouteCheckMs, type RouteCheckCase } from '../../core/monitors/route-checks.ts'
import type { Sql } from '../db/connection.ts'
import { isDisabled } from '../fleet/impairments.ts'
import { isLost, relayOf } from '../fleet/probes.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import type { MonitorKey } from './pauses.ts'

type Named = Pick<Tables['route_surveys'], 'customer_id' | 'monitor_id'>
export type DueRouteCheck = Named & RouteCheckCase & { now_ms: number }

export const routeChecksToOrder: DueRows = {
  queue: 'surveys',
  table: 'route_surveys',
  alias: 'r',
  column: 'due_at',
  key: (sql) => sql`r.monitor_id`,
  nameOf: monitorName,
}

export const routeChecksAtOnce = 500

/** Locks the route checks that have been due longest, skipping those that another coordinator has locked. */
export async function claimDueRouteChecks(sql: Sql, { isDue }: Selection): Promise<DueRouteCheck[]> {
  type Row = Omit<DueRouteCheck, 'vantages'> & {
    vantages: { probe_id: string; lost: boolean }[] | null
    decision: MonitorStatus
  }
  const rows = await sql<Row[]>`
    with due as (
      select customer_id, monitor_id, due_at, probe_id from route_surveys r where ${isDue}
      order by due_at limit ${routeChecksAtOnce} for update skip locked)
    select due.customer_id, due.monitor_id, due.due_at as due_ms, due.probe_id as last_probe_id, s.decision,
      jsonb_typeof(s.state->'suspicion') = 'object' as suspected, s.incident_id is not null as has_incident,
      clock_timestamp() as now_ms, (
        select jsonb_agg(jsonb_build_object('probe_id', p.id, 'lost', ${isLost(sql)}))
        from assignments a
        join probes p on p.id = a.probe_id
        where a.customer_id = due.customer_id and a.monitor_id = due.monitor_id and a.last_slot is null
          and a.withdrawn_at is null and p.retired_at is null and not ${isDisabled(sql)}
          and (m.kind <> 'roundtrip'
            -- A route check is never relayed, and a probe with a relay usually lacks port 25.
            or (${relayOf(sql)} is null or p.health#>>'{abilities,port_25}' = 'open')
              and 'port_25_blocked' <> all(p.impairments)
              and p.health#>>'{abilities,port_25}' is distinct from 'blocked')) as vantages
    from due
    join monitors m on m.customer_id = due.customer_id and m.id = due.monitor_id
    join monitor_states s on s.customer_id = due.customer_id and s.monitor_id = due.monitor_id`
  return rows.map(({ vantages, ...row }) => ({ ...row, vantages: vantages ?? [] }))
}

/** `probe_id` is the probe that runs the due route check, or null if none does. */
export async function setNextRouteChecks(
  sql: Sql,
  routeChecks: (Named & { next_ms: number; probe_id: string | null })[],
): Promise<void> {
  await sql`
    update route_surveys s set due_at = to_timestamp(next_ms / 1000), probe_id = coalesce(n.probe_id,
      s.probe_id)
    from jsonb_to_recordset(${sql.json(routeChecks)})
      as n (customer_id uuid, monitor_id uuid, next_ms float8, probe_id uuid)
    where s.customer_id = n.customer_id and s.monitor_id = n.monitor_id`
}

export async function insertRouteChecks(sql: Sql, monitors: MonitorKey[], nowMs: number): Promise<void> {
  if (monitors.length === 0) return
  await sql`
    insert into route_surveys (customer_id, monitor_id, due_at)
    select * from unnest(${monitors.map((one) => one.customer_id)}::uuid[],
      ${monitors.map((one) => one.id)}::uuid[],
      ${monitors.map((one) => nextRouteCheckMs(one.id, nowMs))}::timestamptz[])`
}

export async function expediteRouteCheck(sql: Sql, { customer_id, monitor_id }: Named): Promise<void> {
  await sql`
    update route_surveys set due_at = now() where customer_id = ${customer_id} and monitor_id = ${monitor_id}`
}
