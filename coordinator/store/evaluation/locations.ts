/** The probes that vote on monitors, and those that could stand in for them. Each probe is read once. */

import type { Evidence } from '../../core/evaluation/evidence.ts'
import type { FailureDomain } from '../../core/evaluation/failure-domain.ts'
import type { ProbeReport } from '../../core/evaluation/self-checks/record.ts'
import { canRun, type Fitness, runsNothing } from '../../core/fleet/can-run.ts'
import type { CountsByCustomer } from '../../core/fleet/system-counts.ts'
import { monitorTable, type OfMonitor, rowsFor } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { addressSince } from '../fleet/joining.ts'
import { fitnessColumns, isConnected, isDrained, isLost, relayOf } from '../fleet/probes.ts'
import type { Tables } from '../tables.ts'
import type { ClaimedMonitor } from './evaluation.ts'

type ProbeRow = Pick<Tables['probes'], 'region' | 'asn' | 'contradicted' | 'rejected_by' | 'monitors_held'> &
  Narrowed<Tables['probes'], { counts_by_customer: CountsByCustomer }> &
  Fitness &
  ProbeReport & {
    probe_id: string
    return_domain: string
    relay: string | null
    lost: boolean
    connected_ms: number | null
    only_reconnected: boolean
    address_since_ms: number | null
    host_since_ms: number | null
    now_ms: number
  }

type AssignmentRow = { probe_id: string; assigned_ms: number; slot_started_ms: number | null }

export type LocationRow = ProbeRow & AssignmentRow & OfMonitor & { monitor: ClaimedMonitor; planned: boolean }

/** Each monitor's assigned probes and their substitutes, sorted by region. */
export async function loadLocations(
  sql: Sql,
  monitors: readonly ClaimedMonitor[],
): Promise<(monitor: ClaimedMonitor) => LocationRow[]> {
  const assignmentsOf = await loadAssignments(sql, monitors)
  const probeIdsOf = (monitor: ClaimedMonitor) => [
    ...assignmentsOf(monitor).map(({ probe_id }) => probe_id),
    ...Object.values(monitor.state.suspicion?.substitutes ?? {}),
  ]
  const probes = await sql<ProbeRow[]>`
    select p.id as probe_id, p.region, p.asn, split_part(p.return_address, '@', 2) as return_domain,
      ${relayOf(sql)} as relay, ${isLost(sql)} as lost, p.connected_at as connected_ms,
      ${addressSince(sql, 'p')} as address_since_ms, p.host_since as host_since_ms,
      p.contradicted, p.rejected_by, p.counts_by_customer,
      p.monitors_held, now() as now_ms, p.impairments_seen as seen, p.past_impairments as past,
      coalesce(p.health_at, 'epoch') as health_ms, jsonb_strip_nulls(jsonb_build_object(
        'inbox_ok', p.health->'inbox_ok', 'traffic', p.health->'traffic',
        'return_domain_missing_s', p.health->'return_domain_missing_s',
        'peer_checks', (p.health->'peer_checks') - 'peers')) as health,
      (p.connected_at > now() - interval '1 minute' and p.enrolled_at < now() - interval '1 minute'
        and (p.recovered_at > now() - interval '1 minute') is not true) is true as only_reconnected,
      ${fitnessColumns(sql)}
    from probes p where p.id = any(${[...new Set(monitors.flatMap(probeIdsOf))]}::uuid[])
    order by p.region, p.id`
  const locationsOf = (monitor: ClaimedMonitor): LocationRow[] => {
    const probeIds = probeIdsOf(monitor)
    return probes
      .filter(({ probe_id }) => probeIds.includes(probe_id))
      .map((probe) => {
        const assignment = assignmentsOf(monitor).find(({ probe_id }) => probe_id === probe.probe_id)
        return {
          ...probe,
          lost: probe.lost || runsNothing(probe),
          monitor,
          customer_id: monitor.customer_id,
          monitor_id: monitor.monitor_id,
          planned: assignment !== undefined,
          assigned_ms: assignment?.assigned_ms ?? probe.now_ms,
          slot_started_ms: assignment?.slot_started_ms ?? null,
        }
      })
  }
  const locations = new Map(monitors.map((monitor) => [monitor, locationsOf(monitor)]))
  return (monitor) => locations.get(monitor) ?? []
}

function loadAssignments(sql: Sql, monitors: readonly ClaimedMonitor[]) {
  const nowMs = sql`extract(epoch from clock_timestamp()) * 1000`
  const clockOffsetMs = sql`coalesce(p.clock_offset_ms, 0)`
  const firstStartMs = sql`(a.epoch_ms + a.phase_ms)`
  const periodMs = sql`((a.plan->>'period_s')::int * 1000)`
  return rowsFor(
    monitors,
    () => sql<(AssignmentRow & { place: number })[]>`
      select w.place, a.probe_id,
        -- A pending reassignment counts as made now, because no test has run under it yet.
        case when a.generation >= w.generation then a.assigned_at else now() end as assigned_ms,
        case when slot.number >= a.first_slot
          then to_timestamp((${firstStartMs} + ${periodMs} * slot.number + ${clockOffsetMs}) / 1000.0)
        end as slot_started_ms
      from ${monitorTable(sql, monitors, { generation: ['int', ({ generation }) => generation] })}
      cross join lateral (
        select * from assignments
        where customer_id = w.customer_id and monitor_id = w.monitor_id and last_slot is null
          and withdrawn_at is null offset 0) a
      join probes p on p.id = a.probe_id
      -- A probe starts scheduled tests by its own wall clock.
      cross join lateral (
        select floor((${nowMs} - ${clockOffsetMs} - ${firstStartMs}) / ${periodMs}) as number) as slot`,
  )
}

const poolSizeMax = 20

/** For each monitor, healthy and connected probes that could test it but do not, the best first. */
export async function loadPools(
  sql: Sql,
  monitors: readonly ClaimedMonitor[],
  locationsOf: (monitor: ClaimedMonitor) => readonly LocationRow[],
): Promise<(monitor: ClaimedMonitor) => Evidence['pool']> {
  if (monitors.length === 0) return () => []
  const probes = await sql<({ probe_id: string } & Fitness & FailureDomain)[]>`
    select p.id as probe_id, ${fitnessColumns(sql)}, ${relayOf(sql)} as relay, region,
      asn, split_part(return_address, '@', 2) as return_domain
    from probes p
    where retired_at is null and ${isConnected(sql)} and (health->>'inbox_ok')::boolean
    order by ${isDrained(sql)}, (health->>'tests_running')::int nulls last, p.id
    limit ${poolSizeMax + Math.max(...monitors.map((monitor) => locationsOf(monitor).length))}`
  return (monitor) =>
    (monitors.includes(monitor) ? probes : [])
      .filter((probe) => !locationsOf(monitor).some(({ probe_id }) => probe_id === probe.probe_id))
      // Only one that has joined can vote.
      .toSorted((a, b) => Number(b.probe_id in monitor.joined) - Number(a.probe_id in monitor.joined))
      .slice(0, poolSizeMax)
      .filter((probe) => canRun(probe, monitor) === 'yes')
      .map(({ probe_id, region, asn, return_domain, relay }) => ({
        probe_id,
        domain: { region, asn, return_domain, ...(relay ? { relay } : {}) },
      }))
}
