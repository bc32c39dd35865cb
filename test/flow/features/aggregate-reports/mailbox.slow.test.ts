/** The report mailbox on a real Dovecot, from its setup to the warnings. */
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { dayMs } from '../../../../common/durations.ts'
import { MailscoutError } from '../../../../common/errors.ts'
import type { Batch } from '../../../../coordinator/features/aggregate-reports/flow/mailbox/take-messages.ts'
import type { HeavyWork } from '../../../../coordinator/flow/heavy-work.ts'
import { type ReportsApi, startReportsApi } from '../../../support/coordinator/aggregate-reports.ts'
import type { Json } from '../../../support/coordinator/api.ts'
import { readMailboxNext } from '../../../support/coordinator/queues.ts'
import { everyRow } from '../../../support/database/database.ts'
import { temporaryDirectory } from '../../../support/probe/probe-parts.ts'
import {
  daysAgo,
  dmarcXml,
  type Envelope,
  reportMail,
  type SampleRow,
  sendersOf,
  tlsJson,
} from '../../../support/samples/aggregate-reports.ts'
import { makeCertificate } from '../../../support/servers/certificate.ts'
import {
  createDovecot,
  type Dovecot,
  whyNoDovecot,
  withTokensAndJunk,
} from '../../../support/servers/dovecot.ts'
import { maildirOf } from '../../../support/servers/maildir.ts'
import { type TokenEndpoint, tokenEndpoint } from '../../../support/servers/token-endpoint.ts'
import { variant } from '../../../support/variant.ts'

const certificate = makeCertificate('localhost')
const path = '/v1/settings/report-mailbox'
const { server, invoicer, forger } = sendersOf()
const mail = (id: number) => reportMail(dmarcXml([server(1)], { id: `${id}` }))

describe.skipIf(whyNoDovecot() !== undefined || certificate === undefined)('the report mailbox', () => {
  const folder = temporaryDirectory()
  let dovecot: Dovecot
  let provider: TokenEndpoint
  let users = 0

  beforeAll(async () => {
    if (certificate === undefined) return
    provider = await tokenEndpoint('microsoft', 'oauth')
    dovecot = await createDovecot(certificate, withTokensAndJunk(provider.checkUrl, folder.path))
    await dovecot.start()
  })
  afterAll(() => Promise.all([dovecot?.[Symbol.asyncDispose](), provider?.close(), folder.remove()]))

  const settingsOf = (user: string) => ({
    address: 'reports@mailscout.example',
    user,
    password: dovecot.password,
    imap: { host: 'localhost', port: dovecot.imapsPort },
    ca: certificate?.cert,
  })
  async function setUp(api: ReportsApi) {
    const user = `user${++users}`
    const maildir = maildirOf(dovecot, user)
    expect((await api.operator('PUT', path, settingsOf(user))).status).toBe(200)
    return maildir
  }
  const skippedIn = async (api: ReportsApi): Promise<Json[]> =>
    (await api.operator('GET', `${path}/skipped`)).body.data.toSorted((a: Json, b: Json) => a.uid - b.uid)

  /** `check` runs before each task, and may throw as the pool does. */
  const withWorkers = (api: ReportsApi, check: (batch: Batch) => unknown) => {
    const run: HeavyWork['run'] = async (turn, task, input) => {
      await check((await input()) as Batch)
      return await api.work.heavyWork.run(turn, task, input)
    }
    return { ...api.work, heavyWork: { run } }
  }

  test('it is saved only after a login, and its secrets stay secret', async () => {
    await using api = await startReportsApi()
    const { ca, ...withoutCa } = settingsOf('setup')
    for (const [body, detail] of [
      [{ ...withoutCa, ca, password: 'wrong' }, /Authentication failed/],
      [withoutCa, /self.signed/],
      [{ ...withoutCa, ca, folder: 'DMARC' }, /exist/],
    ] as const)
      expect((await api.operator('PUT', path, body)).body.detail).toMatch(detail)
    expect((await api.operator('GET', path)).body).toEqual({ mailbox: null, reading: null })

    const oauth = { token_url: provider.tokenUrl, client_id: 'app', client_secret: 'let+me/in~' }
    const imap = { host: 'localhost', port: dovecot.imapPort, tls: 'starttls' }
    await api.operator('PATCH', '/v1/settings', { destination_networks: ['127.0.0.1'] })
    const { body } = await api.operator('PUT', path, {
      ...settingsOf('oauth'),
      password: undefined,
      oauth,
      imap,
    })
    expect(JSON.stringify([body, await everyRow(api.admin)])).not.toContain('let+me')
    maildirOf(dovecot, 'oauth').deliver(mail(1))
    expect(await api.readMailbox()).toMatchObject({ reports: 1, problem: null })
    expect((await api.operator('PUT', path, body.mailbox)).body.reading).toMatchObject({ messages_read: 1 })

    await api.operator('DELETE', path)
    expect([await readMailboxNext(api.work), (await api.summary()).reports]).toEqual([false, 1])
  })

  test('every message is read once and left as it was, and an unusable one is counted', async () => {
    await using api = await startReportsApi()
    const maildir = await setUp(api)
    expect(await api.readMailbox()).toMatchObject({ messages: 0, read_at: expect.any(String) })
    maildir.deliver('From: ann@acme.example\r\nSubject: Hello\r\n\r\nHello\r\n')
    maildir.deliver(reportMail(dmarcXml([server(1)]).slice(0, 600)))
    maildir.deliver(`From: big@stranger.example\r\n\r\n${`${'x'.repeat(1022)}\r\n`.repeat(21 * 1024)}`)
    for (const id of [1, 2, 1]) maildir.deliver(mail(id))
    const reading = { messages: 6, messages_read: 6, reports: 2, duplicates: 1, skipped: 3, busy: false }
    expect([await api.readMailbox(), await api.readMailbox()]).toMatchObject([reading, reading])
    expect(await skippedIn(api)).toMatchObject([
      { uid: 1, code: 'not_a_report', from: 'ann@acme.example' },
      { uid: 2, code: 'truncated', reason: expect.stringContaining('report.gz') },
      { uid: 3, code: 'too_large' },
    ])
    expect(readdirSync(join(maildir.path, 'new'))).toHaveLength(6)

    // The server has lost its index, and numbers the messages anew.
    for (const name of readdirSync(maildir.path))
      if (/uidlist|index/.test(name)) rmSync(join(maildir.path, name))
    await api.admin`update report_mailbox set uid_validity = 1`
    expect(await api.readMailbox()).toMatchObject({ messages_read: 6, reports: 2, skipped: 3 })
    expect((await api.summary()).messages).toBe(2)
  })

  variant(
    'reading shows its progress, resumes after a crash, and gets past a message that kills workers',
    async () => {
      await using api = await startReportsApi()
      const maildir = await setUp(api)
      for (let id = 1; id <= 300; id++) maildir.deliver(mail(id))
      const crashing = withWorkers(api, ({ fetched }) => {
        if (fetched.some(({ uid }) => uid === 300)) throw new MailscoutError('NOT_READY', 'stopping')
      })
      await expect(api.readMailbox(crashing)).rejects.toThrow('stopping')
      expect((await api.operator('GET', path)).body.reading).toMatchObject({
        messages: 300,
        messages_read: 250,
      })
      const dying = withWorkers(api, ({ fetched }) => {
        if (fetched.some(({ uid, bytes }) => uid === 270 && bytes))
          throw new MailscoutError('RESOURCE_LIMIT', '')
      })
      expect(await api.readMailbox(dying)).toMatchObject({ messages_read: 300, reports: 299, duplicates: 0 })
      expect(await skippedIn(api)).toMatchObject([{ uid: 270, code: 'too_large' }])
    },
  )

  test('a reading of the old mailbox stores nothing once the operator has set another', async () => {
    await using api = await startReportsApi()
    ;(await setUp(api)).deliver(mail(1))
    await api.readMailbox(withWorkers(api, () => setUp(api)))
    expect([(await api.operator('GET', path)).body.reading.messages_read, await api.domains()]).toEqual([
      0,
      [],
    ])
  })

  test('a report that arrives while DNS is down is authenticated later', async () => {
    await using api = await startReportsApi()
    ;(await setUp(api)).deliver(mail(1))
    const { dnsServers = [] } = api.work.setup
    api.work.setup.dnsServers = ['127.0.0.1:1']
    await api.readMailbox()
    expect(await skippedIn(api)).toMatchObject([{ code: 'unverified', retry_at: expect.any(String) }])
    api.work.setup.dnsServers = dnsServers
    expect(await api.readMailbox()).toMatchObject({ reports: 1, duplicates: 0, skipped: 0 })
    expect((await api.summary()).reporters).toMatchObject([{ trust: 'new', reports: 1 }])
  })

  async function watchedDomain(api: ReportsApi, address = 'scout@acme.example') {
    const { ask } = await api.customer('Acme')
    const methods = [{ kind: 'sms', address: '+61412345678' }]
    const contact = (await ask('POST', '/v1/contacts', { name: 'Ann', methods })).body
    const policy = {
      name: 'All',
      steps: [{ after_s: 0, contact_ids: [contact.id] }],
      warnings: 'all_channels',
    }
    const escalation_policy_id = (await ask('POST', '/v1/escalation-policies', policy)).body.id
    for (const name of ['One', 'Two'])
      await ask('POST', '/v1/monitors', {
        name,
        kind: 'roundtrip',
        target: { address },
        escalation_policy_id,
      })
    const maildir = await setUp(api)
    return {
      ask,
      /** The report on a day arrives as the next one begins, unless `isBackdated`. */
      report(ago: number, content: SampleRow[] | number, envelope: Envelope = {}, isBackdated = false) {
        const head = { dayMs: daysAgo(ago), ...(envelope.from && { reporter: envelope.from }) }
        const text = Array.isArray(content) ? dmarcXml(content, head) : tlsJson(100 - content, content, head)
        maildir.deliver(reportMail(text, envelope), isBackdated ? Date.now() : head.dayMs + dayMs)
      },
      async warnings(): Promise<string[]> {
        await api.readMailbox()
        await api.admin`update finding_reviews set due_at = now()`
        await api.review()
        return [
          ...new Set<string>(
            (await ask('GET', '/v1/findings?state=open')).body.data.map(({ text }: Json) => text),
          ),
        ]
      },
      sent: async () => (await api.admin`select kind from pages order by id`).map(({ kind }) => kind),
    }
  }

  variant(
    'a sender that breaks is one notification, and only an established reporter can cause it',
    async () => {
      await using api = await startReportsApi()
      const { report, warnings, sent } = await watchedDomain(api, 'scout@eu.acme.example')
      const broken = [server(50), invoicer(20, 'fail')]
      for (const ago of [6, 5, 4]) report(ago, [server(50), invoicer(20), forger(900)])
      report(3, broken, { signedBy: null })
      for (const ago of [6, 5, 4, 3]) report(ago, broken, { from: 'x@stranger.example' }, true)
      report(3, broken, { from: 'user@receiver.example' })
      expect(await warnings()).toEqual([])
      report(3, broken)
      expect(await warnings()).toEqual([
        expect.stringMatching(
          /^Mail from invoicer.example used to pass.*20 of 20.*inv._domainkey.acme.example/,
        ),
      ])
      expect((await api.summary('acme.example', '?trusted=true')).reports).toBe(2)
      report(2, [server(50)])
      expect(await warnings()).toHaveLength(1)
      report(1, [invoicer(20)])
      expect([await warnings(), await sent()]).toEqual([[], ['warning', 'warning_cleared']])
    },
  )

  variant('old failures open no warning, and lasting TLS failures do', async () => {
    await using api = await startReportsApi()
    const { report, warnings } = await watchedDomain(api)
    for (const ago of [24, 23, 22, 21]) report(ago, [invoicer(20, ago === 21 ? 'fail' : 'pass')])
    report(2, 40)
    expect(await warnings()).toEqual([])
    report(1, 40)
    expect(await warnings()).toEqual([expect.stringMatching(/80 of 200.*mx.acme.example has an expired/)])
  })

  variant(
    'reports have stopped only if the mailbox works, and if it is not silent for everybody',
    async () => {
      await using api = await startReportsApi()
      const { report, warnings } = await watchedDomain(api)
      for (let ago = 16; ago > 6; ago--) report(ago, [server(5)])
      await api.readMailbox()
      await api.customer('Other')
      const readiness = async () =>
        (await api.operator('GET', '/v1/readiness')).body.items.find(
          ({ id }: Json) => id === 'report_mailbox',
        )
      expect([await warnings(), (await readiness()).finding]).toEqual([
        [],
        expect.stringContaining('No report has'),
      ])

      await api.admin`update report_mailbox set last_report_at = now(), read_at = now() - interval '5 days'`
      await dovecot.stop()
      expect(await warnings().finally(dovecot.start)).toEqual([])
      await api.admin`update report_mailbox set failing_since = failing_since - interval '1 hour'`
      expect(await readiness()).toMatchObject({
        status: 'warning',
        finding: expect.stringContaining('cannot be read'),
      })

      expect(await warnings()).toEqual([expect.stringContaining('No DMARC report for acme.example')])
      report(1, [server(5)])
      expect([await warnings(), (await readiness()).status]).toEqual([[], 'ok'])
    },
  )

  test("a domain's records name the plain address for one customer, and its own for several", async () => {
    await using api = await startReportsApi()
    const { ask } = await watchedDomain(api)
    const [{ id }] = (await ask('GET', '/v1/domains')).body.data
    const records = async () => (await ask('GET', `/v1/domains/${id}/report-records`)).body
    expect((await records()).address).toBe('reports@mailscout.example')
    await api.customer('Other')
    const wanted = await records()
    expect(wanted.address).toMatch(/^reports\+[0-9a-f]{15}@mailscout.example$/)
    for (const { name, value } of wanted.records) api.dns.zone[name] = { TXT: [value] }
    expect((await records()).records.map(({ status }: Json) => status)).toEqual(['ok', 'ok', 'ok'])
  })
})
