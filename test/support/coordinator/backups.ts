import type { DailyBackups } from '../../../coordinator/core/operations/daily-backups.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'

/** Stores the outcome of an attempt. */
export async function reportBackups(sql: Sql, state: Pick<DailyBackups, 'problem' | 'was_tried'>) {
  await sql`update backup_state set ${sql(state)}, folder = '/backups'`
}
