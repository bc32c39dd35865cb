/** Each subject's and owner's escalation. Changing its progress requires the owner's lock (reviews.ts). */

import { storable } from '../../../common/storable.ts'
import { teamId } from '../../core/access/team.ts'
import type { Acknowledger, EscalationProgress } from '../../core/alerting/inputs.ts'
import type { UnreachedIncident } from '../../core/alerting/unreached.ts'
import type { UnreachedAlert } from '../../core/notifications/alert.ts'
import type { WrittenMessage } from '../../core/notifications/carries.ts'
import { fullNameOf } from '../../core/notifications/summary.ts'
import { teamPolicyOf } from '../access/team.ts'
import type { Part, Sql } from '../db/connection.ts'
import { namedDomain } from '../monitors/monitor-columns.ts'
import type { Tables } from '../tables.ts'

export type Escalation = Pick<Tables['escalations'], 'held' | 'acknowledged_by_unnamed_key'> & {
  progress: EscalationProgress
  is_acknowledged: boolean
}

export async function findEscalation(sql: Sql, ownerId: string, id: string): Promise<Escalation | undefined> {
  const [row] = await sql<Escalation[]>`
    select progress, held, acknowledged_at is not null as is_acknowledged, acknowledged_by_unnamed_key
    from escalations where subject_id = ${id} and owner_id = ${ownerId}`
  return row
}

export async function hasTeamPolicy(sql: Sql, monitorId: string): Promise<boolean> {
  const rows = await sql`select from monitors m where id = ${monitorId} and ${teamPolicyOf(sql)} is not null`
  return rows.length > 0
}

export async function withoutOwnPolicy(sql: Sql, monitorIds: readonly string[]): Promise<Set<string>> {
  const rows = await sql<{ id: string }[]>`
    select id from monitors
    where id = any(${monitorIds as string[]}::uuid[]) and escalation_policy_id is null`
  return new Set(rows.map(({ id }) => id))
}

/** Names the ids beside a join on them, which a plan from before an outage would do by reading all rows. */
const isOneOf = (sql: Sql, ownerId: string, rows: readonly { id: string }[]): Part =>
  sql`e.owner_id = ${ownerId} and e.subject_id = any(${rows.map(({ id }) => id)}::uuid[])`

export async function saveHeld(
  sql: Sql,
  ownerId: string,
  rows: { id: string; held: boolean }[],
): Promise<void> {
  if (rows.length === 0) return
  await sql`
    update escalations e set held = r.held
    from jsonb_to_recordset(${sql.json(rows)}) as r (id uuid, held boolean)
    where e.subject_id = r.id and ${isOneOf(sql, ownerId, rows)}`
}

/** `wake_ms` is null if the escalation is finished. `is_withdrawn`: its acknowledgement no longer counts. */
export type EscalationUpdate = {
  id: string
  progress: EscalationProgress
  is_withdrawn: boolean
  wake_ms: number | null
}

export async function saveEscalations(sql: Sql, ownerId: string, rows: EscalationUpdate[]): Promise<void> {
  await sql`
    with looked as (
      select e.customer_id, r.* from escalations e
      join jsonb_to_recordset(${sql.json(storable(rows) as never)})
        as r (id uuid, progress jsonb, is_withdrawn boolean, wake_ms float8) on e.subject_id = r.id
      where ${isOneOf(sql, ownerId, rows)}),
    saved as (
      update escalations e set progress = r.progress, is_live = r.wake_ms is not null,
        acknowledged_at = case when not r.is_withdrawn then acknowledged_at end,
        acknowledged_by = case when not r.is_withdrawn then acknowledged_by end,
        acknowledged_by_id = case when not r.is_withdrawn then acknowledged_by_id end,
        acknowledged_contact_id = case when not r.is_withdrawn then acknowledged_contact_id end,
        acknowledged_by_unnamed_key = not r.is_withdrawn and acknowledged_by_unnamed_key
      from looked r
      where e.subject_id = r.id and ${isOneOf(sql, ownerId, rows)} and (e.progress <> r.progress
        or e.is_live <> (r.wake_ms is not null) or r.is_withdrawn))
    insert into alert_reviews (customer_id, owner_id, subject_id, due_at)
    select customer_id, ${ownerId}, id, to_timestamp(wake_ms / 1000) from looked where wake_ms is not null`
}

export async function saveProgress(
  sql: Sql,
  ownerId: string,
  id: string,
  progress: EscalationProgress,
): Promise<void> {
  await sql`
    update escalations set progress = ${sql.json(progress)}
    where subject_id = ${id} and owner_id = ${ownerId}`
}

/**
 * For the team, or else for each incident's customer, whose acknowledgement is copied to the incident.
 * Returns the ids of those that were open and not yet acknowledged.
 */
export async function acknowledgeEscalations(
  sql: Sql,
  isTeam: boolean,
  ids: readonly string[],
  { by, by_id, contact_id, is_unnamed_key = false }: Acknowledger,
): Promise<Set<string>> {
  const rows = await sql<{ id: string }[]>`
    insert into escalations as e (customer_id, subject_id, owner_id, monitor_id, acknowledged_at,
      acknowledged_by, acknowledged_by_id, acknowledged_contact_id, acknowledged_by_unnamed_key)
    select customer_id, id, ${isTeam ? sql`${teamId}::uuid` : sql`customer_id`}, monitor_id,
      clock_timestamp(), ${by}, ${by_id ?? null}, ${contact_id}, ${is_unnamed_key}
    from incidents where id = any(${ids as string[]}::uuid[]) and resolved_at is null order by id
    on conflict (subject_id, owner_id) do update
    set acknowledged_at = excluded.acknowledged_at, acknowledged_by = ${by},
      acknowledged_by_id = excluded.acknowledged_by_id,
      acknowledged_contact_id = ${contact_id}, acknowledged_by_unnamed_key = ${is_unnamed_key}
    where e.acknowledged_at is null
    returning subject_id as id`
  const changed = rows.map(({ id }) => id)
  if (changed.length > 0 && !isTeam)
    await sql`
      update incidents set acknowledged_at = now(), acknowledged_by = ${by}
      where id = any(${changed}::uuid[])`
  return new Set(changed)
}

export async function clearAcknowledgements(sql: Sql, ids: readonly string[]): Promise<void> {
  if (ids.length > 0)
    await sql`update incidents set acknowledged_at = null, acknowledged_by = null
      where id = any(${ids}::uuid[])`
}

/** Newest first. */
export async function listUnreached(sql: Sql): Promise<UnreachedIncident[]> {
  const rows = await sql<
    (UnreachedIncident & { customer: { id: string; name: string }; is_team: boolean })[]
  >`
    select u.*, e.monitor_id, e.customer_id, e.owner_id, m.name,
      jsonb_build_object('id', c.id, 'name', c.name) as customer,
      ${namedDomain(sql)} as domain, e.owner_id = ${teamId} as is_team
    from escalations e
    cross join jsonb_to_record(e.progress->'unreached')
      as u (since_ms float8, reason text, brief jsonb, is_nobody boolean, mentions jsonb)
    join monitors m on m.customer_id = e.customer_id and m.id = e.monitor_id
    join customers c on c.id = e.customer_id
    where e.progress ? 'unreached' order by u.since_ms desc, e.subject_id`
  return rows.map(({ name, customer, is_team, ...rest }) => ({
    ...rest,
    name: fullNameOf({ monitor_name: name, customer }) + (is_team ? ' (team)' : ''),
  }))
}

/** The last notification about unreached incidents to this operator address. Locks until commit. */
export async function lockLastUnreached(sql: Sql, address: string) {
  await sql`select pg_advisory_xact_lock(hashtext('unreached'))`
  const [row] = await sql<(WrittenMessage & { alert: UnreachedAlert })[]>`
    select facts as alert, created_at as written_ms, state = 'failed' as has_failed,
      state = 'accepted' and delivery is distinct from 'failed' as is_sent
    from pages
    where address = ${address} and kind in ('unreached', 'unreached_over') order by created_at desc limit 1`
  return row ?? null
}
