/** The newest test from each location of a monitor. */

import type { PeerChecks } from '../../../common/wire/peers.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import type { FailureDomain } from '../../core/evaluation/failure-domain.ts'
import type { TestFact } from '../../core/evaluation/verdict.ts'
import type { Impairment } from '../../core/fleet/impairments.ts'
import { type CountsByCustomer, countFor } from '../../core/fleet/system-counts.ts'
import type { ReferenceSelfCheck } from '../../core/monitors/time-to-alert/time-to-alert.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isDisabled } from '../fleet/impairments.ts'
import { isLost, relayOf } from '../fleet/probes.ts'
import { locationOf, newestResults, startedSince } from '../history/result-rows.ts'
import { isBackedOff } from '../history/results.ts'
import type { Tables } from '../tables.ts'
import { kindsWith, mailKindList } from './mail-kinds.ts'
import { activeLocations, ofTarget } from './monitor-columns.ts'
import type { MonitorKey } from './pauses.ts'

/** One location's newest test, and what its probe can check. */
export type LatestTest = Pick<Tables['assignments'], 'probe_id' | 'phase_ms'> &
  Pick<Tables['probes'], 'region' | 'contradicted' | 'monitors_held'> & {
    probe_name: string
    /** Null unless the monitor has `accept_echo`. */
    return_address: string | null
    domain: FailureDomain
    /** The known offset of the probe's wall clock, by which it starts scheduled tests. */
    clock_offset_ms: Tables['probes']['clock_offset_ms']
    /** Retired, silent for more than a minute, or unable to run any test. */
    lost: boolean
    peer_checks: Omit<PeerChecks, 'peers'> | null
    impairments: Impairment[]
    test: ResultColumns | null
    detail: ResultDetail | null
    rtt_ms: number | null
    /** Of that test. */
    generation: number | null
    /** The start of a later test that is overdue and has not ended. */
    overdue_ms: number | null
    selfChecks: ReferenceSelfCheck[]
  }

type ResultColumns = Pick<TestFact, 'id' | 'started_ms' | 'finished_ms' | 'outcome'>
type LatestTestColumns = Omit<LatestTest, 'test' | 'domain' | 'selfChecks'> &
  FailureDomain & {
    monitor_id: string
    counts_by_customer: CountsByCustomer
  } & (ResultColumns | { [K in keyof ResultColumns]: null })
const hasResult = <T extends { id: string | null }>(row: T): row is Extract<T, { id: string }> =>
  row.id !== null

/** Each location's newest test takes one index lookup, however many results there are. */
export async function readLatestTests(
  sql: Sql,
  monitors: readonly MonitorKey[],
): Promise<LatestTestColumns[]> {
  const current = ofTarget(sql, sql`r`, sql`m.target_generation`)
  const newest = (where: Part) => newestResults(sql, locationOf(sql, 'm', 'p'), 1, where)
  const read = (some: readonly MonitorKey[], among = sql`true`) => sql<LatestTestColumns[]>`
    select a.monitor_id, a.probe_id, a.phase_ms, p.name as probe_name, p.region, p.asn,
      ${relayOf(sql)} as relay, (p.health->'peer_checks') - 'peers' as peer_checks, p.impairments,
      case when m.kind in ${kindsWith(sql, 'sender', 'customer')}
        or m.kind in ${kindsWith(sql, 'setup', 'responder')} and m.accept_echo then p.return_address end
        as return_address,
      split_part(p.return_address, '@', 2) as return_domain, p.retired_at is not null
      or ${isLost(sql)} or ${isDisabled(sql)} as lost,
      p.clock_offset_ms, p.counts_by_customer,
      p.contradicted, p.monitors_held, r.id, r.started_at as started_ms, r.finished_at as finished_ms,
      r.outcome, r.rtt_ms, r.detail, r.generation,
      case when m.kind in ${mailKindList(sql)} then (
        select min(o.started_at) from overdues o
        where o.customer_id = m.customer_id and o.monitor_id = m.id and o.probe_id = p.id
          and o.at > now() - m.timeout_s * interval '1 second'
          and o.started_at > coalesce(r.started_at, '-infinity')) end as overdue_ms
    from ${activeLocations(sql, some)}
    left join lateral ${newest(sql`not ${isBackedOff(sql, 'r')} and ${current} and ${among}`)} r on true
    order by p.region, p.id`
  const isRecent = startedSince(sql, sql`now() - interval '2 days'`)
  const rows = await read(monitors, isRecent)
  // Few monitors need more results, and each subquery on the weeks of results is slow to plan and start.
  const few = new Set(rows.filter(({ outcome }) => outcome === null).map((row) => row.monitor_id))
  if (few.size === 0) return rows
  const completed = await read(monitors.filter(({ id }) => few.has(id)))
  return [...rows.filter(({ monitor_id }) => !few.has(monitor_id)), ...completed]
}

export function latestTestOf(
  row: LatestTestColumns,
  { customer_id }: MonitorKey,
): Omit<LatestTest, 'selfChecks'> {
  // Built field by field, because a page of monitors has hundreds of these.
  const { probe_id, region, asn, return_domain, relay, detail } = row
  return {
    probe_id,
    probe_name: row.probe_name,
    return_address: row.return_address,
    region,
    domain: relay ? { region, asn, return_domain, relay } : { region, asn, return_domain },
    phase_ms: row.phase_ms,
    clock_offset_ms: row.clock_offset_ms,
    lost: row.lost,
    peer_checks: row.peer_checks,
    impairments: row.impairments,
    overdue_ms: row.overdue_ms,
    rtt_ms: row.rtt_ms,
    generation: row.generation,
    detail,
    contradicted: countFor(customer_id, row.contradicted, row.counts_by_customer.contradicted),
    monitors_held: row.monitors_held,
    test: hasResult(row)
      ? { id: row.id, started_ms: row.started_ms, finished_ms: row.finished_ms, outcome: row.outcome }
      : null,
  }
}
