/** The safety net is needed most when an outage fills tables that were empty a moment ago. */
import { expect, onTestFinished, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { ensureServiceLevels } from '../../../coordinator/api/access/presets.ts'
import { connect, type SqlPool } from '../../../coordinator/store/db/connection.ts'
import type { MonitorKey } from '../../../coordinator/store/monitors/pauses.ts'
import { listQuietMonitors } from '../../../coordinator/store/safety-net/quiet-monitors.ts'
import { readSuspects } from '../../../coordinator/store/safety-net/suspects.ts'
import { adminSession } from '../../support/database/address.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { addCustomers, addMonitors } from '../../support/samples/large-installation.ts'
import { addProbe } from '../../support/samples/records.ts'
import { loadAssignments } from '../../tools/bench/simulated-probe.ts'

const size = { monitors: 20, customers: 2, resultsPerLocation: 0, pastIncidents: 0 }

/** `sql` must have one connection, because each keeps its counts to itself for a while. */
async function countScansOfResults(sql: SqlPool): Promise<number> {
  await sql`select pg_stat_force_next_flush()`
  const [row] = await sql<{ scans: number }[]>`
    select sum(seq_scan)::int as scans from pg_stat_user_tables where relname like '%result%'`
  return row?.scans ?? Number.NaN
}

test('it looks results up by index, also if the statistics say that there are none', async () => {
  const own = await freshDatabase()
  const sql = connect(own.address, { ...adminSession, connectionsMax: 1 })
  onTestFinished(() => sql.end().then(own.drop))
  await ensureServiceLevels({ database: own.database, runtime })
  await addProbe(sql, 'eu')
  await addCustomers(sql, size)
  await addMonitors(sql, size, runtime.wallMs())
  await loadAssignments(sql)
  await sql`vacuum analyze`
  const before = await countScansOfResults(sql)
  const quiet: MonitorKey[] = []
  for await (const batch of listQuietMonitors(sql, 0, runtime.wallMs())) quiet.push(...batch)
  expect(await readSuspects(sql, quiet, runtime.wallMs())).toHaveLength(size.monitors)
  expect(await countScansOfResults(sql)).toBe(before)
})
