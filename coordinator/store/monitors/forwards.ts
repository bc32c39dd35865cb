/** The monitors whose test messages are forwarded to the forward mailbox. */
import type { ForwardMailbox } from '../../../common/wire/assignment.ts'
import { type ForwardLoad, forwardQuotasOf } from '../../core/monitors/quotas/forward-quota.ts'
import type { Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import { currentJobsOf } from '../fleet/probe-link.ts'

export async function countForwards(sql: Sql): Promise<number> {
  const rows = await sql<{ count: number }[]>`
    select count(*)::int as count from monitors where kind = 'forward' and deleted_at is null`
  return only(rows).count
}

/** Of all customers. Null if the mailbox has no known limit. */
export async function readForwardLoad(sql: Sql, mailbox: ForwardMailbox | null): Promise<ForwardLoad | null> {
  const [quota] = forwardQuotasOf(mailbox)
  if (quota === undefined) return null
  const rows = await sql<Omit<ForwardLoad, 'quota'>[]>`
    select coalesce(sum(86400::float8 * vantages / period_s), 0) as per_day,
      coalesce(sum(vantages), 0)::int as per_round
    from monitors
    where kind = 'forward' and deleted_at is null and pause is null`
  return { quota, ...only(rows) }
}

/** Whether an assignment or job of this probe is for such a monitor, so that it needs the mailbox's login. */
export async function testsForwards(sql: Sql, probeId: string): Promise<boolean> {
  const rows = await sql<{ tests: boolean }[]>`
    select exists (
      select from assignments
      where probe_id = ${probeId} and withdrawn_at is null and plan->>'kind' = 'forward')
    or exists (
      select from ${currentJobsOf(sql, probeId)} j
      join monitors m on m.customer_id = j.customer_id and m.id = j.monitor_id
      where m.kind = 'forward') as tests`
  return only(rows).tests
}
