/** The demo after a power cut and a move. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createApi } from '../../../demo/api.ts'
import { freePort } from '../../../demo/free-port.ts'
import { untilRunning } from '../../support/coordinator/running.ts'
import { damages, openFolder } from '../../support/damage.ts'

async function startDemo(DATA_DIR: string) {
  const PORT = String(await freePort())
  const { PATH, NODE_COMPILE_CACHE } = process.env
  const env = { PATH, NODE_COMPILE_CACHE, DATA_DIR, PORT, MAILSCOUT_DNS: '127.0.0.1:1' }
  const child = spawn(process.execPath, [join(import.meta.dirname, '../../../demo/main.ts')], { env })
  const exited = once(child, 'exit')
  const stop = async () => {
    child.kill()
    await exited
  }
  onTestFinished(stop)
  await untilRunning(child)
  const { operatorKey, ports } = JSON.parse(readFileSync(join(DATA_DIR, 'trial.json'), 'utf8'))
  return { stop, ports, api: createApi(`http://127.0.0.1:${PORT}`, operatorKey) }
}

test('comes back with its monitor and all three probes', { timeout: 180_000 }, async () => {
  const folder = openFolder()
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const first = await startDemo(join(folder, 'before'))
  await first.stop()
  const dataDir = join(folder, 'after')
  renameSync(join(folder, 'before'), dataDir)
  const kept = ['trial.json', 'probe-eu/identity.json', 'probe-us/keys/probe.pem', 'probe-ap/probe.sqlite']
  for (const name of [...kept, 'customer.json']) damages.zeroed(join(dataDir, name))
  damages.missing(join(dataDir, 'probe-ap/identity.json'))

  const { api, ports } = await startDemo(dataDir)
  expect(ports.customer).toBe(first.ports.customer)
  for (const name of kept) expect(existsSync(join(dataDir, `${name}.damaged`)), name).toBe(true)
  await expect
    .poll(() => api.get('/v1/probes'), { interval: 200 })
    .toMatchObject({ data: Array(3).fill({ state: 'connected' }) })
})
