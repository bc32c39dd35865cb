/** The queue of reporters whose warnings must be reviewed. The lock on a reporter's row guards them. */

import type { ServerState } from '../../../common/wire/server-report.ts'
import { teamPolicyOf } from '../access/team.ts'
import { runningSince } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { nameIn } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import type { ReviewedPolicy } from '../warnings/evidence.ts'

export type ReviewedReporter = Pick<Tables['reporters'], 'id' | 'customer_id' | 'name'> & {
  customer_name: string | null
  now_ms: number
  listening_since_ms: number
} & ({ state: ServerState; reported_ms: number } | { state: null; reported_ms: null })

export const reportersToReview: DueRows = {
  queue: 'reporters',
  table: 'reporters',
  alias: 'r',
  column: 'review_at',
  key: (sql) => sql`r.id`,
  nameOf: nameIn('reporters'),
}

/** A coordinator's `started_at` begins anew after a gap in its heartbeat, such as a database outage. */
export const claimDueReporters = (sql: Sql, { isDue }: Selection): Promise<ReviewedReporter[]> =>
  sql<ReviewedReporter[]>`
    select id, customer_id, name, state, reported_at as reported_ms, clock_timestamp() as now_ms,
      (select name from customers where id = r.customer_id) as customer_name,
      ${runningSince(sql)} as listening_since_ms
    from reporters r where ${isDue}
    order by review_at limit 1 for no key update skip locked`

/** Null: no further review. */
export async function scheduleReporterReview(sql: Sql, id: string, inMs: number | null): Promise<void> {
  await sql`
    update reporters set review_at = now() + ${inMs}::float8 * interval '1 millisecond' where id = ${id}`
}

export async function lockReporter(sql: Sql, id: string): Promise<void> {
  await sql`select from reporters where id = ${id} for no key update`
}

/** The policies that get the warnings of a customer's running monitors: their own, or else the team's. */
export const policiesInUse = (sql: Sql, customerId: string) =>
  sql<Pick<ReviewedPolicy, 'customer_id' | 'warnings' | 'severe_warnings_by_sms' | 'steps' | 'repeat'>[]>`
    select customer_id, warnings, severe_warnings_by_sms, steps, repeat from escalation_policies
    where id in (
      select coalesce(m.escalation_policy_id, ${teamPolicyOf(sql)}) from (
        select distinct customer_id, escalation_policy_id, team_policy_id from monitors
        where customer_id = ${customerId} and deleted_at is null and pause is null) m)
    order by id`
