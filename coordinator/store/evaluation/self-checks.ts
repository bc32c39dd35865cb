/** Loads a probe's other tests, as sources for core/evaluation/self-checks/table.ts. */
import { domainOf } from '../../../common/mail/headers.ts'
import {
  type Greeting,
  type NewestReturn,
  noOtherTests,
  type OtherFailure,
  type OtherTests,
  type OwnTest,
  type SelfCheck,
} from '../../core/evaluation/self-checks/record.ts'
import { spanOfSelfChecks } from '../../core/evaluation/self-checks/references.ts'
import { needsSteps } from '../../core/evaluation/self-checks/table.ts'
import { merged } from '../../core/time/spans.ts'
import type { Part, Sql } from '../db/connection.ts'

/** `relayedTo`: the domain of a check on port 25, if the probe's messages go through a relay. */
type Location = { probe_id: string; tests: readonly OwnTest[]; relayedTo?: string | null }
/** The tests that one probe ran between two reboots. */
type Boot = { probe_id: string; boot_id: string; tests: OwnTest[] }

/**
 * Reads the probes' health evidence around all these tests once, and nothing if none has failed.
 * Returns a way to get the part of it that is about some of the tests.
 */
export async function readOtherTests(
  sql: Sql,
  locations: readonly Location[],
): Promise<(probeId: string, tests: readonly OwnTest[]) => OtherTests> {
  const boots = bootsOf(locations)
  if (boots.length === 0) return () => noOtherTests
  const [selfChecks, returns, relayed, failures, greetings] = await Promise.all([
    readSelfChecks(sql, boots),
    readReturns(sql, boots),
    readRelayedReturns(sql, locations),
    readFailures(sql, boots),
    readGreetings(sql, boots),
  ])
  const selfChecksOf = byProbe(selfChecks)
  const returnsOf = byProbe([...returns, ...relayed])
  const failuresOf = byProbe(failures)
  const greetingsOf = byProbe(greetings)
  return (probeId, tests) => {
    const spans = merged(tests.filter(needsSteps).map(spanOfSelfChecks))
    if (spans.length === 0) return noOtherTests
    const isNear = ({ started_uptime_ms: atMs }: SelfCheck) =>
      spans.some(({ start_ms, end_ms }) => atMs >= start_ms && atMs <= end_ms)
    return {
      selfChecks: selfChecksOf.get(probeId)?.filter(isNear) ?? [],
      returns: returnsOf.get(probeId) ?? [],
      failures: failuresOf.get(probeId) ?? [],
      greetings: greetingsOf.get(probeId) ?? [],
    }
  }
}

const byProbe = <T extends { probe_id: string }>(rows: readonly T[]): Map<string, T[]> =>
  Map.groupBy(rows, ({ probe_id }) => probe_id)

const bootsOf = (locations: readonly Location[]): Boot[] =>
  [...byProbe(locations)].flatMap(([probe_id, its]) => {
    const failed = its.flatMap(({ tests }) => tests.filter(needsSteps))
    return [...Map.groupBy(failed, ({ boot_id }) => boot_id)].flatMap(([boot_id, tests]) =>
      boot_id === null ? [] : { probe_id, boot_id, tests },
    )
  })

type SelfCheckRow = SelfCheck & { probe_id: string }

/** In a long outage the time spans of most tests overlap. Merging them avoids reading the index twice. */
async function readSelfChecks(sql: Sql, boots: readonly Boot[]): Promise<SelfCheckRow[]> {
  const spans = boots.flatMap(({ probe_id, boot_id, tests }) =>
    merged(tests.map(spanOfSelfChecks)).map((span) => ({ probe_id, boot_id, ...span })),
  )
  const rows = await sql<Omit<SelfCheckRow, 'domain'>[]>`
    select s.probe_id, s.boot_id, c.*
    from unnest(${spans.map(({ probe_id }) => probe_id)}::uuid[],
      ${spans.map(({ boot_id }) => boot_id)}::text[], ${spans.map(({ start_ms }) => start_ms)}::float8[],
      ${spans.map(({ end_ms }) => end_ms)}::float8[]) as s (probe_id, boot_id, start_ms, end_ms)
    cross join lateral (
      select reference, started_uptime_ms, outcome, beside, reached, dead from control_trips
      where probe_id = s.probe_id and boot_id = s.boot_id
        and started_uptime_ms between s.start_ms and s.end_ms) as c`
  return rows.map((row) => ({ ...row, domain: domainOf(row.reference) }))
}

/**
 * The two newest returned messages. They are from different mail domains, so at least one differs from any
 * given target. Also the two newest that show working DNS lookups, and the two that show verified TLS as
 * well.
 */
function readReturns(sql: Sql, boots: readonly Boot[]): Promise<(NewestReturn & { probe_id: string })[]> {
  const newestThat = (reached: Part) => sql`(
    select domain, started_uptime_ms, reached from probe_proofs
    where probe_id = b.probe_id and boot_id = b.boot_id and ${reached}
    order by started_uptime_ms desc limit 2)`
  return sql<(NewestReturn & { probe_id: string })[]>`
    select b.probe_id, b.boot_id, f.*
    from ${bootRows(sql, boots)}
    cross join lateral (
      ${newestThat(sql`true`)}
      union ${newestThat(sql`reached @> '{lookup}'`)}
      union ${newestThat(sql`reached @> '{lookup,verified_tls}'`)}) as f`
}

/** The newest relayed message that came back from each domain whose port 25 is silent to the probe. */
async function readRelayedReturns(sql: Sql, locations: readonly Location[]) {
  const silent = locations.filter(({ relayedTo, tests }) => relayedTo && tests[0]?.outcome === 'unreachable')
  if (silent.length === 0) return []
  return await sql<(NewestReturn & { probe_id: string })[]>`
    select probe_id, boot_id, domain, started_uptime_ms, reached from probe_proofs
    join unnest(${silent.map(({ probe_id }) => probe_id)}::uuid[],
      ${silent.map(({ relayedTo }) => relayedTo ?? '')}::text[]) as w (probe_id, domain)
      using (probe_id, domain)`
}

const bootRows = (sql: Sql, boots: readonly Boot[]) => sql`
  unnest(${boots.map(({ probe_id }) => probe_id)}::uuid[], ${boots.map(({ boot_id }) => boot_id)}::text[])
  as b (probe_id, boot_id)`

/** How many of a probe's newest failures are read. If they are all alike, more would add nothing. */
const failuresMax = 20

/**
 * Skips monitors that have never passed, because their target may simply be wrong. With a plain join, the
 * planner expects few rows and sorts every failure during a mass outage. An unknown limit makes it follow the
 * index.
 */
function readFailures(sql: Sql, boots: readonly Boot[]): Promise<(OtherFailure & { probe_id: string })[]> {
  return sql<(OtherFailure & { probe_id: string })[]>`
    select b.probe_id, b.boot_id, f.*
    from ${bootRows(sql, boots)}
    cross join lateral (
      select f.domain, f.port, f.address, f.started_uptime_ms, f.outcome,
        (s.state#>>'{incident,since_ms}')::float8 as incident_since_ms
      from (
        select * from probe_failures where probe_id = b.probe_id
        order by started_at desc limit (select null::int)) f
      cross join lateral (
        select state from monitor_states
        where customer_id = f.customer_id and monitor_id = f.monitor_id and decision <> 'pending' offset 0) s
      where f.boot_id = b.boot_id and f.outcome is distinct from 'blocked'
      order by f.started_at desc limit ${failuresMax}) as f`
}

/** Per port, the two newest greetings (from different mail systems), and the two newest with verified TLS. */
function readGreetings(sql: Sql, boots: readonly Boot[]): Promise<(Greeting & { probe_id: string })[]> {
  return sql<(Greeting & { probe_id: string })[]>`
    select probe_id, boot_id, port, domain, started_uptime_ms, reached
    from (
      select g.*, row_number() over newest as place, row_number() over newest_verified as verified_place
      from probe_greetings g
      join ${bootRows(sql, boots)} on b.probe_id = g.probe_id and b.boot_id = g.boot_id
      window newest as (partition by g.probe_id, g.boot_id, g.port order by g.started_uptime_ms desc),
        newest_verified as (
          partition by g.probe_id, g.boot_id, g.port
          order by g.reached @> '{verified_tls}' desc, g.started_uptime_ms desc)) g
    where place <= 2 or verified_place <= 2`
}
