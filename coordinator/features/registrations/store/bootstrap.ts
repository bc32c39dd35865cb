/** The cached bootstrap file, which one coordinator refreshes for all. */

import type { Sql } from '../../../store/db/connection.ts'
import type { Services } from '../core/rdap.ts'

/** True if the caller is to fetch the file. Unless it saves one, the next attempt follows in 15 minutes. */
export async function claimBootstrap(sql: Sql, url: string): Promise<boolean> {
  const { count } = await sql`
    insert into rdap_bootstrap as b (url, due_at) values (${url}, now() + interval '15 minutes')
    on conflict (url) do update set due_at = excluded.due_at
    where b.due_at not between now() and now() + interval '2 days'`
  return count > 0
}

/** The domains that had no server may have one now. */
export async function saveBootstrap(sql: Sql, url: string, services: Services): Promise<void> {
  await sql`
    update rdap_bootstrap set services = ${sql.json(services)}, due_at = now() + interval '1 day'
    where url = ${url}`
  await sql`update registrations set due_at = now() where failure->>'code' in ('no_bootstrap', 'no_service')`
}

export async function readServices(sql: Sql, url: string): Promise<Services | null> {
  const [row] = await sql<
    { services: Services | null }[]
  >`select services from rdap_bootstrap where url = ${url}`
  return row?.services ?? null
}
