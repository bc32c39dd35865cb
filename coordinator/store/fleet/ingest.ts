/** Stores what probes report, each record once, and marks the monitors that need evaluation. */
import type { LateReturn, Overdue, Reach, SelfCheck } from '../../../common/wire/results.ts'
import { isPass } from '../../core/evaluation/verdict.ts'
import type { GivenJob, HeldAssignment } from '../../core/fleet/admission.ts'
import { referenceAnswers, sameMomentMs } from '../../core/fleet/probe-health.ts'
import { arrayOf } from '../db/arrays.ts'
import type { Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { domainOf, ofTarget, servicePort, targetDomain } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'
import { isJobOf } from './probe-link.ts'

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
  const isNew: T[] = []
  for (const late of lates) {
    const { count } = await sql`
      insert into late_returns (customer_id, test_id, monitor_id, probe_id, returned_at, rtt_ms, stamp_at)
      values (${late.customer_id}, ${late.test_id}, ${late.monitor_id}, ${probeId}, ${late.returned_at},
        ${late.rtt_ms}, ${late.stamp_at})
      on conflict do nothing`
    if (count > 0) isNew.push(late)
  }
  return isNew
}

export async function insertOverdues(
  sql: Sql,
  probeId: string,
  overdues: (Overdue & { customer_id: string })[],
): Promise<void> {
  for (const overdue of overdues) {
    await sql`
      insert into overdues (customer_id, test_id, monitor_id, probe_id, started_at, at)
      values (${overdue.customer_id}, ${overdue.test_id}, ${overdue.monitor_id}, ${probeId},
        ${overdue.started_at}, ${overdue.at})
      on conflict do nothing`
  }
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
    const [told] = await sql<Pick<Tables['control_trips'], 'beside'>[]>`
      insert into control_trips (probe_id, id, reference, started_at, returned_at, outcome, rtt_ms, boot_id,
        started_uptime_ms, beside, reached, dead)
      values (${probeId}, ${id}, ${reference}, ${started_at}, ${returned_at}, ${outcome}, ${rtt_ms},
        ${boot_id}, ${started_uptime_ms}, ${beside}, ${reached},
        not exists (select from reference_answers a where a.reference = ${reference} and a.answers))
      on conflict do nothing
      returning beside`
    const answers = told === undefined ? null : referenceAnswers({ outcome, beside: told.beside })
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

export type NewRecords = {
  probeId: string
  /** Monitors with a new record of any kind. */
  told: readonly { customer_id: string; monitor_id: string }[]
  /** Monitors with a new record other than a clean pass. */
  troubled: readonly { customer_id: string; monitor_id: string }[]
  returned: readonly { customer_id: string; monitor_id: string }[]
  /** Failures that were reported late (core/evaluation/past-outage.ts), with clock-corrected start times. */
  late: readonly { monitor_id: string; started_at: number }[]
  /** The probe has shown that it is healthy, so monitors that were waiting for this can be evaluated. */
  proved: boolean
}

/**
 * Marks monitors for evaluation, and returns how many. A `quiet` monitor is marked only by a record other
 * than a clean pass, and any other monitor by every record.
 *
 * Monitors that are already due are updated too. This locks them, so their evaluation waits for this commit.
 * All batches lock in the same order, so that they cannot deadlock.
 */
export async function markForEvaluation(
  sql: Sql,
  { probeId, told, troubled, returned, late, proved }: NewRecords,
): Promise<number> {
  const concerned = [...told, ...troubled, ...returned]
  const monitorIds = arrayOf(concerned, (monitor) => monitor.monitor_id)
  const customerIds = [...new Set(concerned.map((monitor) => monitor.customer_id))]
  const troubledIds = troubled.map((monitor) => monitor.monitor_id)
  const { count } = await sql`
    with concerned as (
      select customer_id, monitor_id from monitor_states
      where customer_id = any(${customerIds}::uuid[]) and monitor_id = any(${monitorIds}::uuid[])
        and (not quiet or monitor_id = any(${troubledIds}::uuid[]))
      union
      select customer_id, monitor_id from monitor_states
      where ${proved} and awaiting_proof @> array[${probeId}]::uuid[] and awaiting_proof <> '{}'),
    locked as (
      select s.customer_id, s.monitor_id
      from monitor_states s
      join concerned c on c.customer_id = s.customer_id and c.monitor_id = s.monitor_id
      order by s.customer_id, s.monitor_id for update of s)
    update monitor_states s set judge_at = least(s.judge_at, now()),
      returned_late = s.returned_late
      or s.monitor_id = any(${returned.map((monitor) => monitor.monitor_id)}::uuid[]),
      late_since = least(s.late_since, (
          select to_timestamp(min(told.started_at) / 1000)
          from unnest(${late.map((failure) => failure.monitor_id)}::uuid[],
            ${late.map((failure) => failure.started_at)}::float8[]) as told (monitor_id, started_at)
          where told.monitor_id = s.monitor_id))
    from locked l
    where s.customer_id = l.customer_id and s.monitor_id = l.monitor_id`
  return count
}
