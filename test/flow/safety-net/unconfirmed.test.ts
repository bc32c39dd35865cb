/** When the probes are lost, every monitor gets an incident, while the statistics say that there are none. */
import { expect, onTestFinished, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { ensureServiceLevels } from '../../../coordinator/api/access/presets.ts'
import { connect, type Sql, type SqlPool } from '../../../coordinator/store/db/connection.ts'
import type { MonitorKey } from '../../../coordinator/store/monitors/pauses.ts'
import { readSuspects } from '../../../coordinator/store/safety-net/suspects.ts'
import { adminSession } from '../../support/database/address.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { addCustomers, addMonitors } from '../../support/samples/large-installation.ts'

const size = { monitors: 200, customers: 1, resultsPerLocation: 0, pastIncidents: 0 }

const addIncidents = (sql: Sql, kind: string, isOpen: boolean) => sql`
  insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, resolved_at, cause,
    vantages)
  select customer_id, gen_random_uuid(), id, 'W' || row_number() over (), ${kind}, now(), now(),
    case when not ${isOpen} then now() end, '{}', '[]'
  from monitors`

/** `sql` must have one connection, because each keeps its counts to itself for a while. */
async function countIncidentsRead(sql: SqlPool): Promise<number> {
  await sql`select pg_stat_force_next_flush()`
  const [row] = await sql<{ count: number }[]>`
    select (seq_tup_read + idx_tup_fetch)::int as count from pg_stat_user_tables where relname = 'incidents'`
  return row?.count ?? Number.NaN
}

test('the safety net reads only the incidents of each monitor, however many are unconfirmed', async () => {
  const own = await freshDatabase()
  const sql = connect(own.address, { ...adminSession, connectionsMax: 1 })
  onTestFinished(() => sql.end().then(own.drop))
  await ensureServiceLevels({ database: own.database, runtime })
  await addCustomers(sql, size)
  await addMonitors(sql, size, runtime.wallMs())
  await sql`alter table incidents set (autovacuum_enabled = false)`
  await addIncidents(sql, 'unconfirmed', false)
  await sql`vacuum analyze`
  await addIncidents(sql, 'unconfirmed', true)
  const monitors = await sql<MonitorKey[]>`select customer_id, id from monitors`
  const before = await countIncidentsRead(sql)
  expect(await readSuspects(sql, monitors, runtime.wallMs())).toHaveLength(size.monitors)
  expect((await countIncidentsRead(sql)) - before).toBeLessThan(20 * size.monitors)
})
