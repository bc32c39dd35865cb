/** Getting and renewing a certificate, and each reason for having none, against a real authority. */
import dns from 'node:dns'
import { once } from 'node:events'
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect, getCACertificates, setDefaultCACertificates } from 'node:tls'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { OwnHttps } from '../../../coordinator/process/https/own-https.ts'
import type { Database } from '../../../coordinator/store/db/database.ts'
import { patienceMs } from '../../support/patience.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { forwardProxy } from '../../support/servers/forward-proxy.ts'
import {
  blockedName,
  hasPebble,
  type Pebble,
  proxiedHost,
  startPebble,
} from '../../support/servers/pebble.ts'

const name = 'scout.mailscout.test'
const until = (condition: () => unknown) => vi.waitUntil(condition, { timeout: patienceMs })

async function listening<S extends Server>(server: S, port = 0, host = '127.0.0.1'): Promise<S> {
  onTestFinished(() => void server.close())
  await once(server.listen(port, host), 'listening')
  return server
}

function trust(ca: string): void {
  const before = getCACertificates()
  setDefaultCACertificates([...before, ca].slice(-2))
  onTestFinished(() => setDefaultCACertificates(before))
}

/** Its start makes several RSA keys, so the tests share one. */
let shared: Pebble | undefined
afterAll(() => shared?.stop())

async function createSite({ lifetimeS = undefined as number | undefined, isReachable = true } = {}) {
  shared ??= await startPebble()
  const pebble = lifetimeS === undefined ? shared : await startPebble(lifetimeS)
  if (pebble !== shared) onTestFinished(pebble.stop)
  await pebble.point(name)
  trust(pebble.ca)
  if (isReachable) await Promise.all([pebble.point(name, '127.0.0.1'), pebble.openFirewall()])
  const DATA_DIR = mkdtempSync(join(tmpdir(), 'mailscout-https-'))
  onTestFinished(() => rmSync(DATA_DIR, { recursive: true, force: true }))
  const server = await listening(createServer())
  const database = { listen: async () => async () => {} } as unknown as Database
  let stop = async () => {}
  onTestFinished(() => stop())
  const files = (pattern: string) => globSync(join(DATA_DIR, 'https/*/*', pattern))
  return {
    pebble,
    files,
    attempts: () => JSON.parse(readFileSync(files('attempts.json')[0] ?? '', 'utf8')).attempts.length,
    /** Stops the previous one, and waits for the outcome. */
    async start(more: Record<string, string> = {}) {
      await stop()
      const config = readCoordinatorConfig({
        ...pebble.environment,
        DATA_DIR,
        MAILSCOUT_HOST_NAME: name,
        ...more,
      })
      if (config.https === null) throw new Error('no name')
      const https = new OwnHttps(config.https, config, { database, runtime, logger })
      stop = await https.start(server)
      await https.outcome
      return https
    },
    /** Of the certificate that the port presents. Throws unless that is valid. */
    async serial(servername = name) {
      const socket = connect({ host: '127.0.0.1', port: pebble.ports.https, servername, ca: pebble.root })
      await once(socket, 'secureConnect')
      const { serialNumber } = socket.getPeerCertificate()
      socket.destroy()
      return serialNumber
    },
  }
}

describe.skipIf(!hasPebble)('with a host name', () => {
  test('the certificate is renewed without a restart, and stays in use while renewal fails', async () => {
    const site = await createSite({ lifetimeS: 6 })
    const https = await site.start()
    const first = https.status.certificate
    const serial = await site.serial()
    await until(() => https.status.certificate !== first)
    expect(await site.serial()).not.toBe(serial)
    site.pebble.stop()
    await until(() => https.status.problem)
    expect(https.status).toMatchObject({ problem: { code: 'unreachable' }, is_listening: true })
    expect(https.status.certificate).not.toBeNull()
  })

  test('a restart keeps the certificate, and a damaged file or another name gets a new one', async () => {
    const site = await createSite()
    await site.start()
    const serial = await site.serial()
    await site.start()
    expect([await site.serial(), site.attempts()]).toEqual([serial, 1])
    expect(site.files('*').map((file) => statSync(file).mode & 0o777)).toEqual([0o600, 0o600, 0o600, 0o600])
    for (const file of site.files('{certificate.pem,attempts.json}')) writeFileSync(file, 'damaged')
    await site.start()
    expect(await site.serial()).not.toBe(serial)
    await site.pebble.point(`new.${name}`, '127.0.0.1')
    await site.start({ MAILSCOUT_HOST_NAME: `new.${name}` })
    await site.serial(`new.${name}`)
  })

  test('a missing record costs one attempt, however often Mailscout restarts', async () => {
    const site = await createSite({ isReachable: false })
    await site.start()
    expect([(await site.start()).status.problem?.code, site.attempts()]).toEqual(['no_record', 1])
    await Promise.all([site.pebble.point(name, '127.0.0.1'), site.pebble.openFirewall()])
    expect((await site.start()).status.problem).toBeNull()
  })

  test('a record that leads to another server, or to none, is named with its address', async () => {
    const site = await createSite()
    await site.pebble.point(name, '127.0.0.2')
    const wrong = { code: 'wrong_record', foreign: ['127.0.0.2'] }
    expect((await site.start()).status.problem).toMatchObject(wrong)
    const other = createServer((_request, response) => response.writeHead(404).end())
    await listening(other, site.pebble.httpPort, '127.0.0.2')
    expect((await site.start()).status.problem).toMatchObject({
      ...wrong,
      detail: expect.stringContaining('404'),
    })
  })

  test('a closed port is named, and a restart loop stays within the budget', async () => {
    const site = await createSite({ isReachable: false })
    await site.pebble.point(name, '127.0.0.1')
    for (let starts = 0; starts < 6; starts++)
      expect((await site.start()).status.problem?.code).toBe('port_closed')
    expect(site.attempts()).toBe(3)
  })

  test('an occupied port costs no attempt, and is taken once it is free', async () => {
    const site = await createSite()
    const port = site.pebble.ports.http
    const other = await listening(createServer(), port)
    const https = await site.start()
    expect([https.status.problem, site.files('attempts.json')]).toMatchObject([
      { code: 'port_taken', port },
      [],
    ])
    other.close()
    await until(() => https.status.certificate)
    await site.serial()
  })

  test("a refusal is quoted in the authority's words", async () => {
    const site = await createSite()
    const { problem } = (await site.start({ MAILSCOUT_HOST_NAME: blockedName })).status
    expect(problem).toEqual({ code: 'refused', detail: expect.stringContaining('forbidden by policy') })
  })

  test('a restart does not shorten Retry-After', async () => {
    const site = await createSite()
    const certificate = makeCertificate()
    trust(certificate?.cert ?? '')
    const limited = createSecureServer({ ...certificate }, (_request, response) =>
      response
        .writeHead(429, { 'retry-after': '7200' })
        .end('{"type":"urn:ietf:params:acme:error:rateLimited"}'),
    )
    const { port } = (await listening(limited)).address() as AddressInfo
    const authority = { MAILSCOUT_ACME_URL: `https://127.0.0.1:${port}/` }
    const startedMs = runtime.wallMs()
    await site.start(authority)
    const { problem, next_ms } = (await site.start(authority)).status
    expect([problem?.code, site.attempts()]).toEqual(['rate_limited', 1])
    expect(next_ms).toBeGreaterThanOrEqual(startedMs + 2 * hourMs)
  })

  test('the requests go through the outgoing proxy', async () => {
    const site = await createSite()
    const proxy = await forwardProxy()
    // If the proxy were ignored, the name must not go to the system's resolver.
    const lookup = vi.spyOn(dns, 'lookup').mockImplementation(() => {
      throw new Error('the proxy was not used')
    })
    onTestFinished(() => lookup.mockRestore())
    const MAILSCOUT_ACME_URL = site.pebble.environment.MAILSCOUT_ACME_URL.replace('127.0.0.1', proxiedHost)
    const https = await site.start({ MAILSCOUT_ACME_URL, HTTPS_PROXY: `http://${proxy.address}` })
    expect(https.status.problem).toBeNull()
    expect(new Set(proxy.asked)).toEqual(new Set([`CONNECT ${new URL(MAILSCOUT_ACME_URL).host}`]))
  })
})
