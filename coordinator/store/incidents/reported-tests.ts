/** What reporters have said about test messages. */
import { storable } from '../../../common/storable.ts'
import type { ReportedTest } from '../../../common/wire/server-report.ts'
import type { Sql } from '../db/connection.ts'

/** A part that a later report lacks is kept, because the mail log is read only some minutes back. */
export async function saveReportedTests(
  sql: Sql,
  reporterId: string,
  tests: readonly ReportedTest[],
): Promise<void> {
  const distinct = [...new Map(tests.map((test) => [test.id, test])).values()]
  await sql`
    insert into reported_tests as known (test_id, reporter_id, facts, reported_at)
    select (test->>'id')::uuid, ${reporterId}, test - 'id', now()
    from jsonb_array_elements(${sql.json(storable(distinct) as never)}) test
    on conflict (test_id, reporter_id) do update
    set facts = known.facts || excluded.facts, reported_at = excluded.reported_at`
}
