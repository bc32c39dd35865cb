import { type EarlierOutage, ordinaryOutagesMax } from '../../core/alerting/flapping.ts'
import type { Sql } from '../db/connection.ts'

/**
 * The monitor's last outages that count towards flapping, newest first: those that alerted, and confirmed
 * ones that maintenance did not suppress. After a manual resolution it is unknown whether mail recovered.
 */
export const readEarlierOutages = (
  sql: Sql,
  { customer_id, monitor_id }: { customer_id: string; monitor_id: string },
): Promise<EarlierOutage[]> =>
  sql<EarlierOutage[]>`
    select coalesce(down_at, witnessed_at, opened_at) as detected_ms, resolved_at as ended_ms, flapping
    from incidents i
    where customer_id = ${customer_id} and monitor_id = ${monitor_id} and resolved_at is not null
      and not closed and exists (
        select from escalations e
        where e.subject_id = i.id and (e.progress ? 'last' or i.kind = 'down' and not e.held))
    order by opened_at desc limit ${ordinaryOutagesMax}`
