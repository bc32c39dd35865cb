import { type EarlierOutage, ordinaryOutagesMax } from '../../core/alerting/flapping.ts'
import { monitorTable, type OfMonitor, rowsFor } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'

/**
 * Each monitor's last outages that count towards flapping, newest first: those that alerted, and confirmed
 * ones that maintenance did not suppress. After a manual resolution it is unknown whether mail recovered.
 * Those of an earlier target say nothing about this one.
 */
export const readEarlierOutages = (sql: Sql, monitors: readonly OfMonitor[]) =>
  rowsFor(
    monitors,
    () => sql<(EarlierOutage & { place: number })[]>`
      select w.place, coalesce(down_at, witnessed_at, opened_at) as detected_ms, resolved_at as ended_ms,
        flapping
      from ${monitorTable(sql, monitors)} cross join lateral (
        select * from incidents i
        where customer_id = w.customer_id and monitor_id = w.monitor_id and resolved_at is not null
          and not closed and opened_at >= (
            select coalesce(max(start_at), '-infinity') from pending_spans
            where customer_id = w.customer_id and monitor_id = w.monitor_id)
          and exists (
            select from escalations e
            where e.subject_id = i.id and (e.progress ? 'last' or i.kind = 'down' and not e.held))
        order by opened_at desc limit ${ordinaryOutagesMax}) i
      order by opened_at desc`,
  )
