/** Incidents whose tests have begun to fail in another way. */
import type { VoteView } from '../../core/evaluation/evidence.ts'
import type { Cause } from '../../core/incidents/cause.ts'
import { type Key, keyTable, rowsFor } from '../db/batch.ts'
import type { Sql } from '../db/connection.ts'
import { firstDiagnosisAt } from './diagnoses.ts'

/** The votes are replaced too, because later diagnoses start from them. */
export async function replaceCauses(
  sql: Sql,
  changes: readonly (Key & { cause: Cause; votes: readonly VoteView[] })[],
): Promise<void> {
  const rows = changes.map(({ customer_id, id, cause, votes }) => ({ customer_id, id, cause, votes }))
  await sql`
    update incidents i set cause = w.cause, vantages = w.votes, diagnose_at = ${firstDiagnosisAt(sql)}
    from jsonb_to_recordset(${sql.json(rows)}) as w (customer_id uuid, id uuid, cause jsonb, votes jsonb)
    where i.customer_id = w.customer_id and i.id = w.id`
}

export async function countCauseChanges(sql: Sql, incidents: readonly Key[]) {
  const rowsOf = await rowsFor(
    incidents,
    () => sql<{ place: number; count: number }[]>`
      select w.place, (select count(*)::int from incident_events
        where customer_id = w.customer_id and incident_id = w.id and type = 'cause_changed')
      from ${keyTable(sql, incidents)}`,
  )
  return (incident: Key): number => rowsOf(incident)[0]?.count ?? 0
}
