/** Monitors that may not be using all locations yet, with each connected probe's results for them. */
import type { RolloutMonitor } from '../../core/fleet/rollout.ts'
import type { Sql } from '../db/connection.ts'
import { isForCurrentTarget, isUnanswered, lastPassOf } from '../evaluation/unanswered.ts'
import { locationOf, newestResults } from '../history/result-rows.ts'
import type { Tables } from '../tables.ts'
import { fitnessColumns, isConnected, relayOf } from './probes.ts'

export type RolloutRow = RolloutMonitor & Pick<Tables['monitors'], 'id' | 'customer_id' | 'name'>

export type RolloutScope = {
  limit: number
  before?: string | undefined
  customer_id?: string | undefined
  monitor_ids?: readonly string[] | undefined
}

/** Newest first. Pending monitors are omitted, because their responder has yet to be installed. */
export function readRollout(sql: Sql, scope: RolloutScope, named: readonly string[]): Promise<RolloutRow[]> {
  const { limit, before, customer_id, monitor_ids } = scope
  return sql<RolloutRow[]>`
    select m.id, m.customer_id, m.name, m.kind, m.target, m.accept_echo, m.quorum, m.vantages_max,
      m.daily_budget, coalesce((
      select json_agg(location order by name) from (
        select p.id as probe_id, p.name, p.region, p.asn, ${relayOf(sql)} as relay,
          lower(split_part(p.return_address, '@', 2)) as return_domain, ${fitnessColumns(sql)},
          ${lastPassOf(sql, 'p')} is not null as passed, ${isUnanswered(sql, named)} as unanswered,
          (select outcome
            from ${newestResults(sql, locationOf(sql, 'm', 'p'), 1, isForCurrentTarget(sql, 'p'))} r)
            as last_outcome
        from probes p where p.retired_at is null and p.health is not null and ${isConnected(sql)}
      ) location), '[]') as locations
    from (
      select m.*, l.vantages as vantages_max from monitors m
      join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
      join customers c on c.id = m.customer_id
      join service_levels l on l.id = c.service_level_id
      where m.deleted_at is null and m.pause is null and s.decision <> 'pending'
        and (m.kind = 'roundtrip' or m.quorum = 1 and l.vantages > 1)
        ${before === undefined ? sql`` : sql`and m.id < ${before}`}
        ${customer_id === undefined ? sql`` : sql`and m.customer_id = ${customer_id}`}
        ${monitor_ids === undefined ? sql`` : sql`and m.id = any(${[...monitor_ids]}::uuid[])`}
      order by m.id desc limit ${limit}) m
    order by m.id desc`
}
