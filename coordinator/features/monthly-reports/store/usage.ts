/** What customers have used in a period, for billing. */

import { teamId } from '../../../core/access/team.ts'
import type { Span } from '../../../core/time/spans.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { isOfDrill } from '../../../store/notifications/outbox.ts'
import { existedIn } from './customers.ts'

export type Usage = {
  customer_id: string
  monitors: number
  monitors_at_end: number
  sms: number
  test_sms: number
  team_sms: number
  calls: number
}

export function readUsage(sql: Sql, customerIds: string[], period: Span): Promise<Usage[]> {
  const { start_ms, end_ms } = period
  // Rows that were merged into a summary were not sent themselves.
  const wasSent = (channel: string, isDrill = false) => sql`
    p.channel = ${channel} and p.accepted_at >= ${start_ms} and p.accepted_at < ${end_ms}
      and p.recipient <> 'operator' and p.merged_into is null and ${isOfDrill(sql, 'p')} = ${isDrill}`
  return sql<Usage[]>`
    select c.id as customer_id,
      (select count(*) from monitors m where m.customer_id = c.id and ${existedIn(sql, period)}) as monitors,
      (select count(*) from monitors m
        where m.customer_id = c.id and ${existedIn(sql, { start_ms: end_ms, end_ms })}) as monitors_at_end,
      (select count(*) from pages p where p.customer_id = c.id and ${wasSent('sms')}) as sms,
      (select count(*) from sms_tests
        where customer_id = c.id and state = 'accepted' and channel = 'sms'
          and created_at >= ${start_ms} and created_at < ${end_ms})
        + (select count(*) from pages p where p.customer_id = c.id and ${wasSent('sms', true)}) as test_sms,
      (select count(*) from incidents i join pages p on p.incident_id = i.id
        where i.customer_id = c.id and p.customer_id = ${teamId} and ${wasSent('sms')}) as team_sms,
      (select count(*) from pages p where p.customer_id = c.id and ${wasSent('voice')}) as calls
    from unnest(${customerIds}::uuid[]) c (id)`
}
