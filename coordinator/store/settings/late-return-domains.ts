/** Responders that were installed before a return domain was named do not reply to it. */
import type { Sql } from '../db/connection.ts'
import { kindsWith } from '../monitors/mail-kinds.ts'

/** Whether any responder has replied. */
async function hasResponders(sql: Sql): Promise<boolean> {
  const rows = await sql`
    select from monitors m join monitor_states s on s.customer_id = m.customer_id and s.monitor_id = m.id
    where m.kind in ${kindsWith(sql, 'setup', 'responder')} and m.deleted_at is null
      and coalesce(s.watched_since, m.was_watched_since) is not null
    limit 1`
  return rows.length > 0
}

export async function noteNamedDomains(sql: Sql, domains: readonly string[]): Promise<void> {
  if (domains.length === 0 || !(await hasResponders(sql))) return
  await sql`
    insert into late_return_domains (domain) select unnest(${[...domains]}::text[])
    on conflict (domain) do update set named_at = now()`
}
