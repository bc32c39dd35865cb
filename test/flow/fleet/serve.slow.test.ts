/** One installation of `mailscout serve`, from its first start on. Each test builds on the one before. */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import {
  builtInProbeId,
  ownCustomerId as customer_id,
} from '../../../coordinator/core/operations/built-in.ts'
import { readBackup } from '../../../coordinator/process/backup/file.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import { startProbe } from '../../../probe/app.ts'
import { readProbeConfig } from '../../../probe/config.ts'
import { providerWords } from '../../support/browser/provider-words.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { type Served, startServe } from '../../support/coordinator/served.ts'
import { adminSession } from '../../support/database/address.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { whyNoDovecot } from '../../support/servers/dovecot.ts'
import { mailProvider } from '../../support/servers/mail-provider.ts'
import { pop3Server } from '../../support/servers/pop3-server.ts'
import { variant } from '../../support/variant.ts'

const certificate = makeCertificate('localhost')
const folder = mkdtempSync(join(tmpdir(), 'mailscout-serve-'))
const settings = {
  DATA_DIR: join(folder, 'data'),
  NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem'),
  MAILSCOUT_BACKUP_PASSPHRASE_FILE: join(folder, 'passphrase'),
}
const passphrase = 'correct horse battery'
const probeFolder = join(settings.DATA_DIR, 'probe')
let served: Served

const get = async (path: string): Promise<Json> => (await served.ask('GET', `/v1${path}`)).body
const eventually = (path: string) => expect.poll(() => get(path), { interval: 50 })
const ofProbe = `/probes/${builtInProbeId}`

beforeAll(async () => {
  writeFileSync(settings.NODE_EXTRA_CA_CERTS, certificate?.cert ?? '')
  writeFileSync(settings.MAILSCOUT_BACKUP_PASSPHRASE_FILE, `\ufeff${passphrase}\r\n`)
  // As root, the database runs as another user.
  chmodSync(folder, 0o755)
  served = await startServe(settings)
})
afterAll(async () => {
  await served.stop()
  rmSync(folder, { recursive: true, force: true })
})

test('prints a link that outlasts a restart and signs in once, and neither a key nor JSON', async () => {
  const first = served.output()
  expect(first).not.toContain(' warn ')
  await served.stop()
  served = await startServe(settings)
  expect(served.output()).not.toMatch(/msk_|\{"/)
  expect(served.output()).not.toMatch(providerWords)
  // The doctor signs in with a link of its own.
  await served.command('doctor').catch(() => '')
  expect((await served.signIn(first)).body).toMatchObject({
    me: { scope: 'operator' },
    first_run: true,
    has_one_customer: true,
  })
  for (const output of [first, served.output()])
    expect((await served.signIn(output)).body.detail).toContain('mailscout sign-in')
})

test('its probe enrolls by itself, and readiness is not failing', async () => {
  await eventually(ofProbe).toMatchObject({ state: 'connected', return_address: null })
  const { items } = await get('/readiness')
  const ids = (isOne: (item: Json) => boolean) => items.filter(isOne).map(({ id }: Json) => id)
  expect(ids(({ status }) => status === 'failing')).toEqual([])
  expect(ids(({ suggestion }) => suggestion)).toEqual(['outgoing_mail', 'backups'])
})

test('the doctor checks the built-in probe without any settings', async () => {
  expect(await served.command('doctor', 'probe')).toMatch(/^ok +probe: is running/m)
})

variant(
  'a burst of requests starts only a few database processes, because each keeps its own caches',
  async () => {
    const burst = Array.from({ length: 40 }, () => ['/readiness', '/monitors']).flat()
    const answers = await Promise.all(burst.map((path) => served.ask('GET', `/v1${path}`)))
    expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200]))
    const host = join(settings.DATA_DIR, 'postgres/sockets')
    const admin = connect({ host, port: 5432, user: 'postgres', database: 'postgres' }, adminSession)
    onTestFinished(() => admin.end())
    const processes = await admin`select from pg_stat_activity where application_name = 'mailscout system'`
    expect(processes.length).toBeGreaterThan(0)
    expect(processes.length).toBeLessThanOrEqual(8)
  },
)

variant('"Back up now" makes the daily backup if that is due, and else an extra one', async () => {
  await served.ask('POST', '/v1/backups')
  await eventually('/backups').toMatchObject({ is_running: false, problem: null })
  expect(await served.ask('POST', '/v1/backups')).toMatchObject({ status: 202, body: { is_running: true } })
  await eventually('/backups').toMatchObject({ is_running: false, problem: null, is_on_data_disk: true })
  const { files } = await get('/backups')
  expect(new Set(files.map(({ kind }: Json) => kind))).toEqual(new Set(['daily', 'extra']))
  expect((await get('/audit-log')).data[0].action).toBe('backup.request')
  const path = join(settings.DATA_DIR, 'backups', files[0].name)
  await expect(readBackup(path, null)).rejects.toThrow('is encrypted')
  expect((await readBackup(path, passphrase)).keys).toHaveProperty(['root.pem'])
})

test('a second probe on the folder of a running one is refused', async () => {
  const config = readProbeConfig({
    DATA_DIR: probeFolder,
    MAILSCOUT_COORDINATORS: 'ws://127.0.0.1:1/probe',
    MAILSCOUT_RETURN_ADDRESS: 'rt@probe.example',
    MAILSCOUT_INBOX: 'smtp://127.0.0.1:1',
  })
  const signal = AbortSignal.abort()
  await expect(startProbe({ config, runtime: systemRuntime, logger: silentLogger, signal })).rejects.toThrow(
    `Another probe uses ${probeFolder}`,
  )
})

variant('a network that is allowed for monitors stays blocked for webhooks', async () => {
  const change = { public_url: 'Scout.example/#/settings', monitored_networks: ['127.0.0.0/8'] }
  await served.ask('PATCH', '/v1/settings', change)
  expect((await served.ask('GET', '/session')).body).toMatchObject({
    public_url: 'https://scout.example',
    first_run: false,
  })
  await using server = await pop3Server()
  const target = { host: '127.0.0.1', port: server.port, tls: 'none' }
  const { body } = await served.ask('POST', '/v1/monitors', {
    customer_id,
    name: 'POP',
    kind: 'pop3',
    target,
  })
  expect(body).toMatchObject({ vantages: 1, quorum: 1 })
  await eventually(`/monitors/${body.id}`).toMatchObject({ decision: 'up' })
  const raised = await served.ask('PATCH', `/v1/monitors/${body.id}`, { vantages: 3, quorum: 2 })
  expect(raised.status).toBe(200)

  const contact = { customer_id, name: 'Me', methods: [{ kind: 'ntfy', address: 'http://127.0.0.1:1/mail' }] }
  expect((await served.ask('POST', '/v1/contacts', contact)).body.detail).toContain(
    'Private networks for alerts',
  )
  await served.ask('PATCH', '/v1/settings', { destination_networks: ['127.0.0.1'] })
  expect((await served.ask('POST', '/v1/contacts', contact)).status).toBe(201)
})

test.skipIf(certificate === undefined || whyNoDovecot())(
  'a mail account is saved only if it works, and the probe keeps its id',
  async () => {
    const provider = await mailProvider(certificate ?? { key: '', cert: '' })
    onTestFinished(provider.close)
    const account = provider.account('scout@provider.example')
    const put = (change: object) => served.ask('PUT', '/v1/settings/mail-account', { ...account, ...change })
    expect((await put({ password: 'wrong' })).body.errors).toMatchObject([{ field: 'imap' }])
    expect((await get('/settings')).mail_account).toBeNull()

    expect((await put({})).body).toMatchObject({ ok: true, steps: { length: 3 } })
    await eventually(ofProbe).toMatchObject({ state: 'connected', return_address: account.address })
    expect(await served.command('doctor', 'probe')).toMatch(/^ok +relay .*: accepts the login/m)
    // The checks run in a thread of the probe's process.
    const target = { address: 'scout@acme.example' }
    await served.ask('POST', '/v1/monitors', { customer_id, name: 'Mail', kind: 'roundtrip', target })
    await eventually('/domains').toMatchObject({ data: [{ checked_at: expect.any(String) }] })
    const { password: mask } = (await get('/settings')).mail_account
    expect(mask).not.toBe(account.password)
    expect((await served.ask('PATCH', '/v1/settings', await get('/settings'))).status).toBe(200)
    expect((await served.ask('PATCH', '/v1/settings', { mail_account: account })).status).toBe(400)
    const elsewhere = await put({ password: mask, smtp: { host: 'localhost:1' } })
    expect(elsewhere.body.errors).toMatchObject([{ field: 'password' }])
    expect((await served.ask('DELETE', '/v1/settings/mail-account')).status).toBe(204)
  },
)

variant('a restart logs no link, and replaces a lost probe folder', async () => {
  expect(await served.stop()).toBe(0)
  rmSync(probeFolder, { recursive: true })
  served = await startServe({ ...settings, PUBLIC_URL: 'https://other.example' })
  expect(served.output()).not.toContain('#link=')
  const printed = await served.command('sign-in')
  expect(printed).toContain('https://other.example/#link=')
  await served.signIn(printed)
  await eventually('/settings').toMatchObject({
    public_url: 'https://other.example',
    locked: { public_url: 'PUBLIC_URL' },
    built_in_probe: { state: 'running' },
  })
  await eventually('/probes').toMatchObject({ data: [{ id: builtInProbeId, state: 'connected' }] })
  expect((await get('/customers')).data).toHaveLength(1)
})
