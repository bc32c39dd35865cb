/**
 * Deletes rows that are no longer needed. Incidents, notifications and the audit log are kept, and results
 * are dropped by the week (result-weeks.ts).
 */

import { queueHoursMax } from '../../contract/reporters/queue-history.ts'
import { keptMs } from '../../core/history/history.ts'
import { purgeIdempotencyKeys } from '../access/idempotency.ts'
import { isTakenOrNot } from '../fleet/probe-link.ts'
import { isAbandonedTrial } from '../fleet/probe-mail.ts'
import { isExpiredDiscovery } from '../monitors/discoveries.ts'
import { purgeJunk } from '../monitors/junk-returns.ts'
import type { Part, Sql } from './connection.ts'

/** By table, the condition under which a row `t` has expired. */
export type ExpiredRows = (sql: Sql) => Record<string, Part>

/** Results are accepted for 7 days, so rows they depend on last longer. */
const expiredRows: ExpiredRows = (sql) => ({
  overdues: sql`at < now() - interval '7 days'`,
  step_retries: sql`added_at < now() - interval '7 days'`,
  forward_refusals: sql`until_at < now()`,
  failed_attempts: sql`started_at < now() - interval '1 day'`,
  control_trips: sql`started_at < now() - interval '7 days'`,
  probe_proofs: sql`started_at < now() - interval '8 days'`,
  probe_greetings: sql`started_at < now() - interval '8 days'`,
  probe_failures: sql`started_at < now() - interval '1 day'`,
  probe_hours: sql`start_at < now() - interval '2 days'`,
  jobs: sql`probe_id = any(array(select id from probes)) and expires_at < now() - interval '8 days'
    and ${isTakenOrNot(sql)}`,
  // A disconnected probe keeps running its old assignments for three more days.
  assignments: sql`withdrawn_at < now() - interval '11 days'`,
  // A passed test of a route is remembered for 30 days (core/evaluation/verdict.ts).
  route_tests: sql`started_at < now() - interval '31 days'`,
  routes: sql`tested_at < now() - interval '2 days'`,
  // Kept for a while, so that the link's page can still show how the incident ended.
  phone_links: sql`exists (
    select from pages p join incidents i on i.id = p.incident_id
    where p.customer_id = t.customer_id and p.id = t.page_id and i.resolved_at < now() - interval '7 days')
    or exists (
      select from pages p join drills d on d.id = p.drill_id
      where p.id = t.page_id and d.ends_at < now() - interval '7 days')
    or t.customer_id is null and not exists (
      select from pages p join findings f on f.id = p.finding_id
      where p.id = t.page_id and coalesce(f.closed_at, now()) > now() - interval '7 days')`,
  // Lost messages last as long as the roll-ups that their rate is based on.
  missing_messages: sql`status in ('awaited', 'excluded') and sent_at < now() - interval '90 days'
    or status = 'lost' and sent_at < now() - ${keptMs.day} * interval '1 millisecond'`,
  findings: sql`closed_at < now() - interval '90 days'`,
  escalations: sql`not exists (select from incidents where id = t.subject_id)
    and not exists (select from findings where customer_id = t.customer_id and id = t.subject_id)
    and not (monitor_id is null and is_live)`,
  reported_tests: sql`reported_at < now() - interval '3 hours'`,
  queue_samples: sql`at < now() - ${queueHoursMax} * interval '1 hour'`,
  reporters: sql`revoked_at is not null and not exists (select from findings where reporter_id = t.id)`,
  sms_replies: sql`received_at < now() - interval '30 days'`,
  sms_tests: sql`channel <> 'sms' and created_at < now() - interval '2 days'`,
  destination_states: sql`disabled_reason is null and (held_until is null or held_until < now())
    and (failures = 0 or customer_id is not null and not exists (
      select from contact_methods m where m.customer_id = t.customer_id and m.address = t.address))
    and review_at is null and not exists (select from findings where destination_id = t.id)`,
  discoveries: isExpiredDiscovery(sql),
  probe_mail: isAbandonedTrial(sql),
  domain_requests: sql`created_at < now() - interval '1 hour'`,
  domain_changes: sql`noticed_at < now() - interval '400 days'`,
  sessions: sql`expires_at < now()`,
  sign_in_attempts: sql`full_at < now()`,
  coordinators: sql`seen_at < now() - interval '1 hour'`,
  // A probe's last one stays, for the fault that says when it expired.
  probe_certificates: sql`not_after < now() - interval '1 day' and (
    exists (select from probe_certificates where probe_id = t.probe_id and not_after > t.not_after)
    or exists (select from probes where id = t.probe_id and retired_at is not null))`,
})

/** Keeps even a backlog of years within the statement timeout. */
const rowsAtOnce = 20_000

/** Returns how many rows were removed, by table. */
export async function tidyUp(
  sql: Sql,
  ofFeatures: readonly ExpiredRows[] = [],
): Promise<Record<string, number>> {
  const counts: Record<string, number> = {
    idempotency_keys: await purgeIdempotencyKeys(sql),
    junk_returns: await purgeJunk(sql),
  }
  for (const [table, isExpired] of [expiredRows, ...ofFeatures].flatMap((of) => Object.entries(of(sql))))
    counts[table] = await remove(sql, table, isExpired)
  return counts
}

async function remove(sql: Sql, table: string, isExpired: Part): Promise<number> {
  const { count } = await sql`
    delete from ${sql(table)}
    where ctid = any(array(select ctid from ${sql(table)} t where ${isExpired} limit ${rowsAtOnce}))`
  return count < rowsAtOnce ? count : count + (await remove(sql, table, isExpired))
}
