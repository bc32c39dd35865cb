/** The reply history of monitors with follow-up tests. */
import { overdueSMin } from '../../../common/follow-up.ts'
import { type Reply, type ReplyHistory, repliesRead } from '../../core/monitors/reply-history.ts'
import { monitorOfRow, monitorTable, type OfMonitor, rowsFor } from '../db/batch.ts'
import type { Part, Sql } from '../db/connection.ts'
import { latestWeeksFirst, resultsOfMonitor } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'
import { ofTarget } from './monitor-columns.ts'

export async function readReplyHistories(
  sql: Sql,
  monitors: readonly OfMonitor[],
): Promise<(monitor: OfMonitor) => ReplyHistory> {
  const generation = sql`(select target_generation from monitors where id = w.monitor_id)`
  const passed = sql`${isPassed(sql, 'r')} and r.rtt_ms is not null and ${ofTarget(sql, sql`r`, generation)}`
  const isOfIncident = sql`(
    select resolved_at is null or resolved_at > r.started_at from incidents
    where customer_id = w.customer_id and monitor_id = w.monitor_id and since_at <= r.finished_at
    order by opened_at desc limit 1)`
  // A quick reply teaches nothing wrong, so its incident is not looked up.
  const isHealthy = sql`case when r.rtt_ms < ${overdueSMin * 500} then true
    else ${isOfIncident} is not true end`
  const replyMs = sql`case when detail ? 'last_failed_attempt'
    then least(rtt_ms, extract(epoch from returned_at - sent_at) * 1000) else rtt_ms end`
  const read = (count: number, where: Part) => {
    const columns = sql`id, started_at, sent_at, returned_at, rtt_ms, detail`
    const first = { order: sql`started_at desc, id desc`, count, columns }
    const newest = (weeks: Part) => sql`(
      select * from ${resultsOfMonitor(sql, monitorOfRow(sql), sql`${where} and ${weeks}`, first)} r
      order by ${first.order} limit ${count})`
    return rowsFor(
      monitors,
      () => sql<{ place: number; reply: Reply }[]>`
        select w.place, jsonb_strip_nulls(jsonb_build_object('rtt_ms', ${replyMs},
          'started_ms', extract(epoch from started_at) * 1000,
          'mailbox_wait_ms', detail->'mailbox_wait_ms', 'login_delay_s', detail->'login_delay_s')) as reply
        from ${monitorTable(sql, monitors)} cross join lateral ${latestWeeksFirst(sql, count, newest)} r`,
    )
  }
  const [scheduledOf, newestOf] = await Promise.all([
    read(repliesRead.scheduled, sql`${passed} and r.cause = 'slot' and ${isHealthy}`),
    read(repliesRead.newest, passed),
  ])
  return (monitor) => ({
    scheduled: scheduledOf(monitor).map(({ reply }) => reply),
    newest: newestOf(monitor).map(({ reply }) => reply),
  })
}

/**
 * Returns the changed monitors. It skips those that are being edited: waiting would deadlock, and the edit
 * triggers an evaluation.
 */
export const saveOverdue = (sql: Sql, monitors: readonly (OfMonitor & { overdue_s: number })[]) =>
  sql<{ customer_id: string; id: string }[]>`
    update monitors m set overdue_s = w.overdue_s, generation = generation + 1, assign_at = now()
    from ${monitorTable(sql, monitors, { overdue_s: ['int', ({ overdue_s }) => overdue_s] })}
    cross join lateral (
      select id from monitors where customer_id = w.customer_id and id = w.monitor_id
      for no key update skip locked) free
    where m.id = free.id returning m.customer_id, m.id`
