/** The coordinator's side of `mailscout serve`, on a real database. The test acts as the probe's process. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import {
  builtInProbeId,
  ownCustomerId as customer_id,
} from '../../../coordinator/core/operations/built-in.ts'
import { setUpFirstStart } from '../../../coordinator/manage/access/first-start.ts'
import type { ProbeHost } from '../../../coordinator/process/built-in/host.ts'
import { BuiltInProbe } from '../../../coordinator/process/built-in/supervisor.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'

let api: TestApi
let probe: BuiltInProbe
let stop: () => Promise<void>
let aheadMs: number
let runs: { networks: readonly string[]; isRunning: boolean; crash(reason: string): void }[]

beforeEach(async () => {
  const settings = testSettings()
  api = await startTestApi({ settings })
  runs = []
  aheadMs = 0
  const start: ProbeHost['start'] = ({ networks }) => {
    const { promise: ended, resolve: crash } = Promise.withResolvers<string>()
    const run = { networks, isRunning: true, crash }
    runs.push(run)
    return {
      ready: new Promise(() => {}),
      ended,
      stop: async () => void Object.assign(run, { isRunning: false }),
    }
  }
  const { database, installation } = api
  const context = {
    database,
    settings,
    secretKeys: testKeys,
    logger: silentLogger,
    coordinatorId: uuidv7(systemRuntime),
    operatorWaitMs: 0,
    publicUrl: null,
    runtime: { ...systemRuntime, monotonicMs: () => systemRuntime.monotonicMs() + aheadMs },
    keys: { rootX: installation.root.x, rootKid: installation.root.kid },
  }
  await database.system.begin((sql) => setUpFirstStart({ ...context, sql }))
  probe = new BuiltInProbe({ start } as ProbeHost, context)
  stop = probe.start()
  await probe.review()
})
afterEach(async () => {
  await stop()
  await api.stop()
})

test('a crashed probe is restarted after a delay, and a retired one is not', async () => {
  runs[0]?.crash('port 25 is in use')
  await probe.review()
  expect([probe.status, runs.length]).toEqual([{ state: 'failed', problem: 'port 25 is in use' }, 1])
  aheadMs += 3000
  await probe.review()
  await api.operator('PATCH', '/v1/settings', { monitored_networks: ['10.0.0.0/8'] })
  await probe.review()
  expect(runs.slice(1)).toMatchObject([
    { networks: [], isRunning: false },
    { networks: ['10.0.0.0/8'], isRunning: true },
  ])
  await api.operator('DELETE', `/v1/probes/${builtInProbeId}`)
  await probe.review()
  expect([probe.status.state, runs.length, runs[2]?.isRunning]).toEqual(['retired', 3, false])
})

test("operator alerts go to the operator's first contact until others are chosen", async () => {
  const methods = (host: string) => [{ kind: 'ntfy', address: `https://${host}/mail` }]
  const hosts = async () =>
    (await api.operator('GET', '/v1/settings')).body.operator_destinations.map(
      ({ address }: Json) => new URL(address).host,
    )
  const { key } = (await api.operator('POST', '/v1/api-keys', { customer_id, scope: 'customer' })).body
  await api.as(key)('POST', '/v1/contacts', { name: 'Not the operator', methods: methods('a.example') })
  expect(await hosts()).toEqual([])

  const add = (host: string) =>
    api.operator('POST', '/v1/contacts', { customer_id, name: host, methods: methods(host) })
  const path = `/v1/contacts/${(await add('b.example')).body.id}`
  await add('c.example')
  expect(await hosts()).toEqual(['b.example'])
  const writtenBack = await api.operator(
    'PATCH',
    '/v1/settings',
    (await api.operator('GET', '/v1/settings')).body,
  )
  expect(writtenBack.status).toBe(200)
  await api.operator('PATCH', path, { methods: methods('d.example') })
  expect(await hosts()).toEqual(['d.example'])

  await api.operator('PATCH', '/v1/settings', { operator_destinations: [] })
  await api.operator('PATCH', path, { methods: methods('e.example') })
  expect(await hosts()).toEqual([])
})
