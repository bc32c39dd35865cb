/**
 * Which passes still hold for a location, and the probes that have not joined monitors
 * (core/fleet/trials.ts).
 */
import type { TrialGroup } from '../../core/fleet/trial-states.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Part, Sql } from '../db/connection.ts'
import { locationOf, newestResult } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { kindsWith, mailKindList } from '../monitors/mail-kinds.ts'

/** A change of the return address is dated by the probe's clock if that is ahead. */
export const addressSince = (sql: Sql, probe: string): Part =>
  sql`(${sql(probe)}.return_address_since + least(${clockCorrection(sql, probe)}, interval '0'))`

/** From when a pass of `monitors m` holds: the probe's host and, for a message, its return address. */
export const passesHoldSince = (
  sql: Sql,
  probe: string,
): Part => sql`coalesce(greatest(${sql(probe)}.host_since,
  case when m.kind in ${mailKindList(sql)} then ${addressSince(sql, probe)} end), '-infinity')`

/** The result `r` is for the present target of `monitors m`, and from the probe as it is now. */
export const isForCurrentTarget = (sql: Sql, probe: string): Part => sql`
  coalesce(r.generation, 1) >= m.target_generation
  and r.started_at >= ${passesHoldSince(sql, probe)} - ${clockCorrection(sql, probe)}`

/** When the probe's newest passing test of `monitors m` began; null: none is known. */
export function lastPassOf(sql: Sql, probe: string): Part {
  const passed = sql`${isForCurrentTarget(sql, probe)} and ${isPassed(sql, 'r')}`
  return sql`(select started_at from ${newestResult(sql, locationOf(sql, 'm', probe), passed)} r)`
}

/** The SQL version of `isWithin` in common/domains.ts, which responders use. */
const isWithin = (sql: Sql, domain: Part, parent: Part): Part =>
  sql`right('.' || ${domain}, length(${parent}) + 1) = '.' || ${parent}`

/**
 * The responder of `monitors m` is not known to reply to this address: it has replied to no probe in that
 * domain or above it, and the domain was neither `named` nor in use when the monitor was created. With
 * `accept_echo`, a forward names single addresses. This only gives advice; a trial decides.
 */
export function mayIgnore(sql: Sql, address: Part, named: readonly string[]): Part {
  const domainOf = (of: Part) => sql`lower(split_part(${of}, '@', 2))`
  return sql`(m.kind in ${kindsWith(sql, 'setup', 'responder')} and (m.accept_echo or not (
    exists (
      select from unnest(${[...named]}::text[]) parent
      where ${isWithin(sql, domainOf(address), sql`parent`)} and not exists (
        select from late_return_domains late where late.domain = parent and late.named_at > m.created_at))
    or exists (
      select from probes q
      where ${isWithin(sql, domainOf(address), domainOf(sql`q.return_address`))}
        and (greatest(q.enrolled_at, q.return_address_since) <= m.created_at and not m.trials ? q.id::text
            and (q.retired_at < m.created_at) is not true
          or ${lastPassOf(sql, 'q')} is not null)))))`
}

/**
 * True if `probe_failures f` is a timeout from a responder that predates the probe and has never replied to
 * it. That is no evidence against the probe.
 */
export const isIgnoredNewcomer = (sql: Sql, probe: string): Part => sql`(f.outcome = 'timeout' and exists (
  select from monitors m
  where m.customer_id = f.customer_id and m.id = f.monitor_id
    and m.kind in ${kindsWith(sql, 'setup', 'responder')}
    and m.created_at < greatest(${sql(probe)}.enrolled_at, ${sql(probe)}.return_address_since)
    and ${lastPassOf(sql, probe)} is null))`

export const hasTrials = (sql: Sql): Part =>
  sql`m.trials <> '{}' and m.deleted_at is null and m.pause is null`

/** The `Trial`s of `monitors m`, as a JSON array. */
export const trialsOf = (sql: Sql): Part => sql`case when m.trials = '{}' then '[]' else (
  select coalesce(json_agg(json_build_object('probe_id', p.id, 'probe_name', p.name, 'state', t.value,
    'return_address', p.return_address) order by p.name), '[]')
  from jsonb_each_text(m.trials) t join probes p on p.id = t.key::uuid and p.retired_at is null) end`

/** The monitors that a probe has not joined, by probe and reason. */
export const listTrialGroups = (sql: Sql, namedMax: number): Promise<TrialGroup[]> => sql<TrialGroup[]>`
  select p.id as probe_id, p.name as probe_name, p.return_address,
    g.state, g.has_responder, g.count, (
      select json_agg(json_build_object('id', id, 'name', name) order by name)
      from monitors where id = any(g.ids)) as first
  from (
    select t.key::uuid as probe_id, t.value as state, count(*)::int as count,
      m.kind in ${kindsWith(sql, 'setup', 'responder')} as has_responder,
      (array_agg(m.id order by m.id desc))[:${namedMax}::int] as ids
    from monitors m, jsonb_each_text(m.trials) t where ${hasTrials(sql)} group by 1, 2, 4) g
  join probes p on p.id = g.probe_id and p.retired_at is null
  order by p.name, g.state`
