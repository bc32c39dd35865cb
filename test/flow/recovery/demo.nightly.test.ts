/** The demo after a power cut and a move. */
import { existsSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { startDemo } from '../../support/coordinator/demo.ts'
import { damages, openFolder } from '../../support/damage.ts'

test('comes back with its monitors, one history and all three probes', async () => {
  const folder = openFolder()
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const first = await startDemo(join(folder, 'before'), onTestFinished)
  await first.awaitSamples()
  await first.stop()
  const dataDir = join(folder, 'after')
  renameSync(join(folder, 'before'), dataDir)
  const kept = ['trial.json', 'probe-eu/identity.json', 'probe-us/keys/probe.pem', 'probe-ap/probe.sqlite']
  for (const name of [...kept, 'customer.json', 'outgoing/keys/dkim.pem']) damages.zeroed(join(dataDir, name))
  damages.missing(join(dataDir, 'probe-ap/identity.json'))

  const { api, ports, awaitSamples, output } = await startDemo(dataDir, onTestFinished)
  expect(ports.customer).toBe(first.ports.customer)
  for (const name of kept) expect(existsSync(join(dataDir, `${name}.damaged`)), name).toBe(true)
  await expect
    .poll(() => api.get('/v1/probes'), { interval: 200 })
    .toMatchObject({ data: Array(3).fill({ state: 'connected' }) })
  await awaitSamples()
  expect(output()).not.toContain('could not be added')
  expect(await api.get('/v1/monitors/counts')).toMatchObject({ monitors: 9 })
  expect((await api.get<{ data: unknown[] }>('/v1/incidents?open=false')).data).toHaveLength(3)
})
