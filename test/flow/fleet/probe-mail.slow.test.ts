/** A `mailscout serve`, a second probe and a real Dovecot. Each test builds on the one before. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { builtInProbeId, ownCustomerId } from '../../../coordinator/core/operations/built-in.ts'
import { rotateSecrets } from '../../../coordinator/flow/monitors/secrets.ts'
import { secretKeysFrom } from '../../../coordinator/settings/keys/secret-keys.ts'
import { openLogin } from '../../../coordinator/settings/probe-mail.ts'
import { connect } from '../../../coordinator/store/db/connection.ts'
import type { Database } from '../../../coordinator/store/db/database.ts'
import type { SealedLogin } from '../../../coordinator/store/fleet/probe-mail.ts'
import { examineProbe } from '../../../probe/doctor/doctor.ts'
import { adminSession } from '../../support/database/address.ts'
import { cannotRun, type SecondProbe, startSecondProbe } from '../../support/probe/second-probe.ts'
import { mailProvider } from '../../support/servers/mail-provider.ts'
import { tokenEndpoint } from '../../support/servers/token-endpoint.ts'

describe.skipIf(cannotRun)("a probe's central mail settings", () => {
  const address = 'us@provider.example'
  const ofBuiltIn = `/v1/probes/${builtInProbeId}/mail`
  let site: SecondProbe
  let path: string
  let admin: ReturnType<typeof connect>

  const account = (change = {}) => ({
    method: 'account',
    ...site.provider.account(address),
    ca: site.certificate.cert,
    ...change,
  })
  const put = async (body: object, to = path) => (await site.served.ask('PUT', to, body)).body
  const shown = async (of = path) => (await site.served.ask('GET', of)).body
  const eventually = (of = path) => expect.poll(() => shown(of), { interval: 100 })
  const isInUse = (used: string | null, source = 'central') =>
    eventually().toMatchObject({ source, is_pending: false, problem: null, in_effect: { address: used } })

  const keys = () =>
    secretKeysFrom({ dataDir: site.dataDir, secretKeys: null, secretKeyFile: null }, runtime)()
  async function storedLogins() {
    const rows = await admin<SealedLogin[]>`select id, key_id, box from probe_mail where box is not null`
    return rows.map((row) => openLogin(keys(), row))
  }

  beforeAll(async () => {
    site = await startSecondProbe()
    path = `/v1/probes/${site.id}/mail`
    const host = join(site.dataDir, 'postgres/sockets')
    admin = connect({ host, port: 5432, user: 'postgres', database: 'postgres' }, adminSession)
  })
  afterAll(() => admin.end().finally(site.stop))

  test('a failed trial saves nothing, and leaves no password', async () => {
    await isInUse(null)
    expect((await put(account({ password: 'wrong' }))).errors).toMatchObject([{ field: 'imap' }])
    expect((await shown()).setting).toEqual({ method: 'none' })
    expect(await storedLogins()).toEqual([])
  })

  test("an account applies, and its password is in no response, log or file of the probe's", async () => {
    expect(await put(account())).toMatchObject({ ok: true })
    await isInUse(address)
    const files = readdirSync(site.probeDir, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))
    const audit = JSON.stringify(await shown('/v1/audit-log'))
    expect(audit).toContain('"probe.mail"')
    const all = [...files, audit, site.served.output(), JSON.stringify([site.lines, await shown()])]
    expect(all.some((text) => text.includes(account().password))).toBe(false)
  })

  test('the doctor on the host knows the account', async () => {
    const found = (await examineProbe(site.configOf(), runtime, [])).map((finding) => finding.found)
    expect(found.join('\n')).toMatch(/can receive mail.*relay 127\.0\.0\.1: answers/s)
  })

  test('the stored password goes only to the servers that it was entered for', async () => {
    const { setting } = await shown()
    const changes = [
      { smtp: { ...setting.smtp, host: 'localhost' } },
      { imap: { ...setting.imap, port: setting.smtp.port } },
      { ca: undefined },
      { imap: { ...setting.imap, verify_tls: false } },
    ]
    for (const change of changes)
      expect((await put({ ...setting, ...change })).errors).toMatchObject([{ field: 'password' }])
    expect(await put({ ...setting, per_hour: 99 })).toMatchObject({ ok: true })
    await isInUse(address)
  })

  test('servers with an untrusted certificate are used only if that is chosen for each', async () => {
    const { imap, smtp } = account()
    const unverified = { ca: undefined, imap: { ...imap, verify_tls: false } }
    expect((await put(account(unverified))).errors).toMatchObject([{ field: 'smtp' }])
    expect(await put(account({ ...unverified, smtp: { ...smtp, verify_tls: false } }))).toMatchObject({
      ok: true,
    })
    await isInUse(address)
    expect((await shown()).setting.imap.verify_tls).toBe(false)
  })

  test.each([
    [{ ca: '/srv/ca.pem' }, 'ca'],
    [{ ca_file: '/srv/ca.pem' }, 'ca_file'],
    [{ method: 'inbox' }, 'imap'],
    [{ imap: undefined }, 'imap.host'],
  ])('%o is refused', async (change, field) => {
    expect((await put(account(change))).errors).toMatchObject([{ field }])
  })

  test("the host's address policy applies to what is saved, and to a trial", async () => {
    await site.restart({ MAILSCOUT_ALLOW_TARGETS: '' })
    await eventually().toMatchObject({ problem: expect.stringContaining('127.0.0.1 is not allowed') })
    expect((await put(account())).detail).toContain('MAILSCOUT_ALLOW_TARGETS')
  })

  test('a setting on the host wins while it is there, once its address is accepted', async () => {
    await site.restart({ MAILSCOUT_RETURN_ADDRESS: 'rt@us.example', MAILSCOUT_INBOX: 'smtp://127.0.0.1:0' })
    await eventually().toMatchObject({ address_to_accept: 'rt@us.example', in_effect: { address } })
    const accept = (address: string) => site.served.ask('POST', `${path}/accept`, { address })
    expect((await accept('other@us.example')).status).toBe(409)
    expect((await shown()).is_pending).toBe(true)
    expect((await accept('rt@us.example')).body.address_to_accept).toBeNull()
    await isInUse('rt@us.example', 'host')
    expect(await put(account())).toMatchObject({ status: 409 })
    await site.restart()
    await isInUse(address)
  })

  test('they outlast a new encryption key, and an enrollment on an empty host', async () => {
    const file = join(site.dataDir, 'keys/secrets.key')
    const key = 'a-new-key-'.repeat(4)
    writeFileSync(file, `${key}\n${readFileSync(file, 'utf8')}`)
    await rotateSecrets({ system: admin } as Database, keys())
    writeFileSync(file, key)
    // The mask shows that the coordinator has read the new key.
    await eventually().toHaveProperty('setting.password')
    const { body } = await site.served.ask('POST', `/v1/probes/${site.id}/enrolment-token`, { reset: true })
    await site.restart({ MAILSCOUT_ENROLMENT_TOKEN: body.enrolment_token }, () =>
      rmSync(site.probeDir, { recursive: true }),
    )
    await isInUse(address)
  })

  test('the built-in probe has the same routes, and needs a mailbox of its own', async () => {
    for (const change of [
      {},
      { address: 'US+2@provider.example' },
      { address: 'b@b.example', user: address },
    ])
      expect((await put(account(change), ofBuiltIn)).detail).toContain('is used by the probe us')
    const own = account({ address: 'eu@other.example', smtp: { ...account().smtp, host: 'localhost' } })
    expect(await put(own, ofBuiltIn)).toMatchObject({ ok: true })
    await eventually(ofBuiltIn).toMatchObject({ source: 'built_in', in_effect: { relay: 'localhost' } })
    expect((await shown('/v1/settings')).mail_account.address).toBe(own.address)
  })

  test('the preview names the quorums and responders that a change affects', async () => {
    for (const [name, quorum] of Object.entries({ One: 1, Two: 2 })) {
      const target = { address: `${name}@acme.example` }
      const monitor = {
        customer_id: ownCustomerId,
        name,
        kind: 'roundtrip',
        target,
        vantages: quorum,
        quorum,
      }
      expect((await site.served.ask('POST', '/v1/monitors', monitor)).body).toMatchObject({ name })
    }
    const preview = async (body: object) =>
      (await site.served.ask('POST', `${path}/preview?limit=1`, body)).body
    const losing = { losing_quorum: 1, needing_update: 0, data: [{ name: 'Two' }] }
    expect(await preview(account())).toMatchObject({ same_location_as: [], data: [] })
    expect(await preview({ method: 'none' })).toMatchObject(losing)
    for (const change of [{ address: 'us@other.example' }, { smtp: { host: 'LocalHost' } }])
      expect(await preview(account(change))).toMatchObject({ ...losing, same_location_as: { length: 1 } })
    expect(await preview({ method: 'inbox', address: 'rt@new.example' })).toMatchObject({
      losing_quorum: 0,
      needing_update: 2,
      next_cursor: expect.any(String),
    })
  })

  test('with OAuth, the coordinator keeps the refresh token that the trial has rotated', async () => {
    const endpoint = await tokenEndpoint('microsoft', 'us@oauth.example')
    onTestFinished(endpoint.close)
    const provider = await mailProvider(site.certificate, {
      checkUrl: endpoint.checkUrl,
      folder: site.folder,
    })
    onTestFinished(provider.close)
    const client = { client_id: 'mailscout', client_secret: 'let+me/in~', scope: 'mail offline_access' }
    const oauth = { ...client, token_url: endpoint.tokenUrl, refresh_token: 'entered' }
    const setting = account({ ...provider.account('us@oauth.example'), password: undefined, oauth })
    expect(await put(setting)).toMatchObject({ ok: true })
    await isInUse('us@oauth.example')
    expect(await storedLogins()).toMatchObject([{ rotated: 'refresh-1' }])
    expect(await put((await shown()).setting)).toMatchObject({ ok: true })
    expect(endpoint.asked.map(({ refresh_token }) => refresh_token)).toEqual(['entered', 'refresh-1'])
  })

  test('removing the settings, or retiring the probe, deletes the login', async () => {
    await site.served.ask('DELETE', path)
    await isInUse(null)
    expect(await storedLogins()).toEqual([])
    expect(await put(account())).toMatchObject({ ok: true })
    await site.served.ask('DELETE', `/v1/probes/${site.id}`)
    expect(await storedLogins()).toEqual([])
  })
})
