/**
 * `dashboard-queries`: the dashboard's requests, with 10,000 mostly healthy monitors of 400 customers and a
 * year of roll-ups. The figure is the p99 of the slowest request, up to the complete response and excluding
 * the network. Each run queries a different monitor and customer.
 */

import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Registry } from '@prometheus-io/client'
import { dayMs, hourMs, isoTime } from '../../common/durations.ts'
import { silentLogger } from '../../common/log.ts'
import { systemRuntime, uuidv7 } from '../../common/runtime.ts'
import { ensureOperatorKey } from '../../coordinator/api/access/auth.ts'
import { ensureServiceLevels } from '../../coordinator/api/access/presets.ts'
import { buildServer } from '../../coordinator/api/server.ts'
import { keptMs } from '../../coordinator/core/history/history.ts'
import { connect } from '../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../coordinator/store/db/database.ts'
import { startEmbeddedPostgres } from '../../coordinator/store/embedded/embedded.ts'
import { historyQuery } from '../../coordinator/web/charts/history-query.ts'
import { buildWeb } from '../../scripts/build-web.ts'
import { secretKeysOf, testSetup } from '../support/coordinator/api.ts'
import { withHeavyWork } from '../support/coordinator/heavy-work.ts'
import { testSettings } from '../support/coordinator/settings.ts'
import { withPreparedDatabase } from '../support/database/prepared.ts'
import { addLargeInstallation, addSetUp } from '../support/samples/large-installation.ts'
import { addMadeUpYear } from '../support/samples/made-up-year.ts'
import { benchOverview } from './dashboard-browser.ts'
import { againstGoal, type Row } from './report.ts'
import { sized } from './size.ts'

const size = sized(
  { monitors: 10_000, customers: 400, resultsPerLocation: 10, pastIncidents: 20_000 },
  { monitors: 50, customers: 2, resultsPerLocation: 2, pastIncidents: 200 },
)
const goalMs = 50
const runs = sized(200, 2)
const warmUps = sized(20, 0)

const nowMs = systemRuntime.wallMs()
const ago = (days: number) => isoTime(nowMs - days * dayMs)

const questions = [
  '/session',
  '/forms.json',
  '/v1/readiness',
  '/v1/customers?limit=500',
  '/v1/customers/{customer}',
  '/v1/customer-summaries?limit=100',
  '/v1/customer-summaries?limit=1&customer_id={customer}',
  ...['', 'problem=true', 'search=mail1', 'customer_id={customer}'].map(
    (filter) => `/v1/domain-summaries?limit=100&${filter}`,
  ),
  '/v1/monitors?order=grouped&include=summary&limit=50&customer_id={customer}&domain=mail1.example',
  '/v1/incidents?customer_id={customer}&domain=mail1.example',
  ...['m', 'mail7', 'mail1234.example', 'customer 12', 'K7QX', 'nothing'].map((q) => `/v1/search?q=${q}`),
  '/v1/service-levels',
  '/v1/monitors/counts',
  '/v1/monitors?order=grouped&include=summary&limit=50',
  '/v1/incidents?open=true&limit=500',
  '/v1/pages?limit=100',
  '/v1/probes?limit=500',
  '/v1/monitors?order=grouped&include=summary&limit=50&search=scout@mail1.example',
  '/v1/monitors?order=grouped&include=summary&limit=50&search=customer',
  '/v1/monitors?order=grouped&include=summary&limit=50&standing=down',
  '/v1/monitors?order=grouped&include=summary&limit=50&customer_id={customer}',
  '/v1/monitors?order=grouped&include=summary&limit=50&customer_id={customer}&group=Head+office',
  '/v1/monitors?order=grouped&include=summary&limit=50&ids={monitor}',
  '/v1/monitors?limit=500&customer_id={customer}',
  '/v1/monitors/counts?customer_id={customer}',
  '/v1/monitors/preview?customer_id={customer}&escalation_policy_id={customer}',
  ...['', '/results?limit=500', '/availability', '/legs', '/responder', '/progress'].map(
    (part) => `/v1/monitors/{monitor}${part}`,
  ),
  ...[1 / 24, 1, 7, 30, 90, 365].map(
    (days) => `/v1/monitors/{monitor}/history?${historyQuery(nowMs - days * dayMs, nowMs)}`,
  ),
  ...[
    '',
    'monitor_id={monitor}',
    'customer_id={customer}',
    'search=mail1.example',
    'kind=unconfirmed',
    `to=${ago(179)}`,
  ].map((filter) => `/v1/incidents?${filter}`),
  '/v1/incidents/{incident}',
  '/v1/incidents/{incident}/events',
  '/v1/pages?incident_id={incident}',
  '/v1/mail-systems?limit=12',
  '/v1/mail-systems/{customer}',
  '/v1/maintenance-windows?monitor_id={monitor}',
  ...['contacts', 'escalation-policies', 'maintenance-windows', 'sms-tests', 'api-keys', 'audit-log'].flatMap(
    (list) => [`/v1/${list}`, `/v1/${list}?customer_id={customer}`],
  ),
]

export async function benchDashboardQueries(): Promise<Row[]> {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-bench-'))
  // Otherwise, when run as root, the database would be created elsewhere and left behind.
  chmodSync(folder, 0o755)
  const embedded = await startEmbeddedPostgres({
    dataDir: withPreparedDatabase(folder),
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
    await addSetUp(owner)
    await addMadeUpYear(owner, keptMs.hour / hourMs)
    const subjects = await owner`
      select id as incident, monitor_id as monitor, customer_id as customer from incidents order by random()`
    await buildWeb(join(folder, 'web'))
    // As autovacuum would do within minutes.
    await owner`vacuum analyze`
    await owner`checkpoint`
    await owner.end()
    const { created } = await ensureOperatorKey(context, undefined)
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
        requestRate: { burst: 100_000, perSecond: 100_000 },
      }),
    )
    const ask = async (question: string): Promise<number> => {
      const subject = subjects.pop()
      const url = question.replace(/{(\w+)}/g, (_, name) => subject?.[name])
      const startedMs = systemRuntime.monotonicMs()
      const { statusCode } = await app.inject({ url, headers: { authorization: `Bearer ${created}` } })
      if (statusCode !== 200) throw new Error(`${url}: ${statusCode}`)
      return systemRuntime.monotonicMs() - startedMs
    }
    const slowest = await slowestP99(ask)
    const overview = await benchOverview(
      `${await app.listen({ host: '127.0.0.1', port: 0 })}/#key=${created}`,
    )
    await app.close()
    return [againstGoal('dashboard-queries', slowest, goalMs, 'ms', 'at p99'), ...overview]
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
