/** The built-in probe's account on a loopback address that is not allowed. Each test builds on the one before. */
import { chmodSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { builtInProbeId, ownCustomerId } from '../../../coordinator/core/operations/built-in.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { type Served, startServe } from '../../support/coordinator/served.ts'
import { adminSession } from '../../support/database/address.ts'
import { withPreparedDatabase } from '../../support/database/prepared.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { whyNoDovecot } from '../../support/servers/dovecot.ts'
import { mailProvider } from '../../support/servers/mail-provider.ts'
import { type TokenEndpoint, tokenEndpoint } from '../../support/servers/token-endpoint.ts'
import { variant } from '../../support/variant.ts'

const certificate = makeCertificate('localhost')
const path = '/v1/settings/mail-account'
const ofProbe = `/v1/probes/${builtInProbeId}`

describe.skipIf(certificate === undefined || whyNoDovecot())("the built-in probe's mail account", () => {
  const folder = temporaryDirectory()
  const dataDir = join(folder.path, 'data')
  const probeDir = join(dataDir, 'probe')
  let served: Served
  let endpoint: TokenEndpoint
  let provider: Awaited<ReturnType<typeof mailProvider>>
  let oauthProvider: typeof provider

  const get = async (of: string): Promise<Json> => (await served.ask('GET', of)).body
  const put = async (account: object) =>
    (await served.ask('PUT', path, { ...account, ca: certificate?.cert })).body
  const inUse = (address: string | null) => ({ is_pending: false, problem: null, in_effect: { address } })
  const addressChanges = async () =>
    (await get('/v1/audit-log')).data.filter(({ action }: Json) => action === 'probe.return_address')
  const probePids = () =>
    readFileSync(`/proc/${served.pid}/task/${served.pid}/children`, 'utf8')
      .match(/\d+/g)
      ?.filter((pid) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('probe-program'))

  async function start(environment = {}) {
    served = await startServe({ DATA_DIR: dataDir, MAILSCOUT_BACKUP_KEEP: '0', ...environment })
    await served.signIn(await served.command('sign-in'))
  }

  /** Resolves once the new process has reported an open mailbox. */
  async function restart(meanwhile: () => void) {
    const host = join(dataDir, 'postgres/sockets')
    const admin = connect({ host, port: 5432, user: 'postgres', database: 'postgres' }, adminSession)
    await admin`update probes set approved_addresses = '{}'`.finally(() => admin.end())
    await served.stop()
    meanwhile()
    await start()
    const hasMailbox = () => served.command('doctor', 'probe').catch((error) => String(error.stdout))
    await expect.poll(hasMailbox).toMatch(/^ok +probe: is running.*can receive mail/m)
  }

  beforeAll(async () => {
    // As root, the database runs as another user.
    chmodSync(folder.path, 0o755)
    withPreparedDatabase(dataDir)
    const made = certificate ?? expect.unreachable()
    endpoint = await tokenEndpoint('microsoft', 'scout@oauth.example')
    provider = await mailProvider(made)
    oauthProvider = await mailProvider(made, { checkUrl: endpoint.checkUrl, folder: folder.path })
    await start()
  })
  afterAll(async () => {
    await served.stop()
    await Promise.all([provider.close(), oauthProvider.close(), endpoint.close()])
    folder.remove()
  })

  variant('it can be saved while the probe restarts for other networks', async () => {
    await served.ask('PATCH', '/v1/settings', { monitored_networks: ['10.0.0.0/8'] })
    expect(await put(provider.account('first@provider.example'))).toMatchObject({ ok: true })
    expect(await get(`${ofProbe}/mail`)).toMatchObject(inUse('first@provider.example'))
  })

  test("the probe's process stays the same when it is removed or changed", async () => {
    const pids = probePids()
    expect(pids).toHaveLength(1)
    await served.ask('DELETE', path)
    await expect.poll(() => get(`${ofProbe}/mail`)).toMatchObject(inUse(null))
    for (const address of ['second@provider.example', 'third@provider.example']) {
      expect(await put(provider.account(address))).toMatchObject({ ok: true })
      expect(await get(`${ofProbe}/mail`)).toMatchObject(inUse(address))
    }
    expect(probePids()).toEqual(pids)
  })

  test("its password is in no file of the probe's", () => {
    const files = readdirSync(probeDir, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))
    expect(files.some((text) => text.includes(provider.dovecot.password))).toBe(false)
  })

  test('its server stays forbidden for monitors', async () => {
    const target = { ...provider.account('').imap, tls: 'implicit' }
    const monitor = { customer_id: ownCustomerId, name: 'IMAP', kind: 'imap', target }
    const { body } = await served.ask('POST', '/v1/monitors', monitor)
    await expect
      .poll(async () => (await get(`/v1/monitors/${body.id}/results`)).data[0])
      .toMatchObject({ outcome: 'not_run' })
  })

  test('a test that is due at the start of the probe waits for the login', async () => {
    await served.ask('PATCH', '/v1/settings', { monitored_networks: [] })
    const target = { address: 'nobody@acme.example' }
    const monitor = { customer_id: ownCustomerId, name: 'Mail', kind: 'roundtrip', target }
    const { body } = await served.ask('POST', '/v1/monitors', monitor)
    const results = async () => (await get(`/v1/monitors/${body.id}/results`)).data
    await expect.poll(results).not.toEqual([])
    // Only a session that has logged in gets this response.
    expect(JSON.stringify((await results()).at(-1))).toContain('No such mailbox')
    await served.ask('DELETE', `/v1/monitors/${body.id}`)
  })

  test('with OAuth, the refresh token that the trial has rotated is kept', async () => {
    await served.ask('PATCH', '/v1/settings', { destination_networks: ['127.0.0.1'] })
    const client = { client_id: 'mailscout', client_secret: 'let+me/in~', scope: 'mail offline_access' }
    const oauth = { ...client, token_url: endpoint.tokenUrl, refresh_token: 'entered' }
    const account = { ...oauthProvider.account('scout@oauth.example'), password: undefined, oauth }
    expect(await put(account)).toMatchObject({ ok: true })
    expect(await get(`${ofProbe}/mail`)).toMatchObject(inUse('scout@oauth.example'))
    expect(endpoint.asked.map(({ refresh_token }) => refresh_token)).toEqual(['entered'])
  })

  variant.each([
    [
      'an upgrade from a release that gave it to the probe in variables',
      () => {
        using database = new DatabaseSync(join(probeDir, 'probe.sqlite'))
        database.exec('DELETE FROM mail_setting; DELETE FROM order_manifest')
      },
      null,
    ],
    [
      "the loss of the probe's folder",
      () => rmSync(probeDir, { recursive: true }),
      [expect.stringContaining('enrolls again')],
    ],
  ])(
    'it works after %s, without another address, and warns only of a loss',
    async (_, meanwhile, warnings) => {
      const changes = await addressChanges()
      const rotated = `refresh-${endpoint.asked.length}`
      await restart(meanwhile)
      await expect.poll(() => get(`${ofProbe}/mail`)).toMatchObject(inUse('scout@oauth.example'))
      expect(endpoint.asked.at(-1)?.refresh_token).toBe(rotated)
      expect(await addressChanges()).toEqual(changes)
      expect(served.output().match(/ (warn|error) .*/g)).toEqual(warnings)
    },
  )

  variant('variables win and lock it, and it applies again without them', async () => {
    await served.stop()
    await start({ MAILSCOUT_RETURN_ADDRESS: 'rt@probe.example', MAILSCOUT_INBOX: 'smtp://127.0.0.1:0' })
    await expect.poll(() => get(`${ofProbe}/mail`)).toMatchObject(inUse('rt@probe.example'))
    expect((await put(provider.account('first@provider.example'))).detail).toContain('set by MAILSCOUT_INBOX')
    await restart(() => {})
    await expect.poll(() => get(`${ofProbe}/mail`)).toMatchObject(inUse('scout@oauth.example'))
  })

  test('after the probe is retired, alerts and forwards can still get a new login, which is tested', async () => {
    await served.ask('DELETE', ofProbe)
    const account = provider.account('first@provider.example')
    expect((await put({ ...account, password: 'wrong' })).errors).toMatchObject([{ field: 'imap' }])
    expect((await served.ask('POST', `${path}/test`, account)).body.steps).toMatchObject([
      { name: 'mailbox', ok: false, reason_code: 'unknown_authority' },
    ])
    const closed = { ...account, smtp: { ...account.smtp, port: 1 } }
    expect((await put(closed)).errors).toMatchObject([{ field: 'smtp' }])
    expect(await put(account)).toMatchObject({
      ok: true,
      steps: [{ name: 'mailbox' }, { name: 'relay' }, { name: 'delivery' }],
    })
    expect((await get('/v1/settings')).mail_account).toMatchObject({ address: account.address })
    expect((await served.ask('DELETE', path)).status).toBe(204)
  })
})
