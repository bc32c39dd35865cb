/** Finds the fault that a message is about. */
import type { Sql } from '../db/connection.ts'
import { columns, type StoredWarning } from './warnings.ts'

export type ReportedFault = StoredWarning & { now_ms: number }

export async function findFault(sql: Sql, id: string | null): Promise<ReportedFault | undefined> {
  const [row] = await sql<ReportedFault[]>`
    select ${columns(sql)}, now() as now_ms from findings f where f.id = ${id}`
  return row
}
