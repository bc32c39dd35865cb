/** A probe's checks: the API of one coordinator, the probe link of another, and real probes. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, createServer as createTcpServer } from 'node:net'
import { afterAll, assert, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import { createKeyPair } from '../../../common/wire/keys.ts'
import { seal } from '../../../common/wire/seal.ts'
import type { ProbeChecks } from '../../../coordinator/contract/fleet/probe-checks.ts'
import type { HubContext } from '../../../coordinator/hub/context.ts'
import { enrol } from '../../../coordinator/hub/enrolment.ts'
import { startHub } from '../../../coordinator/hub/server.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { listMonitoredServers } from '../../../coordinator/store/fleet/probe-checks.ts'
import { startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { examineProbe } from '../../../probe/doctor/doctor.ts'
import { SharedListener } from '../../../probe/inbox/shared-listener.ts'
import { askLocalStatus } from '../../../probe/local-status.ts'
import { sendByRelay } from '../../../probe/mail/trial/send.ts'
import { beginTrial } from '../../../probe/mail/trial/trial.ts'
import { tryMail } from '../../../probe/mail/trial/try-mail.ts'
import { type Json, startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import { patienceMs } from '../../support/patience.ts'
import { healthy, recordingLogger, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { scriptServer } from '../../support/servers/smtp-script-server.ts'

const directory = temporaryDirectory()
const server = createServer((_, response) => response.end())
const natAddress = '203.0.113.7'
let api: TestApi
let context: HubContext
let dns: Awaited<ReturnType<typeof dnsServer>>
let closeHub: () => Promise<void>

beforeAll(async () => {
  const keys = loadCoordinatorKeys(directory.path, runtime)
  dns = await dnsServer({ 'mx.acme.example': { A: ['127.0.0.93'] } })
  const setup = testSetup({ dnsServers: [dns.address], returnDomains: ['probe.example'] })
  api = await startTestApi({ keys, setup })
  const own = { coordinatorId: uuidv7(runtime), settings: testSettings(), operatorWaitMs: 0, publicUrl: null }
  context = { ...own, database: api.database, runtime, logger, keys, secretKeys: testKeys }
  await once(server.listen(0, '127.0.0.1'), 'listening')
  closeHub = (await startHub(context, server, undefined, () => natAddress)).close
})
afterAll(async () => {
  for (const stop of [closeHub, () => server.close(), dns.close, api.stop, directory.remove]) await stop()
})

const checksOf = async (id: string): Promise<ProbeChecks> =>
  (await api.operator('GET', `/v1/probes/${id}/checks`)).body

async function create(name: string): Promise<{ id: string; enrolment_token: string }> {
  const { body } = await api.operator('POST', '/v1/probes', { name, region: name })
  onTestFinished(async () => void (await api.operator('DELETE', `/v1/probes/${body.id}`)))
  return body
}

const configOf = (name: string, settings: Record<string, string> = {}) =>
  readProbeConfig({
    DATA_DIR: `${directory.path}/${name}`,
    MAILSCOUT_COORDINATORS: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`,
    MAILSCOUT_DNS: dns.address,
    MAILSCOUT_NTP: 'off',
    ...settings,
  })

async function connect(name: string, settings: Record<string, string> = {}): Promise<string> {
  const { id, enrolment_token } = await create(name)
  const config = configOf(name, { MAILSCOUT_ENROLMENT_TOKEN: enrolment_token, ...settings })
  const probe = await startProbe({ config, runtime, logger, signal: new AbortController().signal })
  onTestFinished(() => probe.stop())
  await vi.waitUntil(async () => (await api.operator('GET', `/v1/probes/${id}`)).body.abilities, patienceMs)
  return id
}

async function run(id: string): Promise<ProbeChecks> {
  expect(await api.operator('POST', `/v1/probes/${id}/checks`)).toMatchObject({ status: 202 })
  await vi.waitUntil(async () => !(await checksOf(id)).running, patienceMs)
  return await checksOf(id)
}

async function tryToken(token: string, aheadMs = 0) {
  const key = createKeyPair()
  const enrolment = await seal(
    'enrolment',
    { token, x: key.x, return_address: 'rt@eu.probe.example' },
    { key, issuer: key.kid, audience: context.keys.installation, issuedAtMs: runtime.wallMs() + aheadMs },
  )
  return await enrol(context, { v: 1, type: 'enrol', enrolment, x: key.x, version: '0.6.0' }, '192.0.2.9')
}

test('each refused enrollment is named on the page of the probe that the token was for', async () => {
  const { id, enrolment_token: first } = await create('refused')
  const refusal = async (token: string, aheadMs = 0) => {
    await expect(tryToken(token, aheadMs)).rejects.toThrow()
    return (await checksOf(id)).checks.find(({ check }) => check === 'enrollment')?.text
  }
  expect(await checksOf(id)).toMatchObject({ status: 'waiting', due: false })
  expect((await api.operator('POST', `/v1/probes/${id}/checks`)).body.detail).toContain('not connected')
  expect(await refusal(first, hourMs)).toMatch(/from 192.0.2.9 .*clock is wrong/)
  await api.admin`update probes set enrolment_expires_at = now() where id = ${id}`
  expect((await checksOf(id)).next?.text).toBe('Its enrollment token has expired.')
  expect(await refusal(first)).toContain('token had expired')

  const second = (await api.operator('POST', `/v1/probes/${id}/enrolment-token`, {})).body.enrolment_token
  expect((await checksOf(id)).status).toBe('waiting')
  expect(await refusal(first)).toContain('had been replaced')
  expect(await refusal(second, -hourMs)).toContain('clock is wrong')
  await tryToken(second)
  expect((await checksOf(id)).checks.map(({ check }) => check)).toEqual(['link'])
  expect(await refusal(second)).toContain('already been used')
})

test('a probe that gets no connection on port 25 is told to use an account, and no file is named', async () => {
  const id = await connect('blocked', { MAILSCOUT_ALLOW_TARGETS: '127.0.0.93' })
  expect(await checksOf(id)).toMatchObject({ status: 'unchecked', due: true })
  expect(await run(id)).toMatchObject({ status: 'service_checks_only', due: false, recommended_mail: null })

  const { ask } = await api.customer('Acme')
  await ask('POST', '/v1/monitors', { name: 'MX', kind: 'smtp', target: { host: 'mx.acme.example' } })
  const found = await run(id)
  expect(found).toMatchObject({ recommended_mail: 'relay', suggested_domain: 'blocked.probe.example' })
  expect(found.next?.remedy).toContain('mail account')
  expect(JSON.stringify(found)).not.toContain(directory.path)
  // A server that the host's policy forbids shows nothing.
  expect((await run(await connect('guarded'))).recommended_mail).toBe(null)
})

test('a probe that reaches no submission port either is told to use its own inbox and port 2525', async () => {
  const { ask } = await api.customer('Blocked')
  await ask('POST', '/v1/monitors', { name: 'MX', kind: 'smtp', target: { host: 'mx.acme.example' } })
  // Another probe's account shows that this server takes submissions.
  const other = await create('with-account')
  await tryToken(other.enrolment_token)
  const abilities = { relay: 'mx.acme.example', relay_problem: null, port_25: 'unknown' }
  await api.admin`update probes set health = ${api.admin.json({ ...healthy, abilities })} where id = ${other.id}`

  const found = await run(await connect('all-blocked', { MAILSCOUT_ALLOW_TARGETS: '127.0.0.93' }))
  expect(found).toMatchObject({ status: 'service_checks_only', submission_blocked: true })
  expect(`${found.next?.text} ${found.next?.remedy}`).toMatch(
    /25, 465 and 587 are all blocked.*own inbox.*2525/,
  )
  expect((await run(await connect('not-allowed'))).submission_blocked).toBe(false)

  // A replaced host brings its account along.
  const isBlockedAt = async (port: number) => {
    const relay = { MAILSCOUT_RELAY: `smtp://127.0.0.93:${port}`, MAILSCOUT_ALLOW_TARGETS: '127.0.0.93' }
    const inbox = { ...ownInbox, MAILSCOUT_RETURN_ADDRESS: `rt@at-${port}.probe.example` }
    const checks = await run(await connect(`at-${port}`, { ...inbox, ...relay }))
    return JSON.stringify(checks).includes('25, 465 and 587 are all blocked')
  }
  expect([await isBlockedAt(587), await isBlockedAt(2525)]).toEqual([true, false])
})

test.each([
  ['127.0.0.94', [], /port 587 .*none to 465.*own inbox.*2525/],
  ['127.0.0.95', [2525], /port 587 .*Port 2525 answers/],
])('a trial whose SMTP port is blocked at %s tries the other ports', async (host, open, advice) => {
  for (const port of open) {
    const other = createTcpServer((socket) => socket.end('421 busy\r\n')).listen(port, host)
    onTestFinished(() => void other.close())
    await once(other, 'listening')
  }
  const config = configOf('trial', {
    ...ownInbox,
    MAILSCOUT_RELAY: `smtp://${host}:587`,
    MAILSCOUT_ALLOW_TARGETS: host,
  })
  const { signal } = new AbortController()
  const trial = beginTrial('rt@sa.probe.example', config, {
    runtime,
    signal,
    listener: new SharedListener({ runtime, logger }),
    credentials: async () => undefined,
  })
  await expect(sendByRelay(config.relay ?? assert.fail(), trial)).rejects.toThrow(advice)
})

test('an own inbox offers its parent domain, unless that is named or belongs to a registry', async () => {
  const { id } = await create('offering')
  const offered = async (domain: string) =>
    (await api.operator('GET', `/v1/probes/${id}/dns?domain=${domain}`)).body.offered_parent
  expect(await offered('EU.Probes.Acme.Example')).toBe('probes.acme.example')
  for (const domain of ['eu.probe.example', 'a.eu.probe.example', 'acme.com.au', 'scout.duckdns.org'])
    expect(await offered(domain), domain).toBeNull()
})

const ownInbox = { MAILSCOUT_RETURN_ADDRESS: 'rt@sa.probe.example', MAILSCOUT_INBOX: 'smtp://127.0.0.1:0' }

test('the remote doctor does not connect to a private relay, although the host has set it', async () => {
  await using relay = await scriptServer([{ say: '220 ready' }])
  const id = await connect('relayed', { ...ownInbox, MAILSCOUT_RELAY: `smtp://127.0.0.1:${relay.port}` })
  expect((await run(id)).checks.find(({ check }) => check === 'relay')).toMatchObject({
    status: 'note',
    text: expect.stringContaining('MAILSCOUT_ALLOW_TARGETS'),
  })
  expect(relay.connections()).toBe(0)
})

test("a missing MX comes first, and the records and customers get the probe's address", async () => {
  const id = await connect('sa', ownInbox)
  const { status, next } = await run(id)
  expect([status, next?.text]).toEqual(['not_ready', expect.stringContaining('no MX record for sa.probe')])

  // On a machine with a public address, that is used instead of the one behind NAT.
  const { addresses } = (await api.operator('GET', `/v1/probes/${id}`)).body
  const [{ link_address } = {}] = await api.admin`select link_address from probes where id = ${id}`
  expect(link_address).toBe(natAddress)
  const { records } = (await api.operator('GET', `/v1/probes/${id}/dns`)).body
  expect(records[0]).toMatchObject({ type: 'A', value: addresses[0], status: 'missing' })
  expect((await (await api.customer('Reader')).ask('GET', '/v1/sending-addresses')).body).toEqual({
    addresses,
    locations: [{ region: 'sa', addresses, sender: 'rt@sa.probe.example', uses_relay: false }],
  })
})

test('behind NAT, SPF is checked for the address that mail leaves from, not that of the MX', async () => {
  dns.zone['nat.probe.example'] = {
    MX: ['mx.acme.example'],
    TXT: ['v=spf1 ip4:127.0.0.93 -all'],
  }
  const id = await connect('nat', {
    MAILSCOUT_RETURN_ADDRESS: 'rt@nat.probe.example',
    MAILSCOUT_INBOX: `imaps://rt:secret@127.0.0.1:${(server.address() as AddressInfo).port}`,
  })
  const { addresses } = (await api.operator('GET', `/v1/probes/${id}`)).body
  const texts = (await run(id)).checks.map(({ text }) => text)
  expect(texts).toContain(`SPF: ${addresses[0]} may not send for nat.probe.example.`)
})

test('a probe is ready while one of its two coordinators is down', async () => {
  await using down = createServer((_, response) => response.writeHead(502).end())
  await once(down.listen(0, '127.0.0.1'), 'listening')
  const links = [server, down].map((one) => `ws://127.0.0.1:${(one.address() as AddressInfo).port}`)
  const { status, checks } = await run(await connect('two', { MAILSCOUT_COORDINATORS: links.join(',') }))
  expect(status).toBe('service_checks_only')
  expect(checks).toContainEqual(expect.objectContaining({ check: 'coordinator', status: 'note' }))
})

test("one customer's untested monitors do not decide about port 25, and DNS-only ones are left alone", async () => {
  const [careless, other] = [await api.customer('Careless'), await api.customer('Other')]
  const add = async ({ ask }: typeof other, target: object) => {
    const name = Object.values(target).join(' ')
    const { status, body } = await ask('POST', '/v1/monitors', { name, kind: 'smtp', target })
    expect(status).toBe(201)
    return body.id
  }
  await add(careless, { domain: 'quiet.example', dns_only: true })
  for (const label of 'abcdef') await add(careless, { host: `${label}.typo.example` })
  await add(other, { host: 'new.other.example' })
  const servers = (limit: number) => listMonitoredServers(api.database.system, limit)
  expect.soft(await servers(20)).not.toContainEqual({ domain: 'quiet.example' })
  expect.soft(await servers(3)).toContainEqual({ host: 'new.other.example' })

  const working = await add(careless, { host: 'works.example' })
  await api.admin`
    insert into monitor_states (customer_id, monitor_id, state, decision, decision_reason, decision_since)
    select customer_id, id, '{}', 'up', 'passed', now() from monitors where id = ${working}
    on conflict (customer_id, monitor_id) do update set decision = 'up'`
  expect(await servers(1)).toEqual([{ host: 'works.example' }])
})

test('an own inbox that cannot reach its own MX is told the way around NAT', async () => {
  dns.zone['hairpin.probe.example'] = { MX: ['mx.acme.example'] }
  const config = readProbeConfig({
    ...ownInbox,
    DATA_DIR: directory.path,
    MAILSCOUT_COORDINATORS: 'ws://127.0.0.1:1',
    MAILSCOUT_RETURN_ADDRESS: 'rt@hairpin.probe.example',
    MAILSCOUT_DNS: dns.address,
    MAILSCOUT_ALLOW_TARGETS: '127.0.0.93',
  })
  // Port 25 would need root.
  const listener = new SharedListener({ runtime, logger })
  const inbox = listener.inboxFor('rt@hairpin.probe.example', async () => 'not_ours')
  vi.spyOn(listener, 'inboxFor').mockReturnValue({ ...inbox, start: async () => {} })
  const { signal } = new AbortController()
  const { steps } = await tryMail(config, { runtime, signal, listener, credentials: async () => undefined })
  expect(steps.at(-1)).toMatchObject({ ok: false, detail: expect.stringMatching(/NAT.*SMTP server/) })
  // It knows no other mail server. Released coordinators reject any new field.
  expect(steps.find(({ name }) => name === 'port_25')).toMatchObject({ ok: true, reason_code: 'not_tested' })
})

test('the doctor fails while the coordinator refuses the running probe, and quotes it', async () => {
  const { id, enrolment_token } = await create('restored')
  const config = configOf('restored', { MAILSCOUT_ENROLMENT_TOKEN: enrolment_token })
  const session = async () =>
    (await examineProbe(config, runtime, [])).find(({ found }) => found.startsWith('session'))
  const sessionRow = async () => await api.admin`select session_id, displaced_at from probes where id = ${id}`
  const log = recordingLogger()
  const start = () =>
    startProbe({ config, runtime, logger: log.logger, signal: new AbortController().signal })
  expect(await session()).toBeUndefined()

  let probe = await start()
  onTestFinished(() => probe.stop())
  const isHealthy = () => askLocalStatus(config.dataDir, AbortSignal.timeout(patienceMs))
  await vi.waitFor(isHealthy, patienceMs)
  const before = await sessionRow()
  expect.soft(await session()).toMatchObject({ kind: 'ok' })
  expect(await sessionRow()).toEqual(before)
  await probe.stop()

  // As after restoring a backup from before it was enrolled again.
  const { x, kid } = createKeyPair()
  await api.admin`update probes set public_key = ${x}, key_id = ${kid} where id = ${id}`
  probe = await start()
  const logged = await vi.waitUntil(() => log.lines.find(({ level }) => level === 50), patienceMs)
  expect.soft(logged.msg).toMatch(/its key is not the one.*Re-enroll/)
  expect.soft(logged.msg).not.toContain('another installation')
  expect(await session()).toMatchObject({
    kind: 'fault',
    found: expect.stringMatching(/refused it .* ago.*its key is not the one/),
  })
  // It still tests, so a container's health check must not restart it.
  await isHealthy()
})

test('DNS records are neither wrong nor right by the last address of a probe that is offline', async () => {
  const { id, enrolment_token } = await create('moved')
  await tryToken(enrolment_token)
  const health = api.admin.json({ ...healthy, network: { addresses: ['192.0.2.1'], uses_proxy: false } })
  await api.admin`update probes set health = ${health}, last_seen_at = now() where id = ${id}`
  const host = 'eu.probe.example'
  const publish = (address: string) => {
    dns.zone[host] = { A: [address], MX: [host], TXT: [`v=spf1 ip4:${address} -all`] }
  }
  const records = async (query = '') =>
    (await api.operator('GET', `/v1/probes/${id}/dns${query}`)).body.records
  const statuses = async (query = '') => (await records(query)).map(({ status }: Json) => status).join(' ')
  publish('192.0.2.2')
  expect(await statuses()).toBe('wrong wrong wrong missing')

  await api.admin`update probes set last_seen_at = now() - interval '1 hour' where id = ${id}`
  expect.soft(await statuses()).toBe('unknown unknown unknown unknown')
  expect.soft((await records())[0]).toMatchObject({
    value: 'the probe’s IP address',
    detail: expect.stringMatching(/192\.0\.2\.2.*192\.0\.2\.1/),
  })
  expect(await statuses('?address=192.0.2.2')).toBe('ok ok ok missing')
  publish('192.0.2.1')
  expect.soft(await statuses()).toBe('unknown unknown unknown unknown')
  delete dns.zone[host]
  expect(await statuses()).toBe('missing missing missing unknown')
})

test("the remote doctor is not given the return domain's address as the probe's own", async () => {
  const id = await connect('proxied')
  const network = { addresses: [], uses_proxy: true }
  const health = api.admin.json({ ...healthy, network, sending: { addresses: ['11.0.0.1'], dkim: null } })
  await api.admin`update probes set health = ${health} where id = ${id}`
  await run(id)
  const [request] = await api.admin`select params from probe_requests where probe_id = ${id}`
  expect(request?.params.addresses).not.toContain('11.0.0.1')
})

test("the doctor says that it has not tried a central account's login", async () => {
  await using relay = await scriptServer([{ say: '220 ready' }])
  const config = configOf('login', { ...ownInbox, MAILSCOUT_RELAY: `smtp://127.0.0.1:${relay.port}` })
  const withLogin = { ...config.relay, login: { user: 'rt', password: 'secret' } } as typeof config.relay
  const findings = await examineProbe({ ...config, mailSource: 'central', relay: withLogin }, runtime, [])
  expect(findings).toContainEqual(
    expect.objectContaining({ kind: 'note', found: expect.stringMatching(/login.*not tested/) }),
  )
})
