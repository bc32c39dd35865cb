/** The progress of on-demand tests. It is only displayed, and never used for evaluation. */
import type { Progress } from '../../../common/wire/results.ts'
import type { Sql } from '../db/connection.ts'
import { isJobOf } from '../fleet/probe-link.ts'
import { locationOf, newestResults } from '../history/result-rows.ts'
import { ofTarget } from './monitor-columns.ts'
import type { MonitorKey } from './pauses.ts'

export async function saveJobProgress(
  sql: Sql,
  probeId: string,
  jobId: string,
  progress: Progress,
): Promise<void> {
  await sql`update jobs set progress = ${sql.json(progress)} where id = ${jobId} and ${isJobOf(sql, probeId)}`
}

/** The result `r` belongs to the job `j`, or to a later test. */
const endsJob = (sql: Sql) =>
  sql`r.started_at > j.created_at - interval '1 hour' and (r.job_id = j.id or r.started_at > j.created_at)`

/** Each probe's newest progress, unless that test or a later one has finished. */
export const readJobProgress = (sql: Sql, { customer_id, id }: MonitorKey) =>
  sql<(Progress & { region: string })[]>`
    select p.region, j.progress->>'so_far' as so_far, j.progress->'detail' as detail
    from monitors m, probes p, lateral (
      select * from jobs j
      where probe_id = p.id and monitor_id = m.id and cause <> 'routes' and progress is not null
        and ${ofTarget(sql, sql`j`, sql`m.target_generation`)}
        and expires_at > now() - m.timeout_s * interval '1 second'
      order by id desc limit 1) j
    where m.customer_id = ${customer_id} and m.id = ${id} and not exists (
      select from ${newestResults(sql, locationOf(sql, 'm', 'p'), 1, endsJob(sql))} r)
    order by p.region`
