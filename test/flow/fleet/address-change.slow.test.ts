/** A real probe follows its coordinator to a new address. A move to another host is in test/installations/system/nightly. */
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { startHub } from '../../../coordinator/hub/server.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { examineLinkAndClock } from '../../../probe/doctor/link.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testKeys } from '../../support/coordinator/settings.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'
import { patienceMs } from '../../support/patience.ts'
import { recordingLogger, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'

const directory = temporaryDirectory()
/** Checks and reconnections come sooner, while signed documents keep their real dates. */
const runtime = { ...fastRuntime(10), wallMs: systemRuntime.wallMs }
const certificate = makeCertificate()
const keys = loadCoordinatorKeys(directory.path, runtime)
const trusted = getCACertificates()
const path = '/v1/settings/address-change'
let api: TestApi
let dns: Awaited<ReturnType<typeof dnsServer>>

/** One address of the installation, or with other keys, of a stranger's. */
async function listen(server: Server, scheme: string, ownKeys = keys) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const context = {
    ...api.context,
    runtime,
    keys: ownKeys,
    secretKeys: testKeys,
    coordinatorId: uuidv7(runtime),
  }
  const hub = await startHub(context, server)
  let closing: Promise<void> | undefined
  const close = () => {
    closing ??= hub.close().then(() => void server.close())
    return closing
  }
  onTestFinished(close)
  return { url: `${scheme}:${(server.address() as AddressInfo).port}`, hub, close }
}
const oldAddress = () => listen(createServer(), 'ws://127.0.0.1')
const newAddress = (tls = certificate, ownKeys = keys) =>
  listen(
    createTlsServer({ ...tls }, (_, response) => response.end()),
    'https://localhost',
    ownKeys,
  )

async function addProbe(coordinators: string, settings = {}) {
  const { id, enrolment_token } = (
    await api.operator('POST', '/v1/probes', { name: uuidv7(runtime), region: 'eu' })
  ).body
  const { logger, lines } = recordingLogger()
  const configOf = (changes = {}) =>
    readProbeConfig({
      DATA_DIR: `${directory.path}/${id}`,
      MAILSCOUT_COORDINATORS: coordinators,
      MAILSCOUT_ENROLMENT_TOKEN: enrolment_token,
      MAILSCOUT_ALLOW_TARGETS: '127.0.0.1',
      MAILSCOUT_DNS: dns.address,
      MAILSCOUT_NTP: 'off',
      ...settings,
      ...changes,
    })
  const start = (changes = {}) =>
    startProbe({ config: configOf(changes), runtime, logger, signal: new AbortController().signal })
  let running = await start()
  onTestFinished(async () => {
    await running.stop()
    await api.admin`update probes set retired_at = now() where id = ${id}`
  })
  const shown = async (): Promise<Json> =>
    (await api.operator('GET', path)).body.change.probes.find((one: Json) => one.id === id)
  return {
    id,
    configOf,
    shown,
    sessions: () => lines.filter(({ msg }) => String(msg).startsWith('session open')).length,
    isAt: ({ hub }: { hub: { sessions: ReadonlyMap<string, unknown> } }) =>
      vi.waitUntil(() => hub.sessions.has(id), patienceMs),
    becomes: (state: string) => vi.waitUntil(async () => (await shown()).state === state, patienceMs),
    async restart(changes = {}, meanwhile = async () => {}) {
      await running.stop()
      await meanwhile()
      running = await start(changes)
    },
  }
}

const announce = async ({ url }: { url: string }) =>
  expect((await api.operator('PUT', path, { url })).status).toBe(200)

describe.skipIf(certificate === undefined)('a new address', () => {
  beforeAll(async () => {
    setDefaultCACertificates([certificate?.cert ?? ''])
    api = await startTestApi({ keys })
    dns = await dnsServer({})
  })
  beforeEach(() => api.operator('DELETE', path))
  afterAll(async () => {
    setDefaultCACertificates(trusted)
    await Promise.all([api.stop(), dns.close()])
    directory.remove()
  })

  test('is learned over the link, and outlasts the announcement, the old address and a restart', async () => {
    const [old, next] = [await oldAddress(), await newAddress()]
    const probe = await addProbe(old.url)
    await announce(next)
    await probe.becomes('moved')
    await probe.isAt(next)
    expect((await api.operator('GET', `/v1/probes/${probe.id}`)).body.impairments).toEqual([])
    await api.operator('DELETE', path)
    await probe.restart({}, old.close)
    await vi.waitUntil(() => probe.sessions() === 3, patienceMs)
    const { links } = await examineLinkAndClock(probe.configOf(), runtime)
    expect(links).toMatchObject([{ kind: 'ok', found: expect.stringContaining('wss://localhost') }])
  })

  test('has the old one as a fallback', async () => {
    const [old, next] = [await oldAddress(), await newAddress()]
    const probe = await addProbe(old.url)
    await announce(next)
    await probe.becomes('moved')
    await vi.waitUntil(() => old.hub.sessions.size === 0, patienceMs)
    await next.close()
    await probe.isAt(old)
  })

  test('is found after the old coordinator has stopped and the probe has restarted', async () => {
    const [old, unborn] = [await oldAddress(), await newAddress()]
    await unborn.close()
    const probe = await addProbe(old.url)
    await announce(unborn)
    await probe.becomes('failing')
    await probe.restart({}, old.close)
    const server = createTlsServer({ ...certificate })
    await once(server.listen(Number(new URL(unborn.url).port), '127.0.0.1'), 'listening')
    const hub = await startHub({ ...api.context, runtime, keys, secretKeys: testKeys }, server)
    onTestFinished(() => hub.close().then(() => void server.close()))
    await probe.becomes('moved')
  })

  test.each([
    ['has an untrusted certificate', () => newAddress(makeCertificate()), {}, /certificate/],
    [
      'is another installation',
      () => newAddress(certificate, loadCoordinatorKeys(`${directory.path}/other`, runtime)),
      {},
      /not this installation/,
    ],
    ["is outside the host's policy", newAddress, { MAILSCOUT_ALLOW_TARGETS: '' }, /MAILSCOUT_ALLOW_TARGETS/],
  ])('changes nothing if it %s', async (_, start, settings, problem) => {
    const [old, wrong] = [await oldAddress(), await start()]
    const probe = await addProbe(old.url, settings)
    await announce(wrong)
    await probe.becomes('failing')
    expect((await probe.shown()).text).toMatch(problem)
    expect([probe.sessions(), wrong.hub.sessions.size]).toEqual([1, 0])
  })

  test("gives way to a later change of the host's setting", async () => {
    const [old, next, chosen] = [await oldAddress(), await newAddress(), await oldAddress()]
    const probe = await addProbe(old.url)
    await announce(next)
    await probe.becomes('moved')
    await probe.restart({ MAILSCOUT_COORDINATORS: chosen.url })
    await probe.becomes('overridden')
    await probe.isAt(chosen)
  })
})
