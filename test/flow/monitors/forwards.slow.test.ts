/** The forward mailbox on a real Dovecot: its settings, its addresses, its login and Google's confirmations. */
import { readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { builtInProbeId } from '../../../coordinator/core/operations/built-in.ts'
import type { HubContext } from '../../../coordinator/hub/context.ts'
import { forwardLoginFor } from '../../../coordinator/hub/forward-login.ts'
import { systemActor } from '../../../coordinator/manage/actor.ts'
import { saveMailAccount } from '../../../coordinator/manage/settings/mail-account.ts'
import type { InstallationSettings } from '../../../coordinator/settings/installation-settings.ts'
import type { MailAccount } from '../../../coordinator/settings/mail-account.ts'
import { insertBuiltInProbe } from '../../../coordinator/store/fleet/built-in-probe.ts'
import { openForwardMailbox } from '../../../probe/forwards/open-mailbox.ts'
import type { AssignmentSet } from '../../../probe/link/assignments.ts'
import { type Json, startTestApi, testSetup } from '../../support/coordinator/api.ts'
import { assignNext } from '../../support/coordinator/queues.ts'
import { everyRow } from '../../support/database/database.ts'
import { patienceMs } from '../../support/patience.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { makeKeys, makeTestMail, makeToken, probe, root } from '../../support/responder/mails.ts'
import { googleKey, signedByGoogle } from '../../support/samples/google-signature.ts'
import { Scene } from '../../support/samples/seeded-scene.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import {
  createDovecot,
  type Dovecot,
  whyNoDovecot,
  withTokensAndJunk,
} from '../../support/servers/dovecot.ts'
import { googleConfirmation } from '../../support/servers/forwarding-rule.ts'
import { mailProvider } from '../../support/servers/mail-provider.ts'
import { maildirOf } from '../../support/servers/maildir.ts'
import { type TokenEndpoint, tokenEndpoint } from '../../support/servers/token-endpoint.ts'

const certificate = makeCertificate('localhost')
const path = '/v1/settings/forward-mailbox'
const forward = { name: 'Mail', kind: 'forward', target: { address: 'scout@acme.example' } }

describe.skipIf(whyNoDovecot() !== undefined || certificate === undefined)('the forward mailbox', () => {
  const folder = temporaryDirectory()
  let dovecot: Dovecot
  let provider: TokenEndpoint

  beforeAll(async () => {
    if (certificate === undefined) return
    provider = await tokenEndpoint('microsoft', 'oauth')
    dovecot = await createDovecot(certificate, withTokensAndJunk(provider.checkUrl, folder.path))
    await dovecot.start()
  })
  afterAll(() => Promise.all([dovecot?.[Symbol.asyncDispose](), provider?.close(), folder.remove()]))

  const mailboxOf = (user: string, address = 'forwards@operator.example') => ({
    address,
    user,
    password: dovecot.password,
    imap: { host: 'localhost', port: dovecot.imapsPort },
    ca: certificate?.cert,
  })

  async function start() {
    const dns = await dnsServer(
      Object.fromEntries(Object.entries(googleKey).map(([name, text]) => [name, { TXT: [text] }])),
    )
    const setup = testSetup({ dnsServers: [dns.address] })
    const api = await startTestApi({ setup })
    onTestFinished(async () => {
      dns.close()
      await api.stop()
    })
    const acme = await api.customer('Acme')
    const { id } = (await acme.ask('POST', '/v1/monitors', forward)).body
    const monitor = async (): Promise<Json> => (await acme.ask('GET', `/v1/monitors/${id}`)).body
    const context = api.context as unknown as HubContext & { settings: InstallationSettings }
    return { api, acme, id, monitor, context, setup }
  }

  test("an operator's read-only key cannot read confirmations", async () => {
    const { api, id } = await start()
    await api.operator('PUT', path, mailboxOf('read-only'))
    const { key } = (await api.operator('POST', '/v1/api-keys', { scope: 'read', customer_id: null })).body
    expect((await api.as(key)('GET', `/v1/monitors/${id}/forward/confirmations`)).status).toBe(403)
  })

  test('the mailbox itself is no test address', async () => {
    const { api, acme, id, monitor } = await start()
    await api.operator('PUT', path, mailboxOf('itself'))
    for (const address of [(await monitor()).forward_address, 'Forwards@Operator.example']) {
      const created = await acme.ask('POST', '/v1/monitors', { ...forward, target: { address } })
      const changed = await acme.ask('PATCH', `/v1/monitors/${id}`, { target: { address } })
      for (const { body } of [created, changed]) expect(body.detail).toMatch(/is Mailscout's forward mailbox/)
    }
  })

  test('without one, every way to a forward says so', async () => {
    const { api, acme, id, monitor } = await start()
    expect((await monitor()).forward_address).toBeNull()
    expect((await acme.ask('GET', `/v1/monitors/${id}/forward`)).body.detail).toMatch(
      /no forward mailbox yet: ask your provider/,
    )
    const request = {
      external_id: 'b',
      name: 'B',
      service_level: 'standard',
      monitors: [{ external_id: 'm', ...forward }],
    }
    const onboard = async () => (await api.operator('POST', '/v1/customers/onboard', request)).body
    expect((await onboard()).notes.join()).toMatch(/Settings > Forward mailbox/)
    const { items } = (await api.operator('GET', '/v1/readiness')).body
    expect(items.find((item: Json) => item.id === 'forward_mailbox').status).toBe('failing')

    await api.operator('PUT', path, mailboxOf('later'))
    const { forward_address } = (await onboard()).monitors[0]
    expect(forward_address).toMatch(/^forwards\+[0-9a-f]{15}@operator\.example$/)
    expect(forward_address).not.toBe((await monitor()).forward_address)
  })

  test('it is saved only after a login, and its address is not the published one for DMARC', async () => {
    const { api, acme, id, monitor } = await start()
    expect(
      (await api.operator('PUT', path, { ...mailboxOf('saved'), password: 'wrong' })).body.detail,
    ).toMatch(/Authentication failed/)
    expect((await acme.ask('PUT', path, mailboxOf('saved'))).status).toBe(403)
    const { body } = await api.operator('PUT', path, mailboxOf('saved'))
    expect(body).toMatchObject({ address: 'forwards@operator.example', monitors: 1, problem: null })
    expect(body.mailbox.password).not.toBe(dovecot.password)

    const { forward_address } = await monitor()
    const [customer] = await api.admin`select report_tag from customers where id = ${acme.id}`
    expect(forward_address).not.toContain(customer?.report_tag)
    const { systems } = (await acme.ask('GET', `/v1/monitors/${id}/forward`)).body
    expect(systems.filter(({ steps }: Json) => steps.join().includes(forward_address))).toHaveLength(14)
  })

  test('a new address must be confirmed, and makes the monitors pending', async () => {
    const { api, monitor } = await start()
    await api.operator('PUT', path, mailboxOf('first'))
    const scene = new Scene(api)
    await scene.addProbes(['eu'])
    await scene.fail(await monitor())
    expect((await api.operator('PUT', path, mailboxOf('same-address'))).status).toBe(200)
    const moved = mailboxOf('second', 'other@operator.example')
    expect([
      (await api.operator('PUT', path, moved)).status,
      (await api.operator('DELETE', path)).status,
    ]).toEqual([409, 409])
    expect((await monitor()).decision).toBe('down')
    await api.operator('PUT', path, { ...moved, restart_monitors: true })
    expect(await monitor()).toMatchObject({
      decision: 'pending',
      incident_id: null,
      forward_address: expect.stringMatching(/^other\+/),
    })
    expect((await api.operator('DELETE', `${path}?restart_monitors=true`)).status).toBe(204)
  })

  test("the built-in probe's account serves unless it is at Google, and goes on serving once replaced", async () => {
    const { api, monitor, context } = await start()
    const use = async (address: string, host: string) => {
      const server = { host, port: 993, tls: 'implicit' } as const
      const account: MailAccount = { address, user: address, password: 'secret', smtp: server, imap: server }
      await api.database.system.begin((sql) => saveMailAccount({ ...context, sql }, systemActor, account))
      await context.settings.load(api.database.system)
      return (await monitor()).forward_address
    }
    expect(await use('probe@workspace.example', 'imap.gmail.com')).toBeNull()
    const address = await use('probe@provider.example', 'imap.provider.example')
    expect(address).toMatch(/^probe\+\w+@provider\.example$/)
    expect(await use('probe@gmail.com', 'imap.gmail.com')).toBe(address)
    expect(context.settings.forwardMailbox).toMatchObject({ host: 'imap.provider.example' })
    const sender = { ...mailboxOf('gmail', 'probe@gmail.com'), restart_monitors: true }
    expect((await api.operator('PUT', path, sender)).body.detail).toMatch(/use another account/)
  })

  test('only a probe that tests a forward gets the login', async () => {
    const { api, context } = await start()
    await api.operator('PUT', path, mailboxOf('login'))
    await new Scene(api).addProbes(['eu', 'us'])
    const probes = await api.admin`update probes set health = jsonb_build_object('abilities',
        jsonb_build_object('return_mail', region = 'eu')) returning id, region`
    while (await assignNext(context));
    const asked = [context.settings.forwardMailbox?.secret ?? '']
    const logins = probes.map(async ({ id, region }) => [
      region,
      (await forwardLoginFor(context, id, asked))?.login,
    ])
    expect(Object.fromEntries(await Promise.all(logins))).toEqual({ eu: dovecot.password, us: undefined })
    await api.operator('PUT', path, mailboxOf('new-login'))
    expect(asked).not.toContain(context.settings.forwardMailbox?.secret)
  })

  test("a confirmation is shown only to its customer, and only with Google's signature", async () => {
    const { api, acme, id, monitor } = await start()
    const maildir = maildirOf(dovecot, 'google')
    await api.operator('PUT', path, mailboxOf('google'))
    const other = await api.customer('Other')
    const { body: theirs } = await other.ask('POST', '/v1/monitors', forward)
    const to = (await monitor()).forward_address
    const linkOf = (name: string) => `https://mail-settings.google.com/mail/vf-${name}`
    const confirmation = (name: string, link = linkOf(name)) =>
      googleConfirmation({ mailbox: 'scout@acme.example', to }, link)
    const genuine = await signedByGoogle(confirmation('genuine'))
    for (const message of [
      genuine,
      confirmation('unsigned'),
      await signedByGoogle(confirmation('forger'), 'forger.example'),
      genuine.replace('vf-genuine', 'vf-changed'),
      `To: ${theirs.forward_address}\r\n${genuine}`,
      await signedByGoogle(confirmation('', 'https://google.com.forger.example/mail/vf-elsewhere')),
      await signedByGoogle(
        confirmation('employee').replace(
          'Gmail Team <forwarding-noreply',
          '"forwarding-noreply@google.com" <ann',
        ),
      ),
    ])
      maildir.deliver(message)
    maildir.deliver(await signedByGoogle(confirmation('old')), Date.now() - 10 * dayMs)

    const of = (monitorId: string) => `/v1/monitors/${monitorId}/forward/confirmations`
    expect((await acme.ask('GET', of(id))).body.confirmations).toEqual([
      {
        link: linkOf('genuine'),
        requested_by: 'scout@acme.example',
        code: '482913507',
        received_at: expect.any(String),
      },
    ])
    expect((await other.ask('GET', of(theirs.id))).body.confirmations).toEqual([])
    expect((await other.ask('GET', of(id))).status).toBe(404)
  })

  test('confirmations are read in the spam folders and in the folder of the tag', async () => {
    const { api, acme, id, monitor } = await start()
    await api.operator('PUT', path, mailboxOf('filed'))
    const to: string = (await monitor()).forward_address
    const link = 'https://mail-settings.google.com/mail/vf-filed'
    const message = await signedByGoogle(googleConfirmation({ mailbox: 'scout@acme.example', to }, link))
    for (const name of ['Quarantine', 'Spam', `INBOX.${to.split(/[+@]/)[1]}`, 'Private'])
      maildirOf(dovecot, `filed/.${name}`).deliver(message)
    const { body } = await acme.ask('GET', `/v1/monitors/${id}/forward/confirmations`)
    expect(body.confirmations).toHaveLength(3)
  })

  test('saving it tries a plus address, and says what to change', async () => {
    const { api, context } = await start()
    const save = async (more = {}) => await api.operator('PUT', path, { ...mailboxOf('tagged'), ...more })
    const strictly = { require_plus_address: true }
    expect((await save(strictly)).body.plus_address).toMatchObject({ outcome: 'not_sent' })

    const sender = await mailProvider(certificate ?? expect.unreachable())
    onTestFinished(sender.close)
    const { address, password, smtp } = sender.account('probe@provider.example')
    const server = { host: 'localhost', port: smtp.port, tls: 'starttls' } as const
    const account = {
      address,
      user: address,
      password,
      smtp: server,
      imap: server,
      ca: certificate?.cert ?? '',
    }
    await api.database.system.begin((sql) => saveMailAccount({ ...context, sql }, systemActor, account))
    await context.settings.load(api.database.system)
    expect(await save()).toMatchObject({ status: 200, body: { plus_address: { outcome: 'rejected' } } })
    expect((await save(strictly)).body.detail).toMatch(/No such mailbox.*Turn on plus addressing/)

    const tag = '0'.repeat(15)
    const filed = maildirOf(dovecot, `tagged/.INBOX.${tag}`)
    symlinkSync(filed.path, join(sender.dovecot.mailDirectory, `forwards+${tag}@operator.example`))
    expect((await save(strictly)).body.plus_address).toMatchObject({ outcome: 'arrived' })
    expect((await api.operator('POST', `${path}/test`)).body.detail).toContain(`INBOX.${tag}`)
    expect(['new', 'cur'].flatMap((name) => readdirSync(join(filed.path, name)))).toEqual([])
  })

  test('saving the account that serves as it tries a plus address too, and keeps the result', async () => {
    const { api, setup } = await start()
    Object.assign(setup, { builtIn: { mailVariable: null, status: { state: 'elsewhere' }, review: vi.fn() } })
    await insertBuiltInProbe(api.admin, 'built-in', 'local')
    await api.admin`
      update probes set last_seen_at = now() where id = ${builtInProbeId}`
    // The test acts as the probe, and passes every trial.
    const pass = () =>
      void api.admin`update probe_requests set result = '{"ok": true, "steps": []}'`.execute()
    onTestFinished(await api.database.listen('probe', pass, () => {}))
    const sender = await mailProvider(certificate ?? expect.unreachable())
    onTestFinished(sender.close)
    const smtp = { host: 'localhost', port: sender.account('').smtp.port }
    const save = () => api.operator('PUT', '/v1/settings/mail-account', { ...mailboxOf('serving'), smtp })
    const kept = async () => (await api.operator('GET', path)).body.plus_address
    const plus_address = { outcome: 'rejected', detail: expect.stringContaining('Turn on plus addressing') }
    expect(await save()).toMatchObject({ status: 200, body: { ok: true, plus_address } })
    expect(await kept()).toEqual(plus_address)

    const tagged = join(sender.dovecot.mailDirectory, `forwards+${'0'.repeat(15)}@operator.example`)
    symlinkSync(maildirOf(dovecot, 'serving').path, tagged)
    await api.operator('POST', `${path}/test`)
    expect(await kept()).toMatchObject({ outcome: 'arrived' })

    await api.operator('PUT', path, { ...mailboxOf('own', 'own@operator.example'), restart_monitors: true })
    expect((await save()).body).toEqual({ ok: true, steps: [] })
    expect(await kept()).toEqual(plus_address)
    await api.operator('DELETE', `${path}?restart_monitors=true`)
    expect(await kept()).toBeUndefined()
  })

  test.each(['password', 'oauth'])(
    'with a %s, a probe deletes its own tests and old ones, and nothing else',
    async (user) => {
      const { api, context } = await start()
      const maildir = maildirOf(dovecot, user)
      await api.operator('PATCH', '/v1/settings', { destination_networks: ['127.0.0.1'] })
      const oauth = { token_url: provider.tokenUrl, client_id: 'app', client_secret: 'let+me/in~' }
      await api.operator('PUT', path, {
        ...mailboxOf(user),
        ...(user === 'oauth' && { password: undefined, oauth }),
      })
      expect(JSON.stringify(await everyRow(api.admin))).not.toContain('let+me')
      const { forwardMailbox, forwardLogin = '' } = context.settings
      const ofOther = (startedMs: number) => {
        const iat = Math.floor(startedMs / 1000)
        return makeTestMail(makeToken({ probeKey: makeKeys(), iat, exp: iat + 600 + 86_400 }))
      }
      const longAgoMs = Date.now() - 30 * dayMs
      for (let count = 0; count < 150; count += 1) maildir.deliver(ofOther(longAgoMs), longAgoMs)
      for (const message of [
        makeTestMail(),
        ofOther(Date.now()),
        'Subject: About Mailscout\r\n\r\nHello\r\n',
      ])
        maildir.deliver(message)

      maildirOf(dovecot, `${user}/.Quarantine`).deliver(makeTestMail())

      const own: string[] = []
      const mail = { account: { imap: forwardMailbox } }
      const inbox = openForwardMailbox(forwardMailbox ?? expect.unreachable(), {
        runtime: systemRuntime,
        resolver: {
          resolveMx: async () => [],
          resolve4: async () => ['127.0.0.1'],
          resolve6: async () => [],
        },
        // On the server of MAILSCOUT_INBOX or of the built-in probe's account, it needs no allowed network.
        policy: createAddressPolicy(),
        ...(user === 'password'
          ? { inbox: forwardMailbox ?? undefined }
          : {
              inbox: undefined,
              config: { builtIn: { firstMail: context.settings.builtInMail } },
              assignments: { current: () => ({ mail }) } as unknown as AssignmentSet,
            }),
        trusted: { rootX: root.x, probeX: probe.x },
        passwordOf: async () =>
          typeof forwardLogin === 'string' ? forwardLogin : (await forwardLogin.current()).text,
        onMail: async ({ raw }) => {
          own.push(raw.toString())
          return 'recorded'
        },
        logger: silentLogger,
      })
      onTestFinished(() => inbox.stop())
      await inbox.start()
      await vi.waitFor(() => expect(inbox.counters().purged).toBe(152), { timeout: patienceMs })
      expect(own).toHaveLength(2)
      expect(['new', 'cur'].flatMap((name) => readdirSync(join(maildir.path, name)))).toHaveLength(2)
    },
  )
})
