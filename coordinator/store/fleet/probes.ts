/** Creates, lists and retires probes for the operator. Enrollment and sessions are in probe-link.ts. */

import { noReturnDomain } from '../../../common/wire/abilities.ts'
import type { Health } from '../../../common/wire/results.ts'
import type { Impairment } from '../../core/fleet/impairments.ts'
import type { ProbeFact } from '../../core/fleet/probe-fact.ts'
import type { LoadedProbe, ProbeLoad } from '../../core/monitors/quotas/probe-quota.ts'
import type { Part, Sql } from '../db/connection.ts'
import { olderThan, only, type Paging } from '../db/listing.ts'
import type { Narrowed } from '../db/narrowed.ts'
import { kindsWith, mailKindList } from '../monitors/mail-kinds.ts'
import type { Tables } from '../tables.ts'

export type ProbeRow = Pick<
  Tables['probes'],
  | 'id'
  | 'name'
  | 'region'
  | 'asn'
  | 'provider'
  | 'return_address'
  | 'link_address'
  | 'enrolled_at'
  | 'retired_at'
  | 'clock_offset_ms'
  | 'contradicted'
  | 'monitors_held'
  | 'drained_until'
  | 'last_seen_at'
  | 'version'
  | 'created_at'
> &
  Narrowed<Tables['probes'], { health: Health | null; impairments: Impairment[] }> & {
    link: ProbeFact['state']
    load: ProbeLoad | null
  }

/** `probes p` has been silent for more than a minute. */
export const isLost = (sql: Sql): Part => sql`coalesce(p.last_seen_at < now() - interval '60 seconds', true)`

/** The probe was seen within the link's idle timeout. Null if it has never been seen. */
export const isConnected = (sql: Sql): Part => sql`last_seen_at > now() - interval '45 seconds'`

/** A probe enrolls before its service starts. One that never connects must be reported in the end. */
export const linkStateOf = (sql: Sql): Part => sql`case
  when enrolled_at is null then 'pending'
  when last_seen_at is null and enrolled_at > now() - interval '5 minutes' then 'pending'
  when ${isConnected(sql)} then 'connected'
  else 'lost' end`

export const isDrained = (sql: Sql): Part => sql`(drained_until > now() and retired_at is null) is true`

/** The columns of a `Fitness` (core/fleet/can-run.ts) for `probes p`. */
export const fitnessColumns = (sql: Sql): Part =>
  sql`(p.health->'abilities') - 'relay_problem' as abilities, p.impairments`
export const relayOf = (sql: Sql): Part => sql`p.health#>>'{abilities,relay}'`

/** Null for a probe that runs service checks only. */
export const returnAddressOf = (sql: Sql): Part =>
  sql`case when return_address not like ${`%.${noReturnDomain}`} then return_address end`

/**
 * The `ProbeLoad` of `probes`. Computed only for a probe that uses a
 * third-party account, because one with its own mail server may have a hundred thousand monitors.
 */
const loadOf = (sql: Sql, withUnassigned = false): Part => sql`
  case when probes.health#>>'{abilities,relay}' is not null
    or probes.health#>>'{inbox_source,kind}' = 'mailbox'
  then (
    select jsonb_build_object(
      'relay', jsonb_build_object(
        'per_day', coalesce(sum(per_day) filter (where is_relayed), 0),
        'monitors', count(*) filter (where is_relayed)),
      'return_mailbox', jsonb_build_object(
        'per_day', coalesce(sum(per_day) filter (where is_answered), 0),
        'monitors', count(*) filter (where is_answered)))
    from (
      select round(86400 / (plan->>'period_s')::numeric, 6) as per_day,
        plan#>>'{target,host}' is null and coalesce(plan#>>'{target,port}', '25') = '25' as is_relayed,
        plan->>'kind' in ${kindsWith(sql, 'arrival', 'inbox')}
          or plan#>'{target,submission}' is not null as is_answered
      from (
        select monitor_id, plan from assignments
        where probe_id = probes.id and withdrawn_at is null and last_slot is null
        union all
        -- A monitor that awaits its first assignment may go to any probe.
        select id, jsonb_build_object('period_s', period_s, 'kind', kind, 'target', target) from monitors m
        where ${withUnassigned ? sql`assign_at is not null` : sql`false`}
          and deleted_at is null and pause is null and not exists (
          select from assignments a where a.customer_id = m.customer_id and a.monitor_id = m.id
            and withdrawn_at is null and last_slot is null)) planned
      where plan->>'kind' in ${mailKindList(sql)}) tests)
  end`

/** The probes in service, with the accounts that they use. */
export const listLoadedProbes = (sql: Sql) =>
  listProbeAccounts<Pick<LoadedProbe, 'load'>>(sql, sql`, ${loadOf(sql, true)} as load`)

/** `more`: further columns, such as the load, which takes long to count. */
export async function listProbeAccounts<More = unknown>(sql: Sql, more = sql``) {
  return await sql<(Omit<LoadedProbe, 'load'> & More & { id: string })[]>`
    select id, name, return_address, health#>>'{abilities,relay}' as relay,
      health->'inbox_source' as inbox_source ${more}
    from probes
    where retired_at is null and return_address is not null
    order by region, name`
}

const columns = (sql: Sql) => sql`
  id, name, region, asn, provider, return_address, link_address, enrolled_at, retired_at,
  ${linkStateOf(sql)} as link, health, impairments, clock_offset_ms,
  contradicted, monitors_held, last_seen_at, version, created_at, ${loadOf(sql)} as load,
  case when ${isDrained(sql)} then drained_until end as drained_until`

export async function listProbes(sql: Sql, paging: Paging): Promise<ProbeRow[]> {
  return sql<ProbeRow[]>`
    select ${columns(sql)} from probes
    where ${olderThan(sql, paging)}
    order by id desc limit ${paging.limit + 1}`
}

export async function findProbes(sql: Sql, ids: string[]): Promise<ProbeRow[]> {
  return sql<ProbeRow[]>`select ${columns(sql)} from probes where id = any(${ids}::uuid[])`
}

export async function findProbe(sql: Sql, id: string): Promise<ProbeRow | undefined> {
  return (await findProbes(sql, [id]))[0]
}

export async function lockProbe(sql: Sql, id: string): Promise<ProbeRow | undefined> {
  const [row] = await sql<ProbeRow[]>`select ${columns(sql)} from probes where id = ${id} for update`
  return row
}

export type ProbePlace = Pick<Tables['probes'], 'name' | 'region' | 'asn' | 'provider'>

export async function insertProbe(sql: Sql, probe: ProbePlace & { id: string }): Promise<ProbeRow> {
  return only(await sql<ProbeRow[]>`insert into probes ${sql({ ...probe })} returning ${columns(sql)}`)
}

export async function updateProbe(
  sql: Sql,
  id: string,
  change: Partial<ProbePlace>,
): Promise<ProbeRow | undefined> {
  if (Object.keys(change).length === 0) return findProbe(sql, id)
  const [row] = await sql<ProbeRow[]>`
    update probes set ${sql({ ...change })}
    where id = ${id}
    returning ${columns(sql)}`
  return row
}

/** Only a hash of the token is stored. It works once, within 24 h. */
export async function setEnrolmentToken(sql: Sql, id: string, tokenHash: string): Promise<void> {
  await sql`
    update probes set enrolment_hash = ${tokenHash}, enrolment_expires_at = now() + interval '24 hours',
      replaced_enrolment_hashes = (array_remove(enrolment_hash || replaced_enrolment_hashes, null))[:10],
      enrolment_refusal = null
    where id = ${id}`
}

/** Deletes the probe's key and certificates, so that it must enroll again, and ends the old key's session. */
export async function forgetProbeKey(sql: Sql, id: string): Promise<void> {
  await sql`delete from probe_certificates where probe_id = ${id}`
  await sql`
    update probes set public_key = null, key_id = null, enrolled_at = null, session_id = null,
      coordinator_id = null, last_seen_at = null, connected_at = null, clock_rejected = false,
      displaced_at = null, ran_twice_at = null, link_refusal = null, host_since = now()
    where id = ${id}`
}

/** Retires the probe permanently, and marks its monitors for reassignment. */
export async function retireProbe(sql: Sql, id: string): Promise<ProbeRow> {
  const rows = await sql<ProbeRow[]>`
    update probes
    set retired_at = coalesce(retired_at, now()), enrolment_hash = null, enrolment_expires_at = null
    where id = ${id}
    returning ${columns(sql)}`
  await reassignMonitorsOf(sql, id)
  return only(rows)
}

/** Call when the probe's region, network or abilities change, or it is retired. */
export async function reassignMonitorsOf(sql: Sql, probeId: string): Promise<void> {
  await sql`
    update monitors set assign_at = now()
    where (customer_id, id) in (
      select customer_id, monitor_id from assignments
      where probe_id = ${probeId} and withdrawn_at is null)`
}

/** The domains that replies are sent to. Responders accept no others. */
export async function returnDomains(sql: Sql): Promise<string[]> {
  const rows = await sql<{ domain: string }[]>`
    select distinct lower(split_part(return_address, '@', 2)) as domain from probes
    where return_address not like ${`%.${noReturnDomain}`} and retired_at is null
    order by domain`
  return rows.map((row) => row.domain)
}
