/** The open incidents that are due for another diagnosis. */

import type { VoteView } from '../../core/evaluation/evidence.ts'
import type { Cause } from '../../core/incidents/cause.ts'
import type { Part, Sql } from '../db/connection.ts'
import { mailKindList } from '../monitors/mail-kinds.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { monitorName } from '../queues/names.ts'
import { reportedOf } from './reported-tests.ts'

export const incidentsAtOnce = 100

export const incidentsToDiagnose: DueRows = {
  queue: 'diagnoses',
  table: 'incidents',
  alias: 'incidents',
  column: 'diagnose_at',
  where: (sql) => sql`resolved_at is null`,
  key: (sql) => sql`incidents.id`,
  nameOf: (sql, id) => monitorName(sql, sql`(select monitor_id from incidents where id = ${id})`),
}

/** The longest wait for the next review. */
export const diagnosisMsMax = 300_000

export type DueIncident = { customer_id: string; id: string; monitor_id: string; has_evidence: boolean }

/**
 * When to review the new or changed incident `i`. Without a source of evidence, the review only looks whether
 * there is one by then.
 */
export const firstDiagnosisAt = (sql: Sql): Part => sql`(
  select case when m.kind not in ${mailKindList(sql)} then 'infinity'
    when ${hasSources(sql)} then now() else now() + interval '5 min' end
  from monitors m where m.customer_id = i.customer_id and m.id = i.monitor_id)`

const hasSources = (sql: Sql): Part => sql`(
  exists (
    select from reporters where state is not null and coalesce(customer_id, m.customer_id) = m.customer_id)
  or exists (
    select from monitors other
    where other.customer_id = m.customer_id and other.mail_system_id = m.mail_system_id
      and other.kind <> m.kind offset 0))`

/** For a reporter that begins to report. Incidents that are being evaluated keep their turn. */
export async function diagnoseWithReporter(sql: Sql, reporterId: string): Promise<void> {
  await sql`
    update incidents set diagnose_at = now() where (customer_id, id) in (
      select i.customer_id, i.id from incidents i join reporters p on p.id = ${reporterId}
      where i.resolved_at is null and i.diagnose_at > now() and i.diagnose_at < 'infinity'
        and i.customer_id = coalesce(p.customer_id, i.customer_id)
      for no key update of i skip locked)`
}

/**
 * Schedules the next review of incidents that are due: often while people wait for an explanation, and rarely
 * later. `has_evidence`: a reporter or another monitor may know something, so the review is worth its cost.
 */
export const takeDueDiagnoses = (sql: Sql, { isDue }: Selection): Promise<DueIncident[]> =>
  sql<DueIncident[]>`
    with due as (
      select id, monitor_id from incidents where ${isDue}
      order by diagnose_at limit ${incidentsAtOnce} for update skip locked)
    update incidents i set diagnose_at = case
      when m.kind not in ${mailKindList(sql)} then 'infinity'
      when i.cause @> '{"diagnosis": {"is_fault": true}}' or not ${hasSources(sql)}
        then now() + interval '5 min'
      else now() + least(greatest((now() - i.opened_at) / 10, interval '20 s'), interval '5 min') end
    from due cross join lateral (select * from monitors where id = due.monitor_id offset 0) m
    -- Without the array, a plan from before the outage may search all incidents for each one that is due.
    where i.id = any(array(select id from due)) and i.id = due.id
    returning i.customer_id, i.id, i.monitor_id,
      m.kind in ${mailKindList(sql)} and (${hasReporter(sql)} or ${hasLaterOutage(sql)}) as has_evidence`

const hasReporter = (sql: Sql): Part => sql`exists (select from reporters) and exists (
  select from ${reportedOf(sql, { customer_id: sql`m.customer_id`, monitor_id: sql`m.id` })})`

/** Nothing explains it yet, and a monitor of another type in its mail system has failed with it or since. */
const hasLaterOutage = (sql: Sql): Part => sql`i.cause #> '{facts,finding}' is null and exists (
  select from monitors other
  cross join lateral (
    select down_at from incidents
    where customer_id = other.customer_id and monitor_id = other.id and resolved_at is null offset 0) its
  where other.customer_id = m.customer_id and other.mail_system_id = m.mail_system_id and other.kind <> m.kind
    and its.down_at >= i.opened_at and its.down_at > now() - interval '6 min')`

/** Null if it has ended. */
export async function lockOpenIncident(
  sql: Sql,
  { customer_id, id }: { customer_id: string; id: string },
): Promise<{ cause: Cause; vantages: VoteView[] } | null> {
  const [row] = await sql<{ cause: Cause; vantages: VoteView[] }[]>`
    select cause, vantages from incidents
    where customer_id = ${customer_id} and id = ${id} and resolved_at is null for no key update`
  return row ?? null
}
