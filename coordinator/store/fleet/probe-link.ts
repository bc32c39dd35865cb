import { jobStartMsMax } from '../../../common/limits.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import { withoutFollowUps } from '../../../common/wire/assignment.ts'
import type { Health } from '../../../common/wire/results.ts'
import { arrayOf } from '../db/arrays.ts'
import { byIndex } from '../db/batch.ts'
import type { Part, Sql, SqlPool } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { ofTarget, planColumns } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'
import { relayOf } from './probes.ts'

export type LinkedProbe = Pick<Tables['probes'], 'id' | 'name' | 'region'> &
  Narrowed<Tables['probes'], { public_key: string; key_id: string; return_address: string }>

/** A probe that has enrolled and is not retired. */
export async function findProbe(sql: Sql, probeId: string): Promise<LinkedProbe | null> {
  const [probe] = await sql<LinkedProbe[]>`
    select id, name, region, public_key, key_id, return_address from probes
    where id = ${probeId} and public_key is not null and retired_at is null`
  return probe ?? null
}

export async function needsNewToken(sql: Sql, probeId: string): Promise<boolean> {
  return (await sql`select from probes where id = ${probeId} and needs_new_token`).length > 0
}

export type EnrolmentRow = Pick<Tables['probes'], 'id' | 'name' | 'public_key'> & { expired: boolean }

/** Finds and locks the probe that an enrollment token was issued for. */
export async function findEnrolment(sql: Sql, tokenHash: string): Promise<EnrolmentRow | null> {
  const [row] = await sql<EnrolmentRow[]>`
    select id, name, public_key, enrolment_expires_at < now() as expired from probes
    where enrolment_hash = ${tokenHash} and retired_at is null for update`
  return row ?? null
}

export async function saveEnrolment(
  sql: Sql,
  probe: { id: string; x: string; kid: string; returnAddress: string; version: string },
): Promise<void> {
  await sql`
    update probes set public_key = ${probe.x}, key_id = ${probe.kid}, return_address = ${probe.returnAddress},
      version = ${probe.version}, needs_new_token = false, enrolment_refusal = null,
      return_address_since = case when return_address <> ${probe.returnAddress} then now()
        else return_address_since end,
      enrolled_at = coalesce(enrolled_at, now())
    where id = ${probe.id}`
}

/** The currently valid certificate that expires last. */
export async function findCertificate(
  sql: Sql,
  probeId: string,
): Promise<{ certificate: string; not_after: number } | null> {
  const [row] = await sql<Pick<Tables['probe_certificates'], 'certificate' | 'not_after'>[]>`
    select certificate, not_after from probe_certificates
    where probe_id = ${probeId} and not_after > now() and not_before <= now()
    order by not_after desc limit 1`
  return row ?? null
}

export async function saveCertificate(
  sql: Sql,
  probeId: string,
  issued: { certificate: string; notBeforeMs: number; notAfterMs: number },
): Promise<void> {
  await sql`
    insert into probe_certificates (probe_id, not_before, not_after, certificate)
    values (${probeId}, ${issued.notBeforeMs}, ${issued.notAfterMs}, ${issued.certificate})
    on conflict do nothing`
}

/** Only a probe's newest session counts. Older ones learn that they were replaced from `touchSessions`. */
export async function openSession(
  sql: Sql,
  probeId: string,
  session: {
    id: string
    coordinatorId: string
    version: string
    address?: string | null
    host?: string | null
  },
): Promise<void> {
  await sql`
    update probes set session_id = ${session.id}, coordinator_id = ${session.coordinatorId},
      version = ${session.version},
      link_address = ${session.address ?? null}, link_host = ${session.host ?? null}, link_refusal = null,
      connected_at = now(), last_seen_at = now(), clock_rejected = false,
      recovered_at = case when last_seen_at < now() - interval '60 seconds' then now() else recovered_at end
    where id = ${probeId}`
}

/** Records when each probe was last seen. Returns the sessions that no newer one has replaced. */
export async function touchSessions(
  sql: Sql,
  sessions: { probe_id: string; id: string; silent_ms: number }[],
): Promise<Set<string>> {
  const rows = await sql<{ id: string }[]>`
    update probes p set last_seen_at = greatest(last_seen_at, now() - silent_ms * interval '1 millisecond')
    from jsonb_to_recordset(${sql.json(sessions)}) as h (probe_id uuid, id uuid, silent_ms float8)
    where p.id = h.probe_id and p.session_id = h.id
    returning h.id`
  return new Set(rows.map(({ id }) => id))
}

/** Probes whose silence may be our doing: no coordinator has run for long, or theirs has just died. */
export async function listReconnecting(sql: Sql): Promise<Set<string>> {
  const isRunning = sql`c.seen_at > now() - interval '10 seconds'`
  const rows = await sql<{ id: string }[]>`
    select id from probes p
    where not exists (
        select from coordinators c where ${isRunning} and started_at < now() - interval '1 minute')
      or exists (
        select from coordinators c
        where c.id = p.coordinator_id and not ${isRunning} and c.seen_at > now() - interval '90 seconds')`
  return new Set(rows.map(({ id }) => id))
}

/** Returns whether the probe's abilities or its relay have changed. */
export async function saveHealth(sql: Sql, probeId: string, health: Health): Promise<boolean> {
  const abilities = sql`jsonb_strip_nulls(jsonb_build_object(
    'service_only', nullif(p.health#>>'{abilities,return_mail}' = 'false', false),
    'blocked', nullif(p.health#>>'{abilities,port_25}' = 'blocked', false),
    'relay', ${relayOf(sql)}))`
  const [row] = await sql<{ changed: boolean }[]>`
    with before as (select ${abilities} as skills from probes p where id = ${probeId})
    update probes p set health = ${sql.json(health)}, clock_offset_ms = ${health.clock_offset_ms},
      version = ${health.version}, last_seen_at = now(), health_at = now(), clock_rejected = false
    where id = ${probeId}
    returning ${abilities} <> (select skills from before) as changed`
  return row?.changed === true
}

/** Stores the clock offset of a probe whose session was rejected because of it. */
export async function noteClock(sql: Sql, probeId: string, offsetMs: number): Promise<void> {
  await sql`update probes set clock_offset_ms = ${offsetMs}, clock_rejected = true where id = ${probeId}`
}

export type JobToSend = Pick<
  Tables['jobs'],
  'id' | 'customer_id' | 'cause' | 'retry_login' | 'expires_at'
> & {
  plan: TestPlan
  /** The job's `turn_at` if it has one, else its creation time. */
  created_at: number
  /** The time until `turn_at`. 0 means that the job may be sent. */
  wait_ms: number
}

/**
 * With thousands of new monitors, a confirmation must not queue behind their first tests. A probe has at most
 * this many that it has not taken, and gets at most this many a second.
 */
export const testsNowAtOnce = 100

const isWaitingFor = (sql: Sql, probeId: string | Part): Part =>
  sql`j.probe_id = ${probeId} and j.taken_at is null and j.expires_at > now()`

/**
 * Always true. Jobs that were taken are in another index on probe and expiry than the others, and the planner
 * uses the two only if the condition names both. That needs a bitmap scan, which `preferIndexes` turns off.
 */
export const isTakenOrNot = (sql: Sql): Part => sql`(taken_at is null or taken_at is not null)`

/** The jobs that a probe may still start. */
export const currentJobsOf = (sql: Sql, probeId: string): Part =>
  sql`(select * from jobs where probe_id = ${probeId} and expires_at > now() and ${isTakenOrNot(sql)})`

/**
 * The jobs in `from` that still apply. Jobs for an earlier target are omitted. Monitors are looked up one by
 * one, because in a burst the statistics are out of date, and a join would read all of them.
 */
const sendable = (sql: Sql, from: Part): Part => sql`
  select j.id, j.customer_id, j.cause, j.retry_login, coalesce(j.turn_at, j.created_at) as created_at,
    j.expires_at, greatest(0, extract(epoch from j.turn_at - now()) * 1000)::float8 as wait_ms,
    j.monitor_id, ${planColumns(sql)}
  from ${from} j
  cross join lateral (
    select * from monitors where customer_id = j.customer_id and id = j.monitor_id offset 0) m
  where m.deleted_at is null and m.pause is null and ${ofTarget(sql, sql`j`, sql`m.target_generation`)}`

type JobRow = Omit<JobToSend, 'plan'> & TestPlan

function jobOf(row: JobRow): JobToSend {
  const { id, customer_id, cause, retry_login, created_at, expires_at, wait_ms, ...given } = row
  const plan = given.overdue_s ? given : withoutFollowUps(given)
  return { id, customer_id, cause, retry_login, created_at, expires_at, wait_ms, plan }
}

/**
 * The oldest jobs that the probe has not taken yet and may still start. Those in `sentIds` are left out, but
 * count towards how many it may have on their way.
 */
export const readJobsToSend = (pool: SqlPool, probeId: string, sentIds: readonly string[] = []) =>
  byIndex(pool, (sql) => selectJobsToSend(sql, probeId, sentIds))

async function selectJobsToSend(sql: Sql, probeId: string, sentIds: readonly string[]): Promise<JobToSend[]> {
  const sent = sql`${arrayOf([...sentIds], (id) => id)}::uuid[]`
  // Sorted before the join, so that it stops at the limit.
  const waiting = (cause: Part) => sql`(
    select * from jobs j where ${isWaitingFor(sql, probeId)} and ${cause}
      and j.id not in (select unnest(${sent})) order by expires_at, id)`
  const onTheirWay = (cause: Part) => sql`(
    select count(*) from unnest(${sent}) as sent (id)
    cross join lateral (select * from jobs where id = sent.id offset 0) j
    where ${isWaitingFor(sql, probeId)} and ${cause})`
  const oldest = (cause: Part, limit: number) => sql`
    ${sendable(sql, waiting(cause))} order by j.expires_at, j.id
    limit greatest(0, ${limit}::int - ${onTheirWay(cause)})`
  // "is true" keeps the planner from choosing the index of all jobs but route checks.
  const rows = await sql<JobRow[]>`
    (${oldest(sql`j.cause <> 'test_now'`, 500)})
    union all (${oldest(sql`(j.cause = 'test_now') is true`, testsNowAtOnce)})`
  return rows.map(jobOf)
}

/** Round-robin: each customer's first job, then the second, and so on. Scans all the probe's waiting jobs. */
export async function readJobsByCustomer(sql: Sql, probeId: string): Promise<JobToSend[]> {
  const rows = await sql<JobRow[]>`
    with firsts as materialized (
      select id, customer_id, row_number() over (
        partition by customer_id order by cause in ('test_now', 'routes'), expires_at, id) as place
      from jobs j where ${isWaitingFor(sql, probeId)} and (turn_at is null or turn_at <= now())
      order by place, expires_at, id limit ${testsNowAtOnce})
    ${sendable(sql, sql`(select jobs.* from firsts join jobs using (customer_id, id))`)}`
  return rows.map(jobOf)
}

/**
 * The probes that have more first tests waiting than can be sent before they expire, each with those of these
 * customers that have one among them.
 */
export async function findBusyProbes(
  sql: Sql,
  probeIds: string[],
  customerIds: string[],
): Promise<Map<string, Set<string>>> {
  const rows = await sql<{ probe_id: string; customer_ids: string[] | null }[]>`
    select w.probe_id, waiting.customer_ids from unnest(${probeIds}::uuid[]) as w (probe_id)
    cross join lateral (
      select array_agg(distinct customer_id) filter (where customer_id = any(${customerIds}::uuid[]))
        as customer_ids
      from jobs j where ${isWaitingFor(sql, sql`w.probe_id`)} and cause = 'test_now'
      having count(*) >= ${(testsNowAtOnce * jobStartMsMax) / 1000}) waiting`
  return new Map(rows.map(({ probe_id, customer_ids }) => [probe_id, new Set(customer_ids)]))
}

/** For lookups by job id. Compared as text, or in a burst the planner scans all the probe's jobs for each. */
export const isJobOf = (sql: Sql, probeId: string): Part => sql`probe_id::text = ${probeId}`

/** Does not wait for the disk: after a crash a job is just sent again, and the probe deduplicates by id. */
export async function markJobsTaken(pool: SqlPool, probeId: string, jobIds: string[]): Promise<void> {
  if (jobIds.length === 0) return
  const mark = (sql: Sql) => sql`
    update jobs set taken_at = now() where id = any(${jobIds}::uuid[]) and ${isJobOf(sql, probeId)}
    returning set_config('synchronous_commit', 'off', true)`
  await byIndex(pool, mark)
}

/**
 * Records this coordinator's heartbeat. `started_at` is since when it has been able to receive results: the
 * first call, or the first after a gap in which the coordinator or the database was down.
 */
export async function saveHeartbeat(sql: Sql, coordinatorId: string): Promise<void> {
  await sql`
    insert into coordinators as c (id, started_at, seen_at)
    values (${coordinatorId}, now(), now())
    on conflict (id) do update set seen_at = now(),
      started_at = case when c.seen_at < now() - interval '10 seconds' then now() else c.started_at end`
}

export async function signOff(sql: Sql, coordinatorId: string): Promise<void> {
  await sql`delete from coordinators where id = ${coordinatorId}`
}
