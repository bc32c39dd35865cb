/**
 * `dashboard-queries`: the requests that the dashboard makes before it shows anything, and a search, with
 * 10,000 monitors of 400 customers, nearly all of them well. The figure is the p99 of the slowest request,
 * from the request to the complete answer, without the network. There is no floor to compare with, so the
 * goal takes its place.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Registry } from 'prom-client'
import { silentLogger } from '../../common/log.ts'
import { systemRuntime, uuidv7 } from '../../common/runtime.ts'
import { ensureOperatorKey } from '../../coordinator/api/auth.ts'
import { ensureServiceLevels } from '../../coordinator/api/presets.ts'
import { buildServer } from '../../coordinator/api/server.ts'
import { connect } from '../../coordinator/store/connection.ts'
import { openDatabase } from '../../coordinator/store/database.ts'
import { startEmbeddedPostgres } from '../../coordinator/store/embedded/embedded.ts'
import { flowStore } from '../../coordinator/store/flow-store.ts'
import { secretKeysOf, testSetup } from '../support/api.ts'
import { addLargeInstallation } from '../support/large-installation.ts'
import type { Row } from './report.ts'

const size = { monitors: 10_000, customers: 400, resultsPerVantage: 10, pastIncidents: 20_000 }
const goalMs = 50
const runs = 200
const warmUps = 20

const questions = [
  '/v1/monitors/counts',
  '/v1/monitors?order=worst_first&limit=50',
  '/v1/incidents?open=true&limit=500',
  '/v1/pages?limit=100',
  '/v1/probes?limit=500',
  '/v1/monitors?order=worst_first&limit=50&search=scout@mail1.example',
  '/v1/monitors?order=worst_first&limit=50&search=customer',
  '/v1/monitors?order=worst_first&limit=50&standing=down',
]

export async function benchDashboardQueries(): Promise<Row> {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-bench-'))
  const embedded = await startEmbeddedPostgres({
    dataDir: folder,
    logger: silentLogger,
    runtime: systemRuntime,
  })
  const database = await openDatabase({
    address: embedded.connection,
    logger: silentLogger,
    runtime: systemRuntime,
  })
  const context = {
    database,
    runtime: systemRuntime,
    logger: silentLogger,
    store: flowStore(database.system),
  }
  try {
    await ensureServiceLevels(context)
    const session = {
      name: 'bench',
      connectionsMax: 1,
      customer: '*',
      statementMsMax: 0,
      lockMsMax: 0,
    } as const
    const owner = connect(embedded.connection, session)
    await owner`select add_result_week(now() - n * interval '1 week') from generate_series(1, 13) n`
    await addLargeInstallation(owner, size)
    // As autovacuum would do within minutes.
    await owner`analyze`
    await owner.end()
    const { created } = await ensureOperatorKey(context, undefined)
    const app = await buildServer({
      ...context,
      coordinatorId: uuidv7(systemRuntime),
      operatorPhone: null,
      operatorWaitMs: 600_000,
      publicUrl: null,
      setup: testSetup(),
      version: 'bench',
      keys: { rootX: '', rootKid: '' },
      secretKeys: secretKeysOf('key of the measurement'),
      registry: new Registry(),
      webRoot: folder,
      responderPath: join(folder, 'mailscout-responder.cjs'),
      requestRate: { burst: 100_000, perSecond: 100_000 },
    })
    const ask = async (url: string): Promise<number> => {
      const startedMs = systemRuntime.monotonicMs()
      const { statusCode } = await app.inject({ url, headers: { authorization: `Bearer ${created}` } })
      if (statusCode !== 200) throw new Error(`${url}: ${statusCode}`)
      return systemRuntime.monotonicMs() - startedMs
    }
    const slowest = await slowestP99(ask)
    await app.close()
    const figures = { ours: slowest, floor: goalMs, ratio: slowest / goalMs, met: slowest <= goalMs }
    return { row: 'dashboard-queries', ...figures, goal: `${goalMs} ms at p99`, unit: 'ms', runs }
  } finally {
    await database.close()
    await embedded.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

async function slowestP99(ask: (url: string) => Promise<number>): Promise<number> {
  let slowest = 0
  for (const url of questions) {
    for (let run = 0; run < warmUps; run++) await ask(url)
    const times: number[] = []
    for (let run = 0; run < runs; run++) times.push(await ask(url))
    const sorted = times.toSorted((a, b) => a - b)
    const p99 = sorted[Math.ceil(runs * 0.99) - 1] ?? Number.NaN
    const shown = (ms: number) => `${ms.toFixed(1).padStart(6)} ms`
    console.error(`  ${shown(p99)}  ${shown(sorted[runs / 2] ?? Number.NaN)} at the median  ${url}`)
    slowest = Math.max(slowest, p99)
  }
  return slowest
}
