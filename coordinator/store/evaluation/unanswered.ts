/** Whether a monitor's responder is known to reply to a probe (core/evaluation/counting.ts). */
import type { Part, Sql } from '../db/connection.ts'
import { locationOf, newestResult, resultsOf } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { kindsWith } from '../monitors/mail-kinds.ts'

const domainOf = (sql: Sql, probe: string): Part =>
  sql`lower(split_part(${sql(probe)}.return_address, '@', 2))`

/** The SQL version of `isWithin` in common/domains.ts, which responders use. */
const isWithin = (sql: Sql, domain: Part, parent: Part): Part =>
  sql`right('.' || ${domain}, length(${parent}) + 1) = '.' || ${parent}`

/** The result `r` is for the current target of `monitors m` and this probe's current return address. */
export const isForCurrentTarget = (sql: Sql, probe: string): Part => sql`
  coalesce(r.generation, 1) >= m.target_generation
  and r.started_at >= coalesce(${sql(probe)}.return_address_since, '-infinity')`

/** When the probe's newest passing test of `monitors m` began; null: none is known. */
export function lastPassOf(sql: Sql, probe: string): Part {
  const passed = sql`${isForCurrentTarget(sql, probe)} and ${isPassed(sql, 'r')}`
  return sql`(select started_at from ${newestResult(sql, locationOf(sql, 'm', probe), passed)} r)`
}

/** `probes q` has enrolled again, and is back at the return address that it had before. */
const isBack = (sql: Sql): Part => sql`q.kept_address = q.return_address`

/** `probes q` is back, and has passed a test of `monitors m` with that address, on whichever host. */
function hadPassed(sql: Sql): Part {
  const passed = sql`coalesce(r.generation, 1) >= m.target_generation
    and r.started_at >= q.kept_address_since and ${isPassed(sql, 'r')}`
  const pass = newestResult(sql, locationOf(sql, 'm', 'q'), passed)
  return sql`(${isBack(sql)} and exists (select from ${pass} r))`
}

/**
 * For `monitors m` and `probes p`. A responder is known to accept a return domain once it has replied to that
 * domain or a parent domain. Until then it is assumed to accept the domains in its setup instructions: the
 * `named` ones, and those of the probes that existed when the monitor was created. That assumption ends when
 * it replies to other probes after this probe's message got no reply. With `accept_echo`, a forward names
 * single addresses, so only a probe's own pass shows that it is among them. A pass from a probe's former host
 * gives only the assumption, because its MX may still lead there.
 */
export function isUnanswered(sql: Sql, named: readonly string[]): Part {
  const isAbove = isWithin(sql, domainOf(sql, 'p'), domainOf(sql, 'q'))
  const isBelowParent = isWithin(sql, domainOf(sql, 'p'), sql`parent`)
  const usedSince = sql`case when ${isBack(sql)} then q.kept_address_since
    else greatest(q.enrolled_at, q.return_address_since) end`
  const wasListed = sql`(
    exists (
      select from unnest(${[...named]}::text[]) parent
      where ${isBelowParent} and not exists (
        select from late_return_domains late where late.domain = parent and late.named_at > m.created_at))
    or exists (
      select from probes q
      where ${isAbove} and (
        ${usedSince} <= m.created_at and coalesce(q.retired_at > m.created_at, true) or ${hadPassed(sql)})))`
  const wasForwarded = sql`exists (
    select from probes q where q.id = p.id and q.return_address = p.return_address and ${hadPassed(sql)})`
  const isAnswered = sql`exists (
    select from probes q where ${isAbove} and ${lastPassOf(sql, 'q')} is not null)`
  const lost = sql`${isForCurrentTarget(sql, 'p')} and r.outcome = 'timeout'`
  const oldest = resultsOf(sql, locationOf(sql, 'm', 'p'), lost, { order: sql`started_at`, count: 1 })
  const firstLost = sql`(select started_at from ${oldest} r)`
  return sql`case
    when m.kind not in ${kindsWith(sql, 'setup', 'responder')} then false
    when case when m.accept_echo then ${lastPassOf(sql, 'p')} is not null else ${isAnswered} end then false
    when not case when m.accept_echo then ${wasForwarded} else ${wasListed} end then true
    when ${firstLost} is null then false
    else exists (select from probes q where ${lastPassOf(sql, 'q')} >= ${firstLost}) end`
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

type Location = { monitor_id: string; probe_id: string }

/** The locations that their monitor's responder is not known to reply to. */
export async function readUnanswered<T extends Location>(
  sql: Sql,
  locations: readonly T[],
  named: readonly string[],
): Promise<T[]> {
  if (locations.length === 0) return []
  const rows = await sql<{ place: number }[]>`
    select l.place::int from unnest(${locations.map(({ monitor_id }) => monitor_id)}::uuid[],
      ${locations.map(({ probe_id }) => probe_id)}::uuid[]) with ordinality as l (monitor_id, probe_id, place)
    join monitors m on m.id = l.monitor_id
    join probes p on p.id = l.probe_id
    where ${isUnanswered(sql, named)}`
  return rows.flatMap(({ place }) => locations[place - 1] ?? [])
}
