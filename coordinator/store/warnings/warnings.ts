/** Stores warnings (the table `findings`). Writing one requires the lock on its subject. */

import { storable } from '../../../common/storable.ts'
import type { Person } from '../../core/access/signature.ts'
import type { SubjectType } from '../../core/warnings/evidence.ts'
import {
  kindsAbout,
  kindsAwaitingPass,
  subjectOf,
  timingOf,
  type WarningKind,
  warningKinds,
} from '../../core/warnings/kinds.ts'
import type { CloseReason, Warning } from '../../core/warnings/warning.ts'
import { nameFor } from '../access/signatures.ts'
import { reviewSubjects } from '../alerting/reviews.ts'
import { announceAll, type Channels } from '../db/announce.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Whose } from '../db/listing.ts'
import { settleLosses } from '../loss/states.ts'
import type { Tables } from '../tables.ts'
import { type OfMonitor, requestReview } from './reviews.ts'

/**
 * For the operator's warnings, `customer_id` is the team's, which hides the row from all customers.
 * `subject_id` is null for the installation.
 */
export type OfSubject = { customer_id: string; subject_id: string | null }
export type StoredWarning<S extends SubjectType = SubjectType> = Warning<S> & OfSubject

const subjectColumns = {
  monitor: 'monitor_id',
  reporter: 'reporter_id',
  probe: 'probe_id',
  destination: 'destination_id',
  installation: null,
} as const satisfies Record<SubjectType, keyof Tables['findings'] | null>

const subjectId = (sql: Sql) =>
  sql`coalesce(f.monitor_id, f.reporter_id, f.probe_id, f.destination_id) as subject_id`

export const columns = (sql: Sql, whose: Whose = null) => sql`
  f.customer_id, f.id, ${subjectId(sql)}, f.monitor_id, f.kind, f.key,
  f.urgency, f.facts, f.since as since_ms, f.pending_seen_at as pending_seen_ms, f.opened_at as opened_ms,
  f.unobserved_since as unobserved_since_ms, f.gone_at as gone_ms, f.flapping, f.closed_at as closed_ms,
  f.close_reason, f.muted_at as muted_ms, ${nameFor(sql, 'muted_by', whose)}, f.muted_by_staff, f.notified,
  f.escalates, f.acknowledged_at as acknowledged_ms, ${nameFor(sql, 'acknowledged_by', whose)},
  f.muted_by_id, f.acknowledged_by_id`

/** Also leaves out kinds that only a newer coordinator can read. */
export const isAbout = (sql: Sql, subjects: readonly SubjectType[]): Part =>
  sql`f.kind = any(${kindsAbout(...subjects)}::text[])`

const flappingMsMax = Math.max(...warningKinds.map((kind) => timingOf(kind).flappingMs))

/** Oldest first, the warnings that a review may still change or refer to. */
const toReview = <S extends SubjectType>(sql: Sql, subjects: readonly S[], which: Part) => sql<
  StoredWarning<S>[]
>`
  select ${columns(sql)} from findings f
  where ${which} and ${isAbout(sql, subjects)}
    and (closed_at is null or notified or closed_at > now() - ${flappingMsMax} * interval '1 millisecond')
  order by opened_at, id`

/** By subject. */
export async function warningsToReview<S extends 'monitor' | 'reporter' | 'destination'>(
  sql: Sql,
  subject: S,
  ids: readonly string[],
): Promise<Map<string | null, StoredWarning<S>[]>> {
  const column: string = subjectColumns[subject]
  const rows = await toReview(sql, [subject], sql`${sql(column)} = any(${[...ids]}::uuid[])`)
  return Map.groupBy(rows, ({ subject_id }) => subject_id)
}

/** Those of all probes, or of the installation. */
export const installationWarningsToReview = <S extends 'probe' | 'installation'>(sql: Sql, subject: S) =>
  toReview(sql, [subject], sql`monitor_id is null and reporter_id is null and destination_id is null`)

/** The probes share the installation's lock, because every coordinator reviews all of them. */
export async function lockInstallation(sql: Sql): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('installation warnings'))`
}

export async function saveWarning(sql: Sql, warning: StoredWarning): Promise<void> {
  const { customer_id, id, subject_id, kind, key } = warning
  const column = subjectColumns[subjectOf(kind)]
  const changing = {
    urgency: warning.urgency,
    facts: sql.json(storable(warning.facts) as never),
    since: warning.since_ms,
    pending_seen_at: warning.pending_seen_ms,
    opened_at: warning.opened_ms,
    unobserved_since: warning.unobserved_since_ms,
    gone_at: warning.gone_ms,
    flapping: warning.flapping,
    closed_at: warning.closed_ms,
    close_reason: warning.close_reason,
    muted_at: warning.muted_ms,
    muted_by: warning.muted_by,
    muted_by_id: warning.muted_by_id ?? null,
    muted_by_staff: warning.muted_by_staff ?? false,
    notified: warning.notified,
    escalates: warning.escalates,
  } satisfies Partial<Tables['findings']>
  const row = { customer_id, id, ...(column && { [column]: subject_id }), kind, key, ...changing }
  const reopens = sql`findings.closed_at is not null and excluded.closed_at is null`
  await sql`
    insert into findings ${sql(row)} on conflict (customer_id, id) do update set ${sql(changing)},
      acknowledged_at = case when not (${reopens}) then findings.acknowledged_at end,
      acknowledged_by = case when not (${reopens}) then findings.acknowledged_by end`
  if (warning.escalates) await reviewSubjects(sql, [id])
}

export async function setNotified(sql: Sql, id: string, notified: boolean): Promise<void> {
  await sql`update findings set notified = ${notified} where id = ${id}`
}

/** For pending warnings, which nobody has seen. */
export async function dropWarnings(sql: Sql, ids: string[]): Promise<void> {
  if (ids.length > 0) await sql`delete from findings where id = any(${ids}::uuid[])`
}

/**
 * Also acknowledges the same problem on other monitors with the same policy, because only one of those
 * warnings is sent. `saveWarning` never sets these columns, so this needs no lock on those monitors.
 */
export async function acknowledgeWarnings(
  sql: Sql,
  warning: Warning & OfMonitor,
  by: Person,
  isStaff: boolean,
): Promise<void> {
  const { customer_id, id, monitor_id, kind, key } = warning
  const acknowledged = await sql<Announced[]>`
    update findings f set acknowledged_at = now(), acknowledged_by = ${by.name},
      acknowledged_by_id = ${by.id}, acknowledged_by_staff = ${isStaff}
    from monitors m
    where f.customer_id = ${customer_id} and f.kind = ${kind} and f.key = ${key} and f.closed_at is null
      and f.acknowledged_at is null and m.customer_id = f.customer_id and m.id = f.monitor_id
      and (f.id = ${id} or f.escalates and m.escalation_policy_id is not distinct from (
        select escalation_policy_id from monitors where customer_id = ${customer_id} and id = ${monitor_id}))
    returning f.customer_id, f.id, f.kind, f.monitor_id as subject_id`
  await reviewSubjects(
    sql,
    acknowledged.map((one) => one.id),
  )
  await announceWarnings(sql, acknowledged)
}

/** Returns those that were open. The caller asks for the review, which notifies everybody who was warned. */
export async function closeWarningsOf(
  sql: Sql,
  subject: 'monitor' | 'reporter' | 'destination',
  ids: readonly string[],
  reason: CloseReason,
): Promise<Announced[]> {
  if (ids.length === 0) return []
  const kept = reason === 'target_changed' ? kindsAwaitingPass : []
  const closed = await sql<Announced[]>`
    update findings f set closed_at = now(), close_reason = ${reason}
    where ${sql(subjectColumns[subject])} = any(${[...ids]}::uuid[]) and closed_at is null
      and ${isAbout(sql, [subject])} and f.kind <> all(${kept}::text[])
    returning customer_id, id, kind, ${subjectId(sql)}`
  await announceWarnings(sql, closed)
  return closed
}

/** Closes the open warnings of these monitors, and asks for their reviews. */
export async function closeWarnings(sql: Sql, monitorIds: string[], reason: CloseReason): Promise<void> {
  await settleLosses(sql, monitorIds)
  const closed = await closeWarningsOf(sql, 'monitor', monitorIds, reason)
  const owners = new Map(closed.map((one) => [one.subject_id ?? '', one.customer_id]))
  for (const [monitor_id, customer_id] of owners) await requestReview(sql, { customer_id, monitor_id })
}

/** The same for one kind, on all monitors. */
export async function closeWarningsOfKind(
  sql: Sql,
  kind: WarningKind<'monitor'>,
  reason: CloseReason,
): Promise<void> {
  const closed = await sql<Announced[]>`
    with closed as (
      update findings f set closed_at = now(), close_reason = ${reason}
      where kind = ${kind} and closed_at is null returning customer_id, id, kind, ${subjectId(sql)}),
    reviews as (
      insert into finding_reviews (customer_id, monitor_id) select customer_id, subject_id from closed)
    select * from closed`
  await announceWarnings(sql, closed)
}

export async function deleteWarnings(sql: Sql, monitorIds: string[]): Promise<void> {
  await sql`delete from findings where monitor_id = any(${monitorIds}::uuid[])`
}

export type Announced = Pick<StoredWarning, 'customer_id' | 'subject_id' | 'id' | 'kind'>

/** Announces the warnings to the dashboards, and also their monitors, whose `notices` depend on them. */
export const announceWarnings = (sql: Sql, warnings: readonly Announced[]): Promise<void> =>
  announceAll(
    sql,
    'live',
    warnings.flatMap(({ customer_id, id, kind, subject_id }): Channels['live'][] => {
      const subject = subjectOf(kind)
      if (subject !== 'monitor')
        return [{ kind: subject === 'reporter' ? 'server_finding' : 'installation_warning', customer_id, id }]
      return [
        { kind: 'finding', customer_id, id },
        { kind: 'monitor', customer_id, id: subject_id ?? '' },
      ]
    }),
  )
