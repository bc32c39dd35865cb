/**
 * `orders`: the time until the demo's three real probes have applied the assignments for 10,000 new monitors.
 * Meanwhile they send the first test messages, on the same machine. The goal serves as the baseline.
 */

import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { asAdministrator } from '../../../coordinator/store/db/database.ts'
import { runningConnection } from '../../../coordinator/store/embedded/embedded.ts'
import { createApi } from '../../../demo/api.ts'
import type { BarParts } from '../../../demo/bar/view.ts'
import { startChild } from '../../../demo/child.ts'
import { freePort } from '../../../demo/free-port.ts'
import { demoRegions } from '../../../demo/setup.ts'
import { patienceMs } from '../../support/patience.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { addNewMonitors } from '../../support/samples/large-installation.ts'
import { median, type Row } from './report.ts'
import { sized } from './size.ts'

const monitors = sized(10_000, 10)
const goalS = 60
const waitSMax = 300
const key = 'the-key-of-the-operator-of-this-measurement'

export async function benchAssignments(): Promise<Row> {
  const directory = temporaryDirectory()
  const at = (name: string) => join(directory.path, name)
  chmodSync(directory.path, 0o755)
  const port = await freePort()
  const trial = startChild({
    name: 'trial',
    root: join(import.meta.dirname, '../../..'),
    args: ['demo/main.ts'],
    environment: {
      DATA_DIR: directory.path,
      PORT: String(port),
      MAILSCOUT_OPERATOR_KEY: key,
      DATABASE_URL: '',
      MAILSCOUT_DNS: '127.0.0.1:1',
    },
    logFile: at('log'),
    show: () => {},
  })
  try {
    await trial.ready('is running')
    const api = createApi(`http://127.0.0.1:${port}`, key, patienceMs)
    while ((await api.get<BarParts>('/demo/bar')).is_preparing) await pause(200)
    const ofDemo = (await api.get<{ monitors: number }>('/v1/monitors/counts')).monitors
    const address = await runningConnection({ dataDir: at('coordinator'), logger, runtime })
    await asAdministrator({ address, logger, runtime }, (sql) => addNewMonitors(sql, monitors))
    const startedMs = runtime.monotonicMs()
    const seconds = () => (runtime.monotonicMs() - startedMs) / 1000
    const hasAll = (region: string) =>
      readFileSync(at(`logs/probe-${region}.log`)).includes(`"assignments":${monitors + ofDemo},`)
    const answersS: number[] = []
    while (!demoRegions.every(hasAll)) {
      const askedS = seconds()
      if (askedS > waitSMax) throw new Error(`not done within ${waitSMax} s`)
      await api.get('/v1/customers')
      answersS.push(seconds() - askedS)
      await pause(1000)
    }
    const [usual, worst] = [median(answersS), Math.max(...answersS)].map((s) => Math.round(s * 1000))
    console.error(`orders: the API answered in ${usual} ms meanwhile, ${worst} ms at worst`)
    const ours = seconds()
    return {
      row: 'orders',
      ours,
      floor: goalS,
      ratio: ours / goalS,
      goal: `${goalS} s`,
      met: ours <= goalS,
      unit: 's',
      runs: 1,
    }
  } finally {
    await trial.stop()
    directory.remove()
  }
}
