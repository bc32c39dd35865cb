import type { ServerState } from '../../../common/wire/server-report.ts'
import type { Sql } from '../db/connection.ts'

/** Twenty full reports, each of other tests. */
export const reportedTestsMax = 20_000

/** Locks the reporter until the commit. Undefined if it has been revoked meanwhile. */
export async function saveServerState(sql: Sql, id: string, state: ServerState, host: string | null = null) {
  const [saved] = await sql<{ before: ServerState | null }[]>`
    with before as (select state from reporters where id = ${id})
    update reporters set state = ${sql.json(state)}, reported_at = now(), review_at = now(),
      reported_host = ${host}
    where id = ${id} and revoked_at is null returning (select state from before) as before`
  return saved
}

/** Keeps the most recently reported. */
export async function trimReportedTests(sql: Sql, id: string): Promise<void> {
  await sql`
    delete from reported_tests where ctid = any(array(
      select ctid from reported_tests where reporter_id = ${id}
      order by reported_at desc offset ${reportedTestsMax}))`
}
