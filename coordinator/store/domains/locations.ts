import type { Location } from '../../core/domains/tally.ts'
import type { Part, Sql } from '../db/connection.ts'
import { isConnected } from '../fleet/probes.ts'
import { mailKindList } from '../monitors/mail-kinds.ts'

export type CheckingProbe = Location & { is_connected: boolean }

const isActive = (sql: Sql): Part => sql`a.withdrawn_at is null and a.last_slot is null`

/** The probes in `ids` that are not retired, as a JSON list of `CheckingProbe`. */
const probesAmong = (sql: Sql, ids: Part): Part => sql`(
  select coalesce(jsonb_agg(jsonb_build_object(
    'probe_id', p.id, 'region', p.region, 'is_connected', coalesce(${isConnected(sql)}, false))), '[]')
  from probes p
  where p.id = any(array(${ids})) and p.retired_at is null)`

/** For `domain_monitors l`. */
export const probesOfMonitor = (sql: Sql): Part =>
  probesAmong(
    sql,
    sql`select a.probe_id from assignments a
      where a.customer_id = l.customer_id and a.monitor_id = l.monitor_id and ${isActive(sql)}`,
  )

/** Enough to find all probes of a domain, while capping the cost for domains with thousands of monitors. */
const assignmentsMax = 300

/**
 * For `domains d`: the probes of its monitors, which the operator has allowed to reach its servers. A probe's
 * own addresses are checked by any probe that tests mail, because other probes must not load the libraries
 * for it.
 */
export const probesOfDomain = (sql: Sql): Part => sql`case when d.probe_id is null
  then ${probesAmong(
    sql,
    sql`select a.probe_id from domain_monitors l
      join assignments a on a.customer_id = l.customer_id and a.monitor_id = l.monitor_id and ${isActive(sql)}
      where l.domain_id = d.id limit ${assignmentsMax}`,
  )}
  else ${probesAmong(
    sql,
    sql`select id from probes any_probe where exists (
      select from assignments a
      where a.probe_id = any_probe.id and ${isActive(sql)} and a.plan->>'kind' in ${mailKindList(sql)})`,
  )} end`
