import { customerLimits, type Excess, type Limited } from '../../core/access/customer-limits.ts'
import type { Part, Sql } from '../db/connection.ts'
import { notOver } from '../monitors/maintenance.ts'
import { isNoAccount } from './api-keys.ts'

const counted = (sql: Sql): Record<Limited, Part> => ({
  contacts: sql`contacts where true`,
  schedules: sql`schedules where true`,
  escalation_policies: sql`escalation_policies where true`,
  api_keys: sql`api_keys where revoked_at is null and ${isNoAccount(sql)}`,
  accounts: sql`accounts where true`,
  mail_systems: sql`mail_systems where true`,
  system_monitors: sql`monitors where mail_system_id is not null and deleted_at is null`,
  status_pages: sql`status_pages where true`,
  reporters: sql`reporters where revoked_at is null`,
  maintenance_windows: sql`maintenance_windows where server_window_id is null and ${notOver(sql)}`,
  window_changes: sql`maintenance_windows
    where server_window_id is null and valid_from > now() - interval '1 day'`,
})

/** `systemId` narrows `system_monitors` to that mail system. */
export async function readExcess(
  sql: Sql,
  customerIds: readonly string[],
  kinds: readonly Limited[],
  systemId?: string,
): Promise<Excess[]> {
  const rows = await Promise.all(
    kinds.map((kind) => {
      const of = sql(kind === 'system_monitors' ? 'mail_system_id' : 'customer_id')
      return sql<Excess[]>`
        select ${kind}::text as kind, customer_id, ${of} as of, count(*) from ${counted(sql)[kind]}
          and customer_id = any(${customerIds as string[]}::uuid[])
          ${systemId === undefined ? sql`` : sql`and ${of} = ${systemId}`}
        group by 2, 3 having count(*) > ${customerLimits[kind].max}`
    }),
  )
  return rows.flat()
}

/** Held until the commit, so that concurrent changes count each other's rows. */
export async function lockCounts(sql: Sql, customerId: string): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext('limits'), hashtext(${customerId}))`
}
