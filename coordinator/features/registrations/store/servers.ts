/** The queue of RDAP servers that are free, and for which a request waits. */

import type { Sql } from '../../../store/db/connection.ts'
import type { ExpiredRows } from '../../../store/db/housekeeping.ts'
import type { DueRows, Selection } from '../../../store/queues/due-rows.ts'

export const freeServers: DueRows = {
  queue: 'registries',
  table: 'rdap_servers',
  alias: 's',
  // Waiting for a registry's rate limit is not lag. A time beyond any pause is from before a clock step.
  column: null,
  where: (sql) => sql`(s.free_at <= now() or s.free_at > now() + interval '2 days')
    and exists (select from registrations where origin = s.origin)`,
  key: (sql) => sql`s.origin`,
  nameOf: (sql, origin) => sql`${origin}::text`,
}

export async function claimServers(
  sql: Sql,
  { isDue }: Selection,
  limit: number,
  leaseMs: number,
): Promise<string[]> {
  const rows = await sql<{ origin: string }[]>`
    update rdap_servers set free_at = now() + ${leaseMs} * interval '1 ms'
    where origin = any(array(
      select origin from rdap_servers s where ${isDue}
      order by free_at limit ${limit} for no key update skip locked))
    returning origin`
  return rows.map(({ origin }) => origin)
}

export async function releaseServer(sql: Sql, origin: string, turn: string, pauseMs: number): Promise<void> {
  await sql`
    update rdap_servers set free_at = now() + ${pauseMs} * interval '1 ms', last_turn = ${turn}
    where origin = ${origin}`
}

export const expiredRdapRows: ExpiredRows = (sql) => ({
  rdap_bootstrap: sql`due_at < now() - interval '30 days'`,
  rdap_servers: sql`free_at < now() - interval '30 days'
    and not exists (select from registrations where origin = t.origin)`,
})
