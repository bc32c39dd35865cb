/**
 * `orders`: the time until the demo's three real probes have applied the assignments for 10,000 new monitors.
 * Meanwhile they send the first test messages, on the same machine. The goal serves as the baseline.
 */

import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { asAdministrator } from '../../../coordinator/store/db/database.ts'
import { runningConnection } from '../../../coordinator/store/embedded/embedded.ts'
import { demoRegions } from '../../../demo/setup.ts'
import { startDemo } from '../../support/coordinator/demo.ts'
import { openFolder } from '../../support/damage.ts'
import { addNewMonitors } from '../../support/samples/large-installation.ts'
import { againstGoal, median, type Row } from './report.ts'
import { sized } from './size.ts'

const monitors = sized(10_000, 10)
const goalS = 60
const waitSMax = 300

export async function benchAssignments(): Promise<Row> {
  await using cleanUp = new AsyncDisposableStack()
  const folder = cleanUp.adopt(openFolder(), (path) => rmSync(path, { recursive: true }))
  const at = (name: string) => join(folder, name)
  const { api, awaitSamples } = await startDemo(folder, (stop) => cleanUp.defer(stop))
  await awaitSamples()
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
  return againstGoal('orders', seconds(), goalS, 's', 'for all three')
}
