/** What a monitor's settings are derived from, and the queue of monitors whose facts may have changed. */

import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import type { Holder } from '../../core/monitors/quotas/allowances.ts'
import type { Level } from '../../core/monitors/settings/derive.ts'
import type { KnownProbe, LocatedMonitor, Locations } from '../../core/monitors/settings/locations.ts'
import { type Derived, derivedNames, type Wish } from '../../core/monitors/settings/wish.ts'
import type { Part, Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { fitnessColumns, isDrained, relayOf } from '../fleet/probes.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'
import { overdueColumn, settingColumns } from './monitor-columns.ts'
import type { MonitorKey } from './pauses.ts'
import { assignedProbeIds } from './senders.ts'
import { routeHosts } from './volumes.ts'

/** Stored beside the derived settings. */
export type Basis = Locations & { wanted_period_s: number | null; slowed_by: Holder | null; relayed: boolean }
export const basisNames = ['counted_probes', 'locations', 'wanted_period_s', 'slowed_by', 'relayed'] as const

export type StoredFacts = Basis &
  Pick<LocatedMonitor, 'is_new' | 'joined' | 'trials'> &
  Pick<Derived, 'period_s'> & {
    /** A failure is being confirmed, or an incident is open. */
    is_troubled: boolean
    /** It is paused or deleted. */
    is_idle: boolean
    assigned_probes: string[]
    mx: string[]
  }

/** For `monitor_states s`. */
export const isTroubled = (sql: Sql): Part => sql`s.decision in ('suspected', 'down', 'unconfirmed')`

/** The `Level` of `monitors m`. A deleted customer has none, so its monitors get the least. */
export const levelOfMonitor = (sql: Sql): Part => sql`coalesce((
  select json_build_object('vantages', l.vantages, 'quorum', l.quorum, 'mode', l.mode,
    'period_min_s', l.period_min_s, 'preset', l.preset)
  from customers c join service_levels l on l.id = c.service_level_id where c.id = m.customer_id),
  '{"vantages": 1, "quorum": 1, "mode": "seed", "period_min_s": 1}')`

/** The trial of a replaced host is left out, because whatever fails there is a fault to repair. */
const factColumns = (sql: Sql): Part => sql`
  m.counted_probes, m.locations, m.wanted_period_s, m.slowed_by, m.relayed, m.joined,
  m.trials - array(select id::text from probes where host_since > m.created_at) as trials,
  s.watched_since is null and (s.decision = 'pending') is not false as is_new,
  (${isTroubled(sql)}) is true as is_troubled, m.pause is not null or m.deleted_at is not null as is_idle,
  ${assignedProbeIds(sql)} as assigned_probes, ${routeHosts(sql)} as mx`

const withState = (sql: Sql): Part => sql`left join lateral (
  select * from monitor_states where customer_id = m.customer_id and monitor_id = m.id offset 0) s on true`

/** By monitor. */
export async function readStoredFacts(sql: Sql, ids: string[]): Promise<Map<string, StoredFacts>> {
  if (ids.length === 0) return new Map()
  const rows = await sql<(StoredFacts & { id: string })[]>`
    select m.id, m.period_s, ${factColumns(sql)} from unnest(${ids}::uuid[]) as w (id)
    cross join lateral (select * from monitors where id = w.id offset 0) m ${withState(sql)}`
  return new Map(rows.map((row) => [row.id, row]))
}

export const readKnownProbes = (sql: Sql): Promise<KnownProbe[]> => sql<KnownProbe[]>`
  select id as probe_id, region, asn, coalesce(split_part(return_address, '@', 2), id::text) as return_domain,
    ${relayOf(sql)} as relay, ${fitnessColumns(sql)}, ${isDrained(sql)} as drained,
    enrolled_at is not null as enrolled
  from probes p where retired_at is null order by id`

export type MonitorToDerive = MonitorKey &
  MonitorSettings &
  StoredFacts & { wish: Wish; level: Level; overdue_s: number | null; is_deleted: boolean; derive_at: number }

export const monitorsToDerive: DueRows = {
  queue: 'settings',
  table: 'monitors',
  alias: 'm',
  column: 'derive_at',
  key: (sql) => sql`m.id`,
  nameOf: monitorName,
}

/** Few enough that an edit or an assignment never waits long for one of them. */
export const derivedAtOnce = 200

const lockWhere = (sql: Sql, which: Part) => sql<MonitorToDerive[]>`
  select m.id, m.customer_id, m.wish, m.derive_at,
    coalesce(m.deleted_at, (select deleted_at from customers where id = m.customer_id)) is not null
      as is_deleted,
    ${settingColumns(sql)}, ${overdueColumn(sql)}, ${factColumns(sql)}, ${levelOfMonitor(sql)} as level
  from (select * from monitors m where ${which} for no key update skip locked) m ${withState(sql)}
  order by m.derive_at`

export const claimMonitorsToDerive = (sql: Sql, { inTurn }: Selection): Promise<MonitorToDerive[]> =>
  inTurn(
    (isDue) => lockWhere(sql, sql`${isDue} order by derive_at limit ${derivedAtOnce}`),
    (row) => row.derive_at,
  )

export const lockFirstMonitorsOf = (
  sql: Sql,
  customerId: string,
  limit: number,
): Promise<MonitorToDerive[]> =>
  lockWhere(sql, sql`customer_id = ${customerId} and deleted_at is null order by id limit ${limit}`)

export type DerivedRow = MonitorKey & Derived & Basis & { reassign: boolean; again_in_s: number | null }

export async function saveDerived(sql: Sql, rows: readonly DerivedRow[]): Promise<void> {
  const names = [...derivedNames, ...basisNames]
  const fields = [...names, 'id', 'reassign', 'again_in_s'] as const
  const given = rows.map((row) => Object.fromEntries(fields.map((name) => [name, row[name]])))
  await sql`
    update monitors m set (${sql(names)}) = (${sql(names.map((name) => `d.${name}`))}),
      derive_at = now() + w.again_in_s * interval '1 second',
      generation = m.generation + w.reassign::int,
      assign_at = case when w.reassign then now() else m.assign_at end
    from jsonb_array_elements(${sql.json(given)}) as given (row),
      jsonb_populate_record(null::monitors, given.row) d,
      jsonb_to_record(given.row) as w (reassign boolean, again_in_s int)
    where m.id = any(${rows.map(({ id }) => id)}::uuid[]) and m.id = d.id`
}

/** One that is locked is being derived or assigned, and one in trouble has its time. */
export async function requestDerivations(sql: Sql, ids: readonly string[]): Promise<void> {
  if (ids.length === 0) return
  await sql`
    update monitors set derive_at = now() where id = any(array(
      select id from monitors m
      where id = any(${[...ids]}::uuid[]) and (derive_at is null or derive_at > now() and not exists (
        select from monitor_states s
        where s.customer_id = m.customer_id and s.monitor_id = m.id and ${isTroubled(sql)}))
      for no key update skip locked))`
}

/** The levels of these customers, which must exist. */
export async function readLevelsOf(sql: Sql, customerIds: readonly string[]): Promise<(id: string) => Level> {
  const rows = await sql<{ customer_id: string; level: Level }[]>`
    select customer_id, ${levelOfMonitor(sql)} as level
    from unnest(${[...new Set(customerIds)]}::uuid[]) as m (customer_id)`
  const byCustomer = Map.groupBy(rows, ({ customer_id }) => customer_id)
  return (id) => only(byCustomer.get(id) ?? []).level
}
