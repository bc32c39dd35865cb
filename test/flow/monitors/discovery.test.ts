/** From a domain to monitors: the API of one coordinator, the probe link of another, and a real probe. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { createSecureContext } from 'node:tls'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import { runningPerCustomerMax } from '../../../coordinator/core/monitors/discovery/admission.ts'
import { startHub } from '../../../coordinator/hub/server.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { saveDiscoveryResult } from '../../../coordinator/store/monitors/discoveries.ts'
import { freePort } from '../../../demo/free-port.ts'
import { startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { type Ask, type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { patienceMs } from '../../support/patience.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { addProbe } from '../../support/samples/records.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { scriptServer } from '../../support/servers/smtp-script-server.ts'

const domain = 'xn--bcher-kva.example'
const certificate = selfSigned('snakeoil.example', runtime)
const stops: (() => unknown)[] = []
let api: TestApi
let imap: Awaited<ReturnType<typeof scriptServer>>
let runProbe: () => ReturnType<typeof startProbe>
let probe: Awaited<ReturnType<typeof startProbe>>

beforeAll(async () => {
  const directory = temporaryDirectory()
  const keys = loadCoordinatorKeys(directory.path, runtime)
  api = await startTestApi({ keys })
  const { database } = api
  const server = createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const hub = await startHub(
    {
      database,
      runtime,
      logger,
      keys,
      secretKeys: testKeys,
      coordinatorId: uuidv7(runtime),
      settings: testSettings(),
      operatorWaitMs: 0,
      publicUrl: null,
    },
    server,
  )
  const tls = createSecureContext(certificate)
  imap = await scriptServer([{ tls }, { say: '* OK [CAPABILITY IMAP4rev1] ready' }])
  const dns = await dnsServer({
    [domain]: { MX: [`mx.${domain}`] },
    [`mx.${domain}`]: { A: ['127.0.0.2'] },
    [`mail.${domain}`]: { A: ['127.0.0.1'] },
    [`_imaps._tcp.${domain}`]: { SRV: [[`mail.${domain}`, imap.port]] },
    [`_submissions._tcp.${domain}`]: { SRV: [[`mail.${domain}`, await freePort()]] },
    [`_pop3s._tcp.${domain}`]: { SRV: [['.', 0]] },
    [`_pop3._tcp.${domain}`]: { SRV: [['.', 0]] },
  })
  const { body } = await api.operator('POST', '/v1/probes', { name: 'eu', region: 'eu' })
  const config = readProbeConfig({
    DATA_DIR: `${directory.path}/probe`,
    MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`,
    MAILSCOUT_ENROLMENT_TOKEN: body.enrolment_token,
    MAILSCOUT_DNS: dns.address,
    MAILSCOUT_NTP: 'off',
    MAILSCOUT_ALLOW_TARGETS: '127.0.0.1',
  })
  runProbe = () => startProbe({ config, runtime, logger, signal: new AbortController().signal })
  probe = await runProbe()
  stops.push(
    () => probe.stop(),
    hub.close,
    () => server.close(),
    dns.close,
    imap[Symbol.asyncDispose],
  )
  stops.push(api.stop, directory.remove)
  const abilities = async () => (await api.operator('GET', `/v1/probes/${body.id}`)).body.abilities
  await vi.waitUntil(abilities, patienceMs)
})
afterAll(async () => {
  for (const stop of stops) await stop()
})

const ended = (ask: Ask, id: string): Promise<Json> =>
  vi.waitUntil(async () => {
    const { body } = await ask('GET', `/v1/discoveries/${id}`)
    return body.state !== 'running' && body
  }, patienceMs)

test('an address as typed becomes monitors that can be created, and nobody else sees them', async () => {
  const acme = await api.customer('Acme')
  const other = await api.customer('Other')
  const started = await acme.ask('POST', '/v1/discoveries', { subject: ' Anna <anna@Bücher.example> ' })
  expect(started).toMatchObject({ status: 202, body: { state: 'running', subject: `anna@${domain}` } })
  const { id, proposals, advice, ...found } = await ended(acme.ask, started.body.id)
  expect(found).toMatchObject({
    private_addresses: ['127.0.0.2'],
    software: null,
  })
  expect(proposals.map(({ needs }: Json) => needs.join())).toEqual([
    '',
    '',
    '',
    '',
    'mail_account',
    'mail_account',
    'forward_mailbox,mail_account',
  ])
  expect(proposals.map(({ monitor, status }: Json) => `${monitor.name}: ${status}`)).toEqual([
    'Mail servers of bücher.example: private',
    'MX mx.bücher.example: private',
    'Submission mail.bücher.example: failed',
    'IMAP mail.bücher.example: untrusted',
    'Round trip bücher.example: unavailable',
    'Delivery to anna@bücher.example: unavailable',
    'Forward bücher.example: unavailable',
  ])
  expect(advice).toMatchObject([
    { code: 'private_address', text: expect.stringContaining('(127.0.0.2)') },
    { code: 'no_return_mail' },
  ])
  expect(proposals[3].logins).toEqual([
    { field: 'target.auth', host: `mail.${domain}`, port: imap.port, verified: false },
  ])
  const { fingerprint256: sha256 } = new X509Certificate(certificate.cert)
  expect(proposals[3].untrusted).toMatchObject([
    { field: 'target.ca', certificate: { subject: 'snakeoil.example', sha256, pem: certificate.cert } },
  ])
  expect(JSON.stringify(proposals)).not.toContain('verify_tls')
  expect(imap.received.filter((line) => !line.endsWith('LOGOUT'))).toEqual([])

  proposals[5].monitor.target.mailbox.auth.password = 'secret'
  for (const { monitor } of proposals)
    expect(await api.operator('POST', '/v1/monitors', monitor)).toMatchObject({
      status: 201,
      body: { customer_id: acme.id },
    })

  expect((await other.ask('GET', `/v1/discoveries/${id}`)).status).toBe(404)
  await api.admin`update discoveries set created_at = now() - interval '25 hours' where id = ${id}`
  expect((await acme.ask('GET', `/v1/discoveries/${id}`)).status).toBe(404)
  expect(await tidyUp(api.database.system)).toMatchObject({ discoveries: 1 })
})

test.each([
  ['https://www.Nowhere.example/contact?x=a@b', 202, 'nowhere.example'],
  ['@nowhere.example.', 202, 'nowhere.example'],
  ['127.0.0.1', 400, undefined],
  ['localhost', 400, undefined],
  ['two words.example', 400, undefined],
  ['jörg@nowhere.example', 400, undefined],
])('the subject %s', async (subject, status, read) => {
  const answer = await api.operator('POST', '/v1/discoveries', { subject })
  expect([answer.status, answer.body.subject]).toEqual([status, read])
  if (status === 202)
    expect(await ended(api.operator, answer.body.id)).toMatchObject({
      proposals: [],
      advice: [{ code: 'no_mx' }, { code: 'no_return_mail' }],
    })
})

test('requests wait for a probe that reconnects, a few for each customer', async () => {
  const acme = await api.customer('Busy')
  const other = await api.customer('Quiet')
  const start = (ask: Ask) => ask('POST', '/v1/discoveries', { subject: 'nowhere.example' })
  await probe.stop()
  const ids: string[] = []
  while (ids.length < runningPerCustomerMax) ids.push((await start(acme.ask)).body.id)
  expect(await start(acme.ask)).toMatchObject({ status: 429, headers: { 'retry-after': '5' } })
  expect((await start(other.ask)).status).toBe(202)

  const [late = '', foreign = ''] = ids
  await api.admin`update discoveries set answer_by = now() where id = ${late}`
  const stranger = await addProbe(api.admin, 'us')
  const report = { id: foreign, provider: 'Forged', services: [], private_addresses: [], notes: [] }
  await saveDiscoveryResult(api.database.system, stranger.id, report)
  probe = await runProbe()
  expect(await ended(acme.ask, foreign)).toMatchObject({ state: 'done', provider: null })
  expect(await ended(acme.ask, late)).toMatchObject({ state: 'failed', failure: /did not answer/ })
  await api.admin`update probes set last_seen_at = now() - interval '1 hour' where id = ${stranger.id}`
  const offline = await acme.ask('POST', '/v1/discoveries', { subject: 'a.example', probe_id: stranger.id })
  expect(offline.status).toBe(409)
})
