/** Adds, changes and deletes monitors, and reads their settings. */

import { dayMs } from '../../../common/durations.ts'
import { checksRoutes } from '../../../common/monitor-types/kinds.ts'
import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import type { MonitorIdentifiers } from '../../core/access/identifiers.ts'
import { initialMonitorState } from '../../core/evaluation/evaluate.ts'
import type { ConfirmationMode } from '../../core/evaluation/evidence.ts'
import type { Wish } from '../../core/monitors/settings/wish.ts'
import { setupMsMax } from '../../core/warnings/kinds/monitor/never-passed.ts'
import { databaseNowMs } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { eachMonitor, ofCustomer, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { linkDomains, unlinkDomains } from '../domains/links.ts'
import { fleetDigest, reviewDigest } from '../fleet/reviews.ts'
import type { Tables } from '../tables.ts'
import { scheduleReviews } from '../warnings/reviews.ts'
import { closeWarnings } from '../warnings/warnings.ts'
import type { Basis } from './derivation.ts'
import { kindsWith } from './mail-kinds.ts'
import { identifierColumns, settingColumns } from './monitor-columns.ts'
import { endPause, type MonitorKey } from './pauses.ts'
import { insertRouteChecks } from './route-checks.ts'
import { leaveTarget } from './targets.ts'

/** Each setting has the column of its name. */
export type StoredMonitor = MonitorKey & Narrowed<Tables['monitors'], MonitorSettings> & { wish: Wish }
export type IdentifiedMonitor = StoredMonitor &
  MonitorIdentifiers &
  Pick<Tables['monitors'], 'team_policy_id' | 'overdue_s'>

/** `delay_s`: how long its assignments wait. By default they are due at once. */
export type Paced = { delay_s?: number }

const afterDelay = (sql: Sql): Part => sql`statement_timestamp() + delay_s * interval '1 second'`
/** A monitor that waits counts as reviewed, or the review would assign it sooner. */
const asReviewed = (sql: Sql): Part => reviewDigest(sql, fleetDigest(sql))

/** Adds the monitors with their states, and marks them to be assigned. */
export async function insertMonitors(
  sql: Sql,
  added: readonly (Paced & { monitor: StoredMonitor & Partial<Basis> })[],
): Promise<void> {
  if (added.length === 0) return
  const monitors = added.map(({ monitor }) => monitor)
  const delays = added.map(({ delay_s = 0 }) => ({ delay_s }))
  const nowMs = await databaseNowMs(sql)
  const state = initialMonitorState(nowMs)
  // Settings that are left out get the defaults of their columns.
  const columns = sql`${sql(Object.keys(monitors[0] ?? {}))}`
  // Monitors that are added together would otherwise reach a shared server in the same second, for good.
  // Those of one mail system stay together, so that one alert has them all. No interval exceeds a day.
  const offset = sql`abs(hashtext(coalesce(mail_system_id, id)::text) % ${dayMs}) * interval '1 ms'`
  await sql`
    with added as (
      insert into monitors (epoch_at, assign_at, reviewed_for, ${columns})
      select ${nowMs}::timestamptz - ${offset}, case when delay_s > 0 then ${afterDelay(sql)} else now() end,
        case when delay_s > 0 then ${asReviewed(sql)} else '' end, ${columns}
      from rows from (jsonb_populate_recordset(null::monitors, ${sql.json(monitors)}),
        jsonb_to_recordset(${sql.json(delays)}) as (delay_s int)) m
      returning customer_id, id)
    insert into monitor_states (customer_id, monitor_id, state, decision, decision_reason, decision_since)
    select customer_id, id, ${sql.json(state)}, ${state.decision}, ${state.reason}, ${state.decision_since_ms}
    from added`
  await scheduleReviews(
    sql,
    monitors.map(({ customer_id, id }) => ({ customer_id, monitor_id: id, due_ms: nowMs + setupMsMax })),
  )
  await insertRouteChecks(
    sql,
    monitors.filter(({ kind }) => checksRoutes(kind)),
    nowMs,
  )
  await linkDomains(sql, monitors)
}

/**
 * Reads and locks the settings until the transaction ends, which serializes changes to one monitor. The key
 * is not locked, because an evaluation that opens an incident holds the state row and references the key.
 */
export async function lockMonitorForChange(
  sql: Sql,
  whose: Whose,
  id: string,
): Promise<IdentifiedMonitor | undefined> {
  const [monitor] = await sql<IdentifiedMonitor[]>`
    ${lockWhere(sql, sql`m.id = ${id} and ${ofCustomer(sql, whose, 'm.customer_id')}`)}`
  return monitor
}

/** `lockMonitorForChange` for each in turn. Deleted ones are left out. */
export const lockMonitorsForChange = (sql: Sql, keys: readonly MonitorKey[]) => sql<IdentifiedMonitor[]>`
  select locked.* from (${keyRows(sql, keys)}) wanted,
    lateral (${lockWhere(sql, sql`m.customer_id = wanted.customer_id and m.id = wanted.id`)}) locked`

const keyRows = (sql: Sql, keys: readonly MonitorKey[]): Part => sql`select * from ${eachMonitor(sql, keys)}`

const lockWhere = (sql: Sql, which: Part): Part => sql`
  select m.id, m.customer_id, ${settingColumns(sql)}, m.wish, ${identifierColumns(sql)},
    m.team_policy_id, m.overdue_s
  from monitors m where ${which} and deleted_at is null for no key update`

/**
 * `reassign`: a setting that probes need has changed, so a new generation of assignments is due. `moved`: the
 * target has changed, so results for the old one are disregarded (flow/monitors/target.ts). `edited`:
 * anything in the target has, such as its password, so it is tested at once. `review`: it may want other
 * probes than before.
 */
type Replacement = Paced &
  Record<'reassign' | 'moved' | 'edited' | 'review', boolean> & {
    monitor: StoredMonitor & Partial<Basis & { overdue_s: number }>
  }

/** Writes all settings. A column that a monitor lacks keeps its value. */
export async function replaceMonitors(sql: Sql, replacements: readonly Replacement[]): Promise<void> {
  const monitors = replacements.map(({ monitor }) => monitor)
  const given = new Set(monitors.flatMap((monitor) => Object.keys(monitor)))
  const columns = sql`${sql([...given.difference(new Set(['id', 'customer_id', 'overdue_s']))].toSorted())}`
  const rows = replacements.map(({ monitor, reassign, edited, review, delay_s }) => {
    return { id: monitor.id, monitor, reassign, edited, review, delay_s }
  })
  const waits = sql`delay_s > 0 and (reassign or assign_at is not null)`
  await sql`
    update monitors m set (${columns}) = (select ${columns} from jsonb_populate_record(m, r.monitor)),
      generation = generation + reassign::int,
      assign_at = case when ${waits} then ${afterDelay(sql)} when reassign then now() else assign_at end,
      edit_generation = case when edited then generation + 1 else edit_generation end,
      edited_at = case when edited then now() else edited_at end,
      reviewed_for = case when ${waits} then ${asReviewed(sql)} when review then '' else reviewed_for end
    from jsonb_to_recordset(${sql.json(rows)})
      as r (id uuid, monitor jsonb, reassign boolean, edited boolean, review boolean, delay_s int)
    where m.id = any(${monitors.map(({ id }) => id)}::uuid[]) and m.id = r.id`
  for (const { monitor } of replacements.filter(({ moved }) => moved)) {
    const { id, customer_id } = monitor
    await sql`
      update monitors set target_generation = generation, overdue_s = default, joined = '{}', trials = '{}'
      where customer_id = ${customer_id} and id = ${id}`
    await leaveTarget(sql, { customer_id, monitor_id: id })
    await unlinkDomains(sql, [id])
    await linkDomains(sql, [monitor])
  }
}

/** Locks the states, in the same order as result ingestion. Returns the monitors with an open incident. */
export async function lockStatesForDeletion(sql: Sql, keys: readonly MonitorKey[]) {
  const states = await sql<Pick<Tables['monitor_states'], 'customer_id' | 'monitor_id' | 'incident_id'>[]>`
    select customer_id, monitor_id, incident_id from monitor_states
    where (customer_id, monitor_id) in (${keyRows(sql, keys)}) order by customer_id, monitor_id for update`
  return states.filter(({ incident_id }) => incident_id !== null)
}

/** Without a state row a monitor is never evaluated again, even if results still arrive. */
export async function deleteMonitors(sql: Sql, keys: readonly MonitorKey[]): Promise<void> {
  const ids = keys.map(({ id }) => id)
  const these = keyRows(sql, keys)
  await sql`delete from route_surveys where (customer_id, monitor_id) in (${these})`
  await unlinkDomains(sql, ids)
  await closeWarnings(sql, ids, 'monitor_deleted')
  // Reports still cover its history, and need its last pause and its first passed test.
  const paused = await sql<MonitorKey[]>`
    select customer_id, id from monitors where (customer_id, id) in (${these}) and pause is not null`
  for (const monitor of paused) await endPause(sql, monitor)
  await sql`
    with state as (
      delete from monitor_states where (customer_id, monitor_id) in (${these})
      returning monitor_id, watched_since)
    update monitors m set deleted_at = now(), assign_at = now(), generation = generation + 1,
      team_policy_id = null, was_watched_since = (select watched_since from state where monitor_id = m.id)
    where (customer_id, id) in (${these})`
}

/**
 * For each of these test addresses, all the customer's in the same mail domain, which one responder serves.
 * Their order is stable.
 */
export async function readNeighbors(sql: Sql, customerId: string, addresses: string[]) {
  const domainOf = (address: string) => address.split('@')[1]?.toLowerCase() ?? ''
  const rows = await sql<{ address: string }[]>`
    select distinct lower(target->>'address') as address from monitors
    where customer_id = ${customerId} and deleted_at is null
      and kind in ${kindsWith(sql, 'setup', 'responder')}
      and lower(split_part(target->>'address', '@', 2)) = any(${addresses.map(domainOf)}::text[])
    order by address`
  const byDomain = Map.groupBy(
    rows.map(({ address }) => address),
    domainOf,
  )
  return (address: string): string[] => byDomain.get(domainOf(address)) ?? []
}

export async function assignedProbes(sql: Sql, customerId: string, monitorId: string): Promise<string[]> {
  const rows = await sql<Pick<Tables['assignments'], 'probe_id'>[]>`
    select probe_id from assignments a
    where customer_id = ${customerId} and monitor_id = ${monitorId} and withdrawn_at is null
      and last_slot is null
      and exists (select from probes where id = a.probe_id and retired_at is null)
    order by probe_id`
  return rows.map((row) => row.probe_id)
}

/** The names of the customer's monitors with a set value beyond what a service level allows. */
export async function monitorsBeyond(
  sql: Sql,
  customerId: string,
  granted: { period_min_s: number; open_period_min_s: number; vantages: number; modes: ConfirmationMode[] },
): Promise<string[]> {
  const rows = await sql<Pick<Tables['monitors'], 'name'>[]>`
    select name from monitors
    where customer_id = ${customerId} and deleted_at is null
      and (wish ? 'period_s' and period_s < ${granted.period_min_s}
        or wish ? 'open_period_s' and open_period_s < ${granted.open_period_min_s}
        or wish ?| '{vantages,quorum}' and vantages > ${granted.vantages}
        or wish ? 'mode' and mode <> all(${granted.modes}::text[]))
    order by name limit 20`
  return rows.map((row) => row.name)
}
