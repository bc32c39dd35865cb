/** The dead-host alerts. Each has its destination in `secrets`, and deleting that row forgets it. */
import { teamId } from '../../core/access/team.ts'
import type { DeadHostState } from '../../core/operations/dead-host.ts'
import { ensureTeamRow } from '../access/team.ts'
import type { Sql } from '../db/connection.ts'
import { deleteSecrets, type EncryptedSecret, insertSecret } from '../monitors/secrets.ts'

/** `address` is the destination's mask. */
export type DeadHostRow = DeadHostState & EncryptedSecret & { address: string; silent_since: number | null }

/** Held until the transaction ends. Not a row lock, because there may be no row yet. */
export async function lockDeadHostAlerts(sql: Sql): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('dead-host alerts'))`
}

export const listDeadHostAlerts = (sql: Sql) => sql<DeadHostRow[]>`
  select d.*, key_id, box from dead_host_alerts d join secrets using (customer_id, id) order by id`

/** For commands, which may find the schema of an earlier release, or none. */
export async function listIfMigrated(sql: Sql): Promise<DeadHostRow[]> {
  const found = await sql`select where to_regclass('dead_host_alerts') is not null`
  return found.length === 0 ? [] : await listDeadHostAlerts(sql)
}

export async function addDeadHostAlert(
  sql: Sql,
  { address, silent_since }: Pick<DeadHostRow, 'address' | 'silent_since'>,
  secret: EncryptedSecret,
): Promise<void> {
  await ensureTeamRow(sql)
  await insertSecret(sql, secret)
  await sql`
    insert into dead_host_alerts (customer_id, id, address, silent_since, next_at)
    values (${teamId}, ${secret.id}, ${address}, ${silent_since}, now())`
}

export async function saveDeadHostAlert(sql: Sql, row: DeadHostRow): Promise<void> {
  await sql`
    update dead_host_alerts set address = ${row.address}, due_at = ${row.due_at},
      held_until = ${row.held_until}, next_at = ${row.next_at}, claimed_until = ${row.claimed_until},
      failures = ${row.failures}, problem = ${row.problem}, silent_since = ${row.silent_since}
    where customer_id = ${teamId} and id = ${row.id}`
}

export const forgetDeadHostAlerts = (sql: Sql, rows: readonly { id: string }[]): Promise<void> =>
  deleteSecrets(
    sql,
    teamId,
    rows.map(({ id }) => id),
  )

/** Makes the next attempt due, if the last one has scheduled a message. */
export async function bringForward(sql: Sql, address: string): Promise<void> {
  await sql`update dead_host_alerts set next_at = now() where address = ${address} and failures = 0`
}

export async function hasJustPushed(sql: Sql): Promise<boolean> {
  const found = await sql`
    select from pages where accepted_at > now() - interval '2 minutes' and channel = 'ntfy' limit 1`
  return found.length > 0
}

export async function hasReportedAbsence(sql: Sql, sinceMs: number): Promise<boolean> {
  const found = await sql`
    select from pages where recipient = 'operator' and created_at > ${sinceMs} and facts->>'type' = 'absence'`
  return found.length > 0
}
