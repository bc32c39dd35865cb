/** What reporters have said about test messages. */
import { storable } from '../../../common/storable.ts'
import type { ReportedTest, ServerState } from '../../../common/wire/server-report.ts'
import { monitorOfRow, monitorTable, type OfMonitor, rowsFor } from '../db/batch.ts'
import type { Part, Sql } from '../db/connection.ts'
import { resultsOfMonitor, startedSince } from '../history/result-rows.ts'
import { isPassed } from '../history/results.ts'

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

/** Enough to reach back to a test that passed, by which a reporter is known to be on the monitor's server. */
const testsRead = 20

type Monitor = { customer_id: string | Part; monitor_id: string | Part }

/** The monitor's latest tests `r`, with what the customer's or the operator's reporters `p` say in `t`. */
export const reportedOf = (sql: Sql, monitor: Monitor): Part => sql`
  ${resultsOfMonitor(sql, monitor, startedSince(sql, sql`now() - interval '6 hours'`), {
    order: sql`started_at desc`,
    count: testsRead,
  })} r
  join reported_tests t on t.test_id = r.id
  join reporters p on p.id = t.reporter_id and p.state is not null
    and (p.customer_id is null or p.customer_id = ${monitor.customer_id})`

export type ReporterRow = {
  customer_id: string | null
  state: ServerState
  reported_ms: number
  tests: (ReportedTest & { reported_ms: number })[]
}

/** `tests`: those that failed since `since_ms` and have not come back late, newest first. */
export const readReporters = (sql: Sql, outages: readonly (OfMonitor & { since_ms: number })[]) =>
  rowsFor(
    outages,
    () => sql<(ReporterRow & { place: number })[]>`
      select w.place, its.*
      from ${monitorTable(sql, outages, { since_ms: ['float8', (one) => one.since_ms] })}
      cross join lateral (
        select p.customer_id, p.state, p.reported_at as reported_ms,
          coalesce(jsonb_agg(t.facts || jsonb_build_object('id', r.id,
              'reported_ms', floor(extract(epoch from t.reported_at) * 1000)) order by r.started_at desc)
            filter (where not ${isPassed(sql, 'r')} and r.outcome <> 'not_run'
              and r.started_at >= to_timestamp(w.since_ms / 1000) and not exists (
                select from late_returns late
                where late.customer_id = r.customer_id and late.test_id = r.id)),
            '[]') as tests
        from ${reportedOf(sql, monitorOfRow(sql))}
        where exists (select from reporters where customer_id is null or customer_id = w.customer_id)
        group by p.id) its
      order by its.reported_ms desc`,
  )
