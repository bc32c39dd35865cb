import type { LoggedFailure } from '../../core/notifications/failed-attempts.ts'
import type { Sql } from '../db/connection.ts'

export async function listLoggedFailures(
  sql: Sql,
  customerId: string,
  incidentId: string,
): Promise<LoggedFailure[]> {
  const rows = await sql<{ failure: LoggedFailure }[]>`
    select detail - 'error' as failure from incident_events
    where customer_id = ${customerId} and incident_id = ${incidentId} and type = 'page_attempt_failed'`
  return rows.map(({ failure }) => failure)
}
