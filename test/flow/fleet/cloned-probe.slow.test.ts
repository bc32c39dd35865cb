/** Real probes with one identity and one boot id, at one or two coordinators. */
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { reviewAssignments } from '../../../coordinator/flow/fleet/assign.ts'
import { startHub } from '../../../coordinator/hub/server.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testKeys } from '../../support/coordinator/settings.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'
import { patienceMs } from '../../support/patience.ts'
import { recordingLogger, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'

const directory = temporaryDirectory()
/** Heartbeats and reconnections come sooner, while signed documents keep their real dates. */
const runtime = { ...fastRuntime(10), wallMs: systemRuntime.wallMs }
const stops: (() => unknown)[] = []
const hubs: string[] = []
let api: TestApi
let dns: Awaited<ReturnType<typeof dnsServer>>

beforeAll(async () => {
  const keys = loadCoordinatorKeys(directory.path, runtime)
  api = await startTestApi({ keys })
  dns = await dnsServer({})
  stops.push(directory.remove, api.stop, dns.close)
  for (const _ of ['first', 'second']) {
    const server = createServer()
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const context = { ...api.context, runtime, keys, secretKeys: testKeys, coordinatorId: uuidv7(runtime) }
    const hub = await startHub(context, server)
    stops.push(() => server.close(), hub.close)
    hubs.push(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`)
  }
})
afterAll(async () => {
  for (const stop of stops.toReversed()) await stop()
})

async function connect(folder: string, hub: number, token: string) {
  const config = readProbeConfig({
    DATA_DIR: `${directory.path}/${folder}`,
    MAILSCOUT_COORDINATORS: hubs[hub],
    MAILSCOUT_ENROLMENT_TOKEN: token,
    MAILSCOUT_DNS: dns.address,
    MAILSCOUT_NTP: 'off',
  })
  const { logger, lines } = recordingLogger()
  const probe = await startProbe({ config, runtime, logger, signal: new AbortController().signal })
  await vi.waitUntil(() => lines.some(({ msg }) => msg === 'assignments applied'), patienceMs)
  return probe
}

test.each([
  ['the same', 0],
  ['another', 1],
])('a copy at %s coordinator is reported, but restarts are not', async (name, hub) => {
  const { id, enrolment_token } = (await api.operator('POST', '/v1/probes', { name, region: 'eu' })).body
  const codes = async () => {
    await reviewAssignments(api.context)
    const { body } = await api.operator('GET', `/v1/probes/${id}`)
    return body.impairments.map(({ code }: Json) => code)
  }
  for (const at of [0, hub, 0]) await (await connect(id, at, enrolment_token)).stop()
  expect(await codes()).toEqual([])
  cpSync(`${directory.path}/${id}`, `${directory.path}/${id}-copy`, { recursive: true })
  stops.push((await connect(id, 0, enrolment_token)).stop)
  stops.push((await connect(`${id}-copy`, hub, enrolment_token)).stop)
  await expect.poll(codes, { timeout: patienceMs, interval: 500 }).toEqual(['runs_twice'])
})
