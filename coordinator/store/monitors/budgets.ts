/** Counts requested tests against their monitors' daily budgets (core/monitors/quotas/budget.ts). */
import type { JobCause } from '../../../common/wire/assignment.ts'
import { type Budget, requestsLeft } from '../../core/monitors/quotas/budget.ts'
import type { Sql } from '../db/connection.ts'

type Request = { customer_id: string; monitor_id: string }

/** Of the requests for monitors with a budget, those that it allows. Insert them in the same transaction. */
export async function grantRequests<T extends Request>(
  sql: Sql,
  requests: readonly T[],
  cause: JobCause,
): Promise<T[]> {
  const byMonitor = Map.groupBy(requests, ({ monitor_id }) => monitor_id)
  // Callers hold different row locks, so waiting could deadlock. The schedule makes up for a refusal.
  const budgets = await sql<(Budget & { id: string; is_locked: boolean })[]>`
    select id, daily_budget, vantages, period_s,
      pg_try_advisory_xact_lock(hashtextextended('budget ' || id, 0)) as is_locked
    from monitors
    where customer_id = any(${[...new Set(requests.map(({ customer_id }) => customer_id))]}::uuid[])
      and id = any(${[...byMonitor.keys()]}::uuid[]) and daily_budget is not null`
  const locked = budgets.filter(({ is_locked }) => is_locked)
  const used = await countRequests(
    sql,
    locked.map(({ id }) => id),
  )
  return locked.flatMap(({ id, ...budget }) =>
    (byMonitor.get(id) ?? []).slice(0, requestsLeft(budget, cause, used.get(id) ?? 0)),
  )
}

/** Those of the last day. A test that failed before the server took its message has cost nothing. */
async function countRequests(sql: Sql, monitorIds: string[]): Promise<Map<string, number>> {
  const rows = await sql<{ monitor_id: string; used: number }[]>`
    select monitor_id, count(*)::int as used from jobs j
    where probe_id = any(array(select id from probes)) and monitor_id = any(${monitorIds}::uuid[])
      and cause <> 'routes' and expires_at > now() - interval '24 hours'
      and not exists (
        select from full_results r
        where r.customer_id = j.customer_id and r.monitor_id = j.monitor_id and r.probe_id = j.probe_id
          and r.started_at between j.created_at - interval '1 hour' and j.expires_at + interval '1 hour'
          and r.job_id = j.id and r.sent_at is null and r.outcome <> 'not_run')
    group by monitor_id`
  return new Map(rows.map(({ monitor_id, used }) => [monitor_id, used]))
}
