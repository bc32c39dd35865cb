/** Selects the tests that an evaluation reads from a backlog of results reported long after they ran. */
import { dayMs } from '../../../common/durations.ts'
import { resultAgeMsMax } from '../../../common/limits.ts'
import type { Part, Sql } from '../db/connection.ts'
import { resultsOfMonitor, startedSince } from '../history/result-rows.ts'

/** Older results are not accepted. */
export const inBacklog = (sql: Sql): Part =>
  startedSince(sql, sql`now() - ${resultAgeMsMax + dayMs} * interval '1 millisecond'`)

/**
 * A subquery for the keys of the monitor's results `r` that match `where`. It skips those that are further
 * than `windowMs` from any change of a location's outcome, because the status cannot change there. Three days
 * of backlog with one outage shrink to a few dozen rows.
 */
export function backlogKeys(
  sql: Sql,
  monitor: { customer_id: Part; monitor_id: Part },
  where: Part,
  windowMs: Part,
): Part {
  const window = sql`${windowMs} * interval '1 millisecond'`
  const outcome = sql`case when outcome = 'slow' then 'ok' else outcome end`
  return sql`
    select probe_id, started_at from (
      select probe_id, started_at,
        max(changed_at) over (order by started_at) as change_before,
        min(changed_at) over (order by started_at desc) as change_after
      from (
        select probe_id, started_at,
          case when ${outcome} is distinct from
            lag(${outcome}) over (partition by probe_id order by started_at)
          then started_at end as changed_at
        from ${resultsOfMonitor(sql, monitor, sql`${where} and ${inBacklog(sql)}`)} r) t) t
    where started_at <= change_before + ${window} or started_at >= change_after - ${window}`
}
