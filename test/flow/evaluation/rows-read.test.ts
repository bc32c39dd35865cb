/** Statements that run for each batch of results or each timeout must not grow with the installation. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { ensureServiceLevels } from '../../../coordinator/api/access/presets.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { only } from '../../../coordinator/store/db/listing.ts'
import { markForEvaluation } from '../../../coordinator/store/evaluation/evaluation-queue.ts'
import { listTrialGroups } from '../../../coordinator/store/fleet/joining.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { addLargeInstallation } from '../../support/samples/large-installation.ts'

const size = { monitors: 500, customers: 5, resultsPerLocation: 2, pastIncidents: 0 }
let own: Awaited<ReturnType<typeof freshDatabase>>
let location: { customer_id: string; monitor_id: string; probe_id: string }

beforeAll(async () => {
  own = await freshDatabase()
  await ensureServiceLevels({ database: own.database, runtime })
  await addLargeInstallation(own.admin, size)
  await own.admin`analyze`
  location = only(
    await own.admin<(typeof location)[]>`
      select customer_id, monitor_id, probe_id from assignments order by monitor_id, probe_id limit 1`,
  )
})
afterAll(() => own.drop())

const rowsRead = (work: (sql: Sql) => Promise<unknown>): Promise<number> =>
  own.database.system.begin(async (sql) => {
    const soFar = () => sql<{ count: number }[]>`
      select sum(pg_stat_get_xact_tuples_returned(oid))::int as count
      from pg_class where relnamespace = 'public'::regnamespace`
    const before = only(await soFar())
    await work(sql)
    return only(await soFar()).count - before.count
  })

test.each(['pass', 'failure'])(
  'a %s is marked for evaluation without reading other monitors',
  async (kind) => {
    const troubled = kind === 'failure' ? [location] : []
    const count = await rowsRead((sql) =>
      markForEvaluation(sql, {
        probeId: location.probe_id,
        told: [location],
        troubled,
        changed: [location],
        failures: [],
        unexpected: [location],
        returned: [],
        late: [],
        proved: true,
      }),
    )
    expect(count).toBeLessThan(size.monitors / 5)
  },
)

test('readiness finds the trials without reading other monitors', async () => {
  expect(await rowsRead((sql) => listTrialGroups(sql, 5))).toBeLessThan(size.monitors / 5)
})
