/** When outages began and ended, as far as tests can tell. */
import { dayMs } from '../../../common/durations.ts'
import { resultAgeMsMax } from '../../../common/limits.ts'
import { everyTestFailed } from '../../core/evaluation/every-test-failed.ts'
import type { VoteView } from '../../core/evaluation/evidence.ts'
import type { PastIncident } from '../../core/history/gaps.ts'
import type { Span } from '../../core/time/spans.ts'
import { clockCorrection } from '../db/clock.ts'
import type { Sql } from '../db/connection.ts'
import { eachMonitor } from '../db/listing.ts'
import type { MonitorKey } from '../monitors/pauses.ts'
import { newestResults, resultsOf } from './result-rows.ts'
import { isPassed } from './results.ts'

/**
 * For each incident that has just ended, stores the two times between which mail recovered: the start of the
 * last failed test, and when the first passing message after it was accepted (the server may have deferred it
 * until then).
 *
 * `passing` lists the probes that pass again. If it is empty because the incident was resolved manually, the
 * probes that detected the outage are used. As for the votes, all times are corrected by each probe's clock
 * offset.
 */
export async function recordOutageEnds(
  sql: Sql,
  ended: readonly { customer_id: string; id: string; passing: string[] }[],
): Promise<void> {
  const rows = ended.map(({ customer_id, id, passing }) => ({ customer_id, id, passing }))
  const clockOffset = clockCorrection(sql, 'r')
  const correctedStart = sql`(r.started_at + ${clockOffset})`
  const location = {
    customer_id: sql`w.customer_id`,
    monitor_id: sql`o.monitor_id`,
    probe_id: sql`v.probe_id`,
  }
  // The index has the uncorrected start time. This margin covers the clock error, and the corrected time is
  // then compared exactly.
  const margin = sql`interval '5 minutes'`
  // After the clock was set back, earlier results lie in the future.
  const isPast = sql`r.ingested_at <= clock_timestamp()`
  const failed = sql`r.started_at >= o.since_at - ${margin} and ${correctedStart} >= o.since_at
    and r.outcome not in ('ok', 'slow', 'blocked', 'not_run') and ${isPast}`
  const passed = sql`r.started_at >= last_fail.at - ${margin} and ${correctedStart} > last_fail.at
    and ${isPassed(sql, 'r')} and ${isPast}`
  await sql`
    update incidents i set last_fail_at = last_fail.at, first_pass_at = first_pass.at
    from jsonb_to_recordset(${sql.json(rows)}) as w (customer_id uuid, id uuid, passing uuid[])
    cross join lateral (
      select monitor_id, since_at,
        case when cardinality(w.passing) > 0 then w.passing
          else array(select distinct (vote->>'probe_id')::uuid from jsonb_array_elements(vantages) as vote)
          end as probe_ids
      from incidents where customer_id = w.customer_id and id = w.id and kind = 'down' offset 0) o
    cross join lateral (
      select coalesce(max(${correctedStart}), o.since_at) as at from unnest(o.probe_ids) as v (probe_id)
      cross join lateral ${newestResults(sql, location, 1, failed)} r) last_fail
    cross join lateral (
      select min(coalesce(r.sent_at, r.started_at) + ${clockOffset}) as at
      from unnest(o.probe_ids) as v (probe_id)
      cross join lateral ${resultsOf(sql, location, passed)} r) first_pass
    where i.customer_id = w.customer_id and i.id = w.id`
}

/** How many incidents of one monitor are read at most. */
export const incidentsMax = 5_000

/** How long after an outage its incident can still be opened, as results that old are still evaluated. */
const openedAfterMs = resultAgeMsMax + dayMs

/**
 * For each monitor, the newest `incidentsMax` incidents that may overlap the period, oldest first. The
 * incident for an outage within the period may have been opened after it.
 */
export async function incidentsBetween(
  sql: Sql,
  monitors: readonly MonitorKey[],
  { start_ms, end_ms }: Span,
): Promise<PastIncident[]> {
  const rows = await sql<(Omit<PastIncident, 'every_test_failed'> & { votes: VoteView[] })[]>`
    select i.* from ${eachMonitor(sql, monitors)} cross join lateral (
      select id, monitor_id, kind, last_good_at as last_good_ms, since_at as since_ms, opened_at as opened_ms,
        last_fail_at as last_fail_ms, first_pass_at as first_pass_ms, resolved_at as resolved_ms,
        cause->>'text' as cause, down_at as confirmed_ms,
        least(acknowledged_at, (select min(e.acknowledged_at) from escalations e
          where e.subject_id = incidents.id))
          as acknowledged_ms,
        case when kind = 'unconfirmed' then vantages else '[]' end as votes
      from incidents
      where customer_id = m.customer_id and monitor_id = m.id and opened_at <= ${end_ms + openedAfterMs}
        and (resolved_at is null or resolved_at >= ${start_ms})
      order by opened_at desc limit ${incidentsMax}) i
    order by i.opened_ms`
  return rows.map(({ votes, ...incident }) => ({ ...incident, every_test_failed: everyTestFailed(votes) }))
}
