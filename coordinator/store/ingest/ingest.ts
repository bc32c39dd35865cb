/** Stores what probes report, each record once. */
import type { LateReturn, Overdue, Reach, SelfCheck } from '../../../common/wire/results.ts'
import { sameMomentMs } from '../../core/evaluation/self-checks/references.ts'
import { isPass } from '../../core/evaluation/verdict.ts'
import type { GivenJob, HeldAssignment } from '../../core/ingest/admission.ts'
import { referenceStateAfter } from '../../core/ingest/reference-state.ts'
import { arrayOf } from '../db/arrays.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { isJobOf } from '../fleet/probe-link.ts'
import { domainOf, ofTarget, servicePort, targetDomain } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'

/** The probe's current and past assignments for these monitors. */
export function findHoldings(sql: Sql, probeId: string, monitorIds: string[]): Promise<HeldAssignment[]> {
  return sql<HeldAssignment[]>`
    select customer_id, monitor_id, ${domainOf(sql, sql`(plan->'target')`)} as target_domain,
      ${servicePort(sql, sql`(plan->>'kind')`, sql`(plan->'target')`)} as port,
      generation, epoch_ms, (plan->>'period_s')::int as period_s, phase_ms, first_slot, last_slot
    from assignments
    where probe_id = ${probeId} and monitor_id = any(${arrayOf(monitorIds, (id) => id)}::uuid[])`
}

export async function findGivenJobs(
  sql: Sql,
  probeId: string,
  jobIds: string[],
): Promise<Map<string, GivenJob>> {
  if (jobIds.length === 0) return new Map()
  const rows = await sql<GivenJob[]>`
    select j.id, j.customer_id, j.monitor_id, j.cause, j.generation,
      case when ${ofTarget(sql, sql`j`, sql`m.target_generation`)} then ${targetDomain(sql)} end
        as target_domain,
      ${servicePort(sql, sql`m.kind`, sql`m.target`)} as port
    from jobs j
    join monitors m on m.customer_id = j.customer_id and m.id = j.monitor_id
    where j.id = any(${jobIds}::uuid[]) and ${isJobOf(sql, probeId)}`
  return new Map(rows.map((job) => [job.id, job]))
}

/** Maps monitors to their customers, but only those that this probe was ever asked to test. */
export async function findMonitorOwners(
  sql: Sql,
  probeId: string,
  monitorIds: string[],
): Promise<Map<string, string>> {
  if (monitorIds.length === 0) return new Map()
  const rows = await sql<{ monitor_id: string; customer_id: string }[]>`
    select distinct monitor_id, customer_id
    from (
      select monitor_id, customer_id from assignments
      where probe_id = ${probeId} and monitor_id = any(${monitorIds}::uuid[])
      union all
      select monitor_id, customer_id from jobs
      where probe_id = ${probeId} and monitor_id = any(${monitorIds}::uuid[]) and cause <> 'routes') as told`
  return new Map(rows.map((row) => [row.monitor_id, row.customer_id]))
}

/** Returns the rows that were not stored before. */
export async function insertLateReturns<T extends LateReturn & { customer_id: string }>(
  sql: Sql,
  probeId: string,
  lates: T[],
): Promise<T[]> {
  if (lates.length === 0) return []
  const added = await sql<{ test_id: string }[]>`
    insert into late_returns (customer_id, test_id, monitor_id, probe_id, returned_at, rtt_ms, stamp_at)
    select customer_id, test_id, monitor_id, ${probeId}, to_timestamp(returned_at / 1000), rtt_ms,
      to_timestamp(stamp_at / 1000)
    from jsonb_to_recordset(${sql.json(lates)}) as l (customer_id uuid, test_id uuid, monitor_id uuid,
      returned_at float8, rtt_ms float8, stamp_at float8)
    on conflict do nothing returning test_id`
  return lates.filter((late) => added.some(({ test_id }) => test_id === late.test_id))
}

export async function insertOverdues(
  sql: Sql,
  probeId: string,
  overdues: (Overdue & { customer_id: string })[],
): Promise<void> {
  if (overdues.length === 0) return
  await sql`
    insert into overdues (customer_id, test_id, monitor_id, probe_id, started_at, at)
    select customer_id, test_id, monitor_id, ${probeId}, to_timestamp(started_at / 1000),
      to_timestamp(at / 1000)
    from jsonb_to_recordset(${sql.json(overdues)})
      as o (customer_id uuid, test_id uuid, monitor_id uuid, started_at float8, at float8)
    on conflict do nothing`
}

/**
 * A failed self-check is stored with the domains whose messages, sent at the same time, did return, and with
 * whether its reference server has ever replied to any probe.
 */
export async function insertSelfChecks(sql: Sql, probeId: string, selfChecks: SelfCheck[]): Promise<void> {
  for (const selfCheck of selfChecks) {
    const {
      id,
      reference,
      started_at,
      returned_at,
      outcome,
      rtt_ms,
      boot_id,
      started_uptime_ms,
      reached = null,
    } = selfCheck
    const beside = isPass(outcome)
      ? sql`'{}'`
      : sql`array(
        select domain from probe_proofs
        where probe_id = ${probeId} and not control and boot_id = ${boot_id}
          and started_uptime_ms between ${started_uptime_ms - sameMomentMs}
            and ${started_uptime_ms + sameMomentMs}
        limit 2)`
    const [told] = await sql<{ beside: string[]; previous: typeof outcome | null }[]>`
      insert into control_trips (probe_id, id, reference, started_at, returned_at, outcome, rtt_ms, boot_id,
        started_uptime_ms, beside, reached, dead)
      values (${probeId}, ${id}, ${reference}, ${started_at}, ${returned_at}, ${outcome}, ${rtt_ms},
        ${boot_id}, ${started_uptime_ms}, ${beside}, ${reached},
        not exists (select from reference_answers a where a.reference = ${reference} and a.answers))
      on conflict do nothing
      returning beside, case when beside <> '{}' then (
        select c.outcome from control_trips c
        where c.probe_id = ${probeId} and c.boot_id = ${boot_id} and c.reference = ${reference}
          and c.started_uptime_ms < ${started_uptime_ms}
        order by c.started_uptime_ms desc limit 1) end as previous`
    const answers =
      told === undefined ? null : referenceStateAfter({ outcome, beside: told.beside }, told.previous)
    if (answers !== null) await noteReference(sql, reference, answers)
  }
}

/** Written only on change, because many probes use the same reference servers. */
async function noteReference(sql: Sql, reference: string, answers: boolean): Promise<void> {
  const known =
    await sql`select from reference_answers where reference = ${reference} and answers = ${answers}`
  if (known.length > 0) return
  await sql`
    insert into reference_answers (reference, answers)
    values (${reference}, ${answers})
    on conflict (reference) do update set answers = excluded.answers`
}

export type HealthEvidence = Pick<
  Tables['probe_proofs'],
  'domain' | 'started_at' | 'returned_at' | 'control'
> &
  Narrowed<Tables['probe_proofs'], { boot_id: string; started_uptime_ms: number }> & {
    reached: readonly Reach[] | null
  }

/** Keeps the newest verified return per mail domain. A probe reports its boots in order. */
export async function recordHealthEvidence(
  sql: Sql,
  probeId: string,
  proofs: HealthEvidence[],
): Promise<void> {
  for (const { domain, started_at, returned_at, control, boot_id, started_uptime_ms, reached } of proofs) {
    await sql`
      insert into probe_proofs (probe_id, domain, started_at, returned_at, control, boot_id,
        started_uptime_ms, reached)
      values (${probeId}, ${domain}, ${started_at}, ${returned_at}, ${control}, ${boot_id},
        ${started_uptime_ms}, ${reached as string[] | null})
      on conflict (probe_id, domain) do update set started_at = excluded.started_at,
        returned_at = excluded.returned_at, control = excluded.control, boot_id = excluded.boot_id,
        started_uptime_ms = excluded.started_uptime_ms, reached = excluded.reached
      where probe_proofs.boot_id is distinct from excluded.boot_id
        or probe_proofs.started_uptime_ms < excluded.started_uptime_ms`
  }
}

export type Answered = Pick<
  HealthEvidence,
  'domain' | 'started_at' | 'boot_id' | 'started_uptime_ms' | 'reached'
> & {
  port: number
}

/** Keeps the newest server greeting for each port and mail system. */
export async function recordGreetings(sql: Sql, probeId: string, greetings: Answered[]): Promise<void> {
  for (const { port, domain, started_at, boot_id, started_uptime_ms, reached } of greetings) {
    await sql`
      insert into probe_greetings (probe_id, port, domain, started_at, boot_id, started_uptime_ms, reached)
      values (${probeId}, ${port}, ${domain}, ${started_at}, ${boot_id}, ${started_uptime_ms},
        ${reached as string[] | null})
      on conflict (probe_id, port, domain) do update set started_at = excluded.started_at,
        boot_id = excluded.boot_id, started_uptime_ms = excluded.started_uptime_ms, reached = excluded.reached
      where probe_greetings.boot_id <> excluded.boot_id
        or probe_greetings.started_uptime_ms < excluded.started_uptime_ms`
  }
}
