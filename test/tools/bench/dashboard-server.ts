/** The API, without background work, on a large installation. */

import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Registry } from '@prometheus-io/client'
import { hourMs } from '../../../common/durations.ts'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { ensureOperatorKey } from '../../../coordinator/api/access/auth.ts'
import { ensureServiceLevels } from '../../../coordinator/api/access/presets.ts'
import { buildServer } from '../../../coordinator/api/server.ts'
import { keptMs } from '../../../coordinator/core/history/history.ts'
import { connect, type DatabaseAddress, type Sql } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'
import { buildWeb } from '../../../scripts/build-web.ts'
import { secretKeysOf, testSetup } from '../../support/coordinator/api.ts'
import { withHeavyWork } from '../../support/coordinator/heavy-work.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { addLargeFleet, type FleetSubjects } from '../../support/samples/large-fleet.ts'
import { addLargeInstallation, addSetUp } from '../../support/samples/large-installation.ts'
import { addMadeUpYear } from '../../support/samples/made-up-year.ts'
import { countTests } from '../../support/samples/probe-day.ts'
import { sized } from './size.ts'

const size = sized(
  { monitors: 10_000, customers: 400, resultsPerLocation: 10, pastIncidents: 20_000 },
  { monitors: 50, customers: 2, resultsPerLocation: 2, pastIncidents: 200 },
)

const key = 'the-key-of-the-operator-of-this-measurement'

export type DashboardServer = {
  /** Fills `{monitor}`, `{customer}` and `{incident}` with others each time. Returns the time in ms. */
  ask(question: string): Promise<number>
  /** Returns a link that signs in to the dashboard. */
  listen(): Promise<string>
  /** Changes to 30 probes and a day of results, for good. */
  growFleet(): Promise<FleetSubjects>
}

const basics = { logger: silentLogger, runtime: systemRuntime }

/** Filling the database takes minutes, and 20 GB. */
export async function withLargeInstallation<T>(use: (server: DashboardServer) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-bench-'))
  // Otherwise, when run as root, the database would be created elsewhere and left behind.
  chmodSync(folder, 0o755)
  const { connection: address, stop } = await startEmbeddedPostgres({ dataDir: folder, ...basics })
  try {
    const database = await openDatabase({ address, ...basics })
    await ensureServiceLevels({ database, ...basics }).finally(database.close)
    const subjects = await fill(address)
    await buildWeb(join(folder, 'web'))
    return await serve({ address, folder, subjects }, use)
  } finally {
    await stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

type Filled = { address: DatabaseAddress; folder: string; subjects: Record<string, string>[] }

async function serve<T>(
  { address, folder, subjects }: Filled,
  use: (server: DashboardServer) => Promise<T>,
): Promise<T> {
  const database = await openDatabase({ address, ...basics })
  const context = { database, ...basics }
  try {
    await ensureOperatorKey(context, key)
    const app = await buildServer(
      withHeavyWork({
        ...context,
        coordinatorId: uuidv7(systemRuntime),
        settings: testSettings(),
        operatorWaitMs: 600_000,
        publicUrl: null,
        setup: testSetup(),
        version: 'bench',
        keys: { rootX: '', rootKid: '' },
        secretKeys: secretKeysOf('key of the measurement'),
        registry: new Registry(),
        webRoot: join(folder, 'web'),
        responderPath: join(folder, 'mailscout-responder.cjs'),
        probeFolder: folder,
        requestRate: { burst: 100_000, perSecond: 100_000 },
      }),
    )
    const result = await use({
      async ask(question) {
        const subject = subjects.pop()
        const url = question.replace(/{(\w+)}/g, (_, name) => subject?.[name] ?? '')
        const startedMs = systemRuntime.monotonicMs()
        const { statusCode } = await app.inject({ url, headers: { authorization: `Bearer ${key}` } })
        if (statusCode !== 200) throw new Error(`${url}: ${statusCode}`)
        return systemRuntime.monotonicMs() - startedMs
      },
      listen: async () => `${await app.listen({ host: '127.0.0.1', port: 0 })}/#key=${key}`,
      async growFleet() {
        const owner = connectAsOwner(address)
        const added = await addLargeFleet(owner).finally(() => owner.end())
        await countTests(database)
        return added
      },
    })
    await app.close()
    return result
  } finally {
    await database.close()
  }
}

const connectAsOwner = (address: DatabaseAddress) =>
  connect(address, { name: 'bench', connectionsMax: 1, customer: '*', statementMsMax: 0, lockMsMax: 0 })

/** Returns every incident with its monitor and customer, in random order. */
async function fill(address: DatabaseAddress) {
  const owner = connectAsOwner(address)
  await owner`select add_result_week(now() - n * interval '1 week') from generate_series(1, 13) n`
  await addLargeInstallation(owner, size)
  await addSetUp(owner)
  await loadRollups(owner)
  const subjects = await owner<Filled['subjects']>`
    select id as incident, monitor_id as monitor, customer_id as customer from incidents order by random()`
  // As autovacuum would do within minutes.
  await owner`vacuum analyze`
  await owner`checkpoint`
  await owner.end()
  return subjects
}

/**
 * Only reads are measured, so the load skips the write-ahead log and builds the index last. Its pages stay
 * half empty, as page splits leave them in an index that has grown row by row.
 */
async function loadRollups(owner: Sql): Promise<void> {
  await owner`alter table rollups set unlogged, drop constraint rollups_pkey`
  await addMadeUpYear(owner, keptMs.hour / hourMs)
  await owner`set maintenance_work_mem = '1GB'`
  await owner`
    alter table rollups add primary key (customer_id, monitor_id, period, start_at) with (fillfactor = 50)`
}
