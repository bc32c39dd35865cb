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
import type { Sql } from '../db/connection.ts'
import { ofCustomer, type Whose } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { linkDomains, unlinkDomain } from '../domains/links.ts'
import type { Tables } from '../tables.ts'
import { scheduleReviews } from '../warnings/reviews.ts'
import { closeWarnings } from '../warnings/warnings.ts'
import type { Basis } from './derivation.ts'
import { kindsWith } from './mail-kinds.ts'
import { identifierColumns, settingColumns } from './monitor-columns.ts'
import { endPause, type MonitorKey } from './pauses.ts'
import { deleteRouteCheck, insertRouteChecks } from './route-checks.ts'
import { leaveTarget } from './targets.ts'

/** Each setting has the column of its name. */
export type StoredMonitor = MonitorKey & Narrowed<Tables['monitors'], MonitorSettings> & { wish: Wish }
type IdentifiedMonitor = StoredMonitor &
  MonitorIdentifiers &
  Pick<Tables['monitors'], 'team_policy_id' | 'overdue_s'>

/** Adds the monitors with their states, and marks them to be assigned. */
export async function insertMonitors(sql: Sql, monitors: (StoredMonitor & Partial<Basis>)[]): Promise<void> {
  if (monitors.length === 0) return
  const nowMs = await databaseNowMs(sql)
  const state = initialMonitorState(nowMs)
  // Settings that are left out get the defaults of their columns.
  const columns = sql`${sql(Object.keys(monitors[0] ?? {}))}`
  // Monitors that are added together would otherwise reach a shared server in the same second, for good.
  // Those of one mail system stay together, so that one alert has them all. No interval exceeds a day.
  const offset = sql`abs(hashtext(coalesce(mail_system_id, id)::text) % ${dayMs}) * interval '1 ms'`
  await sql`
    with added as (
      insert into monitors (epoch_at, ${columns})
      select ${nowMs}::timestamptz - ${offset}, ${columns}
      from jsonb_populate_recordset(null::monitors, ${sql.json(monitors)})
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
    select m.id, m.customer_id, ${settingColumns(sql)}, m.wish, ${identifierColumns(sql)},
      m.team_policy_id, m.overdue_s
    from monitors m
    where m.id = ${id} and ${ofCustomer(sql, whose, 'm.customer_id')} and deleted_at is null
    for no key update`
  return monitor
}

/**
 * Writes all settings. `reassign`: a setting that probes need has changed, so a new generation of assignments
 * is due. `moved`: the target has changed, so results for the old one are disregarded
 * (flow/monitors/target.ts). `edited`: anything in the target has, such as its password, so it is tested at
 * once. `review`: it may want other probes than before.
 */
export async function replaceMonitor(
  sql: Sql,
  { id, customer_id, overdue_s: _, ...settings }: StoredMonitor & Partial<Basis & { overdue_s: number }>,
  { reassign, moved, edited, review }: Record<'reassign' | 'moved' | 'edited' | 'review', boolean>,
): Promise<void> {
  await sql`
    update monitors set ${sql(settings)}
      ${reassign ? sql`, generation = generation + 1, assign_at = now()` : sql``}
      ${moved ? sql`, target_generation = generation + 1, overdue_s = default` : sql``}
      ${moved ? sql`, joined = '{}', trials = '{}'` : sql``}
      ${edited ? sql`, edit_generation = generation + 1, edited_at = now()` : sql``}
      ${review ? sql`, reviewed_for = ''` : sql``}
    where customer_id = ${customer_id} and id = ${id}`
  if (moved) {
    await leaveTarget(sql, { customer_id, monitor_id: id })
    await unlinkDomain(sql, id)
    await linkDomains(sql, [{ id, customer_id, ...settings }])
  }
}

/** Without a state row the monitor is never evaluated again, even if results still arrive. */
export async function deleteMonitor(sql: Sql, customerId: string, id: string): Promise<void> {
  await deleteRouteCheck(sql, { customer_id: customerId, monitor_id: id })
  await unlinkDomain(sql, id)
  await closeWarnings(sql, { customer_id: customerId, monitor_id: id }, 'monitor_deleted')
  // Reports still cover its history, and need its last pause and its first passed test.
  await endPause(sql, { customer_id: customerId, id })
  await sql`
    with state as (
      delete from monitor_states where customer_id = ${customerId} and monitor_id = ${id}
      returning watched_since)
    update monitors set deleted_at = now(), assign_at = now(), generation = generation + 1,
      team_policy_id = null, was_watched_since = (select watched_since from state)
    where customer_id = ${customerId} and id = ${id}`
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
