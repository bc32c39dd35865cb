/** Loads the evidence that core/fleet/probe-health.ts uses to decide whether a probe is healthy. */
import { domainOf } from '../../../common/mail/headers.ts'
import {
  type NewestReturn,
  needsSelfCheck,
  type OtherFailure,
  type OwnTest,
  type ProbeRecord,
  type SelfCheck,
  spanOfSelfChecks,
} from '../../core/fleet/probe-health.ts'
import type { Greeting } from '../../core/fleet/service-health.ts'
import { merged } from '../../core/time/spans.ts'
import type { Part, Sql } from '../db/connection.ts'

export type ReportedTest = OwnTest & { probe_id: string }
/** The tests that one probe ran between two reboots. */
type Boot = { probe_id: string; boot_id: string; tests: OwnTest[] }

export type HealthRecord = ProbeRecord & { greetings: readonly Greeting[] }

/** Each probe's health evidence, apart from these tests. Reads nothing if none of them needs a self-check. */
export async function readProbeRecords(
  sql: Sql,
  tests: readonly ReportedTest[],
): Promise<(probeId: string) => HealthRecord> {
  const boots = bootsOf(tests.filter(needsSelfCheck))
  if (boots.length === 0) return () => ({ selfChecks: [], returns: [], failures: [], greetings: [] })
  const [selfChecks, returns, failures, greetings] = await Promise.all([
    readSelfChecks(sql, boots),
    readReturns(sql, boots),
    readFailures(sql, boots),
    readGreetings(sql, boots),
  ])
  const selfChecksOf = byProbe(selfChecks)
  const returnsOf = byProbe(returns)
  const failuresOf = byProbe(failures)
  const greetingsOf = byProbe(greetings)
  return (probeId) => ({
    selfChecks: selfChecksOf.get(probeId) ?? [],
    returns: returnsOf.get(probeId) ?? [],
    failures: failuresOf.get(probeId) ?? [],
    greetings: greetingsOf.get(probeId) ?? [],
  })
}

const byProbe = <T extends { probe_id: string }>(rows: readonly T[]): Map<string, T[]> =>
  Map.groupBy(rows, ({ probe_id }) => probe_id)

function bootsOf(tests: readonly ReportedTest[]): Boot[] {
  const known = tests.flatMap(({ boot_id, ...test }) => (boot_id === null ? [] : { boot_id, ...test }))
  const groups = [...Map.groupBy(known, ({ probe_id, boot_id }) => `${probe_id} ${boot_id}`).values()]
  return groups.flatMap((its) =>
    its.slice(0, 1).map(({ probe_id, boot_id }) => ({ probe_id, boot_id, tests: its })),
  )
}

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

const bootRows = (sql: Sql, boots: readonly Boot[]) => sql`
  unnest(${boots.map(({ probe_id }) => probe_id)}::uuid[], ${boots.map(({ boot_id }) => boot_id)}::text[])
  as b (probe_id, boot_id)`

/** How many of a probe's newest failures are read. If they are all alike, more would add nothing. */
const failuresMax = 20

/**
 * Skips monitors that have never passed, because their target may simply be wrong. With a plain join, the
 * planner expects few rows and reads every failure for each evaluation during a mass outage.
 */
function readFailures(sql: Sql, boots: readonly Boot[]): Promise<(OtherFailure & { probe_id: string })[]> {
  return sql<(OtherFailure & { probe_id: string })[]>`
    select b.probe_id, b.boot_id, f.*
    from ${bootRows(sql, boots)}
    cross join lateral (
      select f.domain, f.port, f.address, f.started_uptime_ms, f.outcome,
        (s.state#>>'{incident,since_ms}')::float8 as incident_since_ms
      from probe_failures f
      cross join lateral (
        select state from monitor_states
        where customer_id = f.customer_id and monitor_id = f.monitor_id and decision <> 'pending' offset 0) s
      where f.probe_id = b.probe_id and f.boot_id = b.boot_id and f.outcome is distinct from 'blocked'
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
      window newest as (partition by g.probe_id, g.port order by g.started_uptime_ms desc),
        newest_verified as (
          partition by g.probe_id, g.port
          order by g.reached @> '{verified_tls}' desc, g.started_uptime_ms desc)) g
    where place <= 2 or verified_place <= 2`
}
