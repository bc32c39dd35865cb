/** Rate-limits the operator's alerts about probes that mail systems reject. */
import type { Sql } from '../db/connection.ts'

type RejectedProbe = { id: string; name: string; rejected_by: number; monitors_held: number }

const isDue = (sql: Sql) => sql`coalesce(rejection_alert_at <= now(), true)`
const fromNow = (sql: Sql, ms: number) => sql`now() + ${ms} * interval '1 millisecond'`

/** The probes that any mail system rejects and that have not been reported to the operator recently. */
export const listRejectedProbes = (sql: Sql): Promise<RejectedProbe[]> =>
  sql`
    select id, name, rejected_by, monitors_held from probes
    where rejected_by > 0 and retired_at is null and ${isDue(sql)}`

/** False if another coordinator was faster. */
export async function claimRejectionAlert(sql: Sql, probeId: string, forMs: number): Promise<boolean> {
  const { count } = await sql`
    update probes set rejection_alert_at = ${fromNow(sql, forMs)} where id = ${probeId} and ${isDue(sql)}`
  return count > 0
}
