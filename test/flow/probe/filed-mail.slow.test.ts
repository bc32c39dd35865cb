/** A real Dovecot on which filters and floods hide a test's message. */
import { chmodSync, existsSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { hourMs } from '../../../common/durations.ts'
import { silentLogger } from '../../../common/log.ts'
import { instantNow, systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { ImapReader } from '../../../probe/checks/mailbox/imap-reader.ts'
import { awaitMessage } from '../../../probe/cli/send-test/await-message.ts'
import { openForwardMailbox } from '../../../probe/forwards/open-mailbox.ts'
import { createImapInbox } from '../../../probe/inbox/imap.ts'
import type { OnMail } from '../../../probe/inbox/inbox.ts'
import type { Runner } from '../../../probe/runner/runner.ts'
import { testMessage } from '../../../probe/runner/test-message.ts'
import { isMailOrder } from '../../../probe/runner/test-order.ts'
import { patienceMs } from '../../support/patience.ts'
import { loopbackOptions } from '../../support/probe/check-service.ts'
import { loopbackProbe } from '../../support/probe/loopback-probe.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { makeKeys, makeTestMail, makeToken, root, split } from '../../support/responder/mails.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { createDovecot, type Dovecot, whyNoDovecot } from '../../support/servers/dovecot.ts'
import { maildirOf } from '../../support/servers/maildir.ts'
import { variant } from '../../support/variant.ts'

const certificate = makeCertificate('localhost')
const tag = 'af1c9a07be3d852'
const markedJunk = `namespace inbox {
  inbox = yes
  mailbox Junk {
    auto = create
    special_use = \\Junk
  }
}`

describe.skipIf(whyNoDovecot() !== undefined || certificate === undefined)('filed mail', () => {
  let dovecot: Dovecot
  let users = 0
  beforeAll(async () => {
    dovecot = await createDovecot(certificate ?? expect.unreachable(), markedJunk)
    await dovecot.start()
  })
  afterAll(() => dovecot?.[Symbol.asyncDispose]())

  function account() {
    const user = `user${++users}`
    const folders = new Map([['INBOX', maildirOf(dovecot, user)]])
    const folder = (name: string) => {
      const maildir = folders.get(name) ?? maildirOf(dovecot, `${user}/.${name}`)
      folders.set(name, maildir)
      return maildir
    }
    const server = { host: 'localhost', port: dovecot.imapsPort, ca: certificate?.cert ?? '' }
    const auth = { user, secret: uuidOf(1) }
    const files = (name: string) =>
      ['new', 'cur']
        .map((part) => join(folder(name).path, part))
        .flatMap((path) => readdirSync(path).map((file) => join(path, file)))
    return {
      folder,
      files,
      target: { host: '127.0.0.1', port: dovecot.imapPort, tls: 'none', auth } as const,
      forwardMailbox: {
        ...server,
        ...auth,
        address: 'forwards@operator.example',
        tls: 'implicit',
        folder: 'INBOX',
        uses_oauth: false,
      } as const,
      size: (name: string) => files(name).length,
      /** As after a restore by root. Dovecot ends the session of whoever fetches this message. */
      spoil(name: string, ageMs = 0) {
        folder(name).deliver('Subject: Pills\r\n\r\nCheap\r\n', Date.now() - ageMs)
        for (const file of files(name)) chmodSync(file, 0)
      },
      flood(name: string, count: number) {
        for (let sent = 0; sent < count; sent += 1) folder(name).deliver('Subject: Pills\r\n\r\nCheap\r\n')
      },
      lock(name: string) {
        const path = join(folder(name).path, 'cur')
        chmodSync(path, 0)
        onTestFinished(() => void (existsSync(path) && chmodSync(path, 0o700)))
      },
    }
  }
  type Account = ReturnType<typeof account>
  type Filter = (raw: string) => void

  async function run(
    probe: ReturnType<typeof loopbackProbe>,
    { forwardMailbox }: Account,
    plan: Partial<TestPlan>,
    runner?: Runner,
  ): Promise<TestResult> {
    const current = { assignments: [], references: [], validUntilMs: Number.MAX_SAFE_INTEGER, forwardMailbox }
    const tester = await probe.start({
      config: { dnsServers: ['127.0.0.1:1'], ntpServers: [], allowTargets: ['127.0.0.0/8'] },
      assignments: { current: () => current, onChange: () => () => {} },
      passwordOf: async () => dovecot.password,
      ...(runner && { runner }),
    })
    tester.startJob({ id: uuidOf(77), cause: 'confirm', plan: testPlan(plan) })
    for (;;) {
      const result = probe.spooled().find(({ kind }) => kind === 'result')
      if (result !== undefined) return JSON.parse(result.json)
      await probe.nextRecord()
    }
  }

  /** The filter gets the message once the probe has listed the folders. */
  function forward(mailbox: Account, filter: Filter, timeout_s = 200) {
    const probe = loopbackProbe(5)
    const send: Runner['send'] = async (order, startedAt) => {
      const raw = isMailOrder(order) ? testMessage(probe.identity, order, startedAt) : ''
      if (order.kind === 'control') mailbox.folder('INBOX').deliver(raw)
      else if (order.kind === 'test' && order.cause !== 'follow_up') {
        const hasConnected = () => existsSync(join(mailbox.folder('Junk').path, 'dovecot.index.log'))
        await vi.waitUntil(hasConnected, { timeout: patienceMs })
        filter(raw)
      }
      return { kind: 'sent', sent: { startedAt, at: instantNow(probe.runtime), stages: [], detail: {} } }
    }
    const plan = { kind: 'forward', timeout_s, slow_s: Math.min(80, timeout_s - 5), overdue_s: 10 } as const
    return run(probe, mailbox, plan, { send, look: async () => undefined })
  }

  async function check(mailbox: Account, filter: Filter, timeout_s = 120) {
    const probe = loopbackProbe(5)
    const server = await probe.mailServer({ deliver: async (raw) => filter(String(raw)) })
    server.mode = 'deliver'
    const target = {
      address: `scout+${tag}@customer.example`,
      host: '127.0.0.1',
      port: server.port,
      mailbox: { protocol: 'imap', ...mailbox.target },
    } as const
    return await run(probe, mailbox, { kind: 'mailbox', target, timeout_s, slow_s: 15 })
  }

  const passed = /^(ok|slow)$/

  describe.each([
    ['a forward', forward],
    ['a mailbox check', check],
  ])('%s', (_, testWith) => {
    // mailcow capitalizes the tag, and Yahoo marks no spam folder.
    test.each(['Spam', `INBOX.${tag}`, 'Af1c9a07be3d852', 'Bulk Mail'])(
      'is found in %s, and deleted',
      async (name) => {
        const mailbox = account()
        const { outcome } = await testWith(mailbox, (raw) => {
          mailbox.folder(name).deliver(raw)
          mailbox.flood(name, 1)
        })
        expect(outcome).toMatch(passed)
        await vi.waitUntil(() => mailbox.size(name) === 1, { timeout: patienceMs })
      },
    )

    variant('is found among 10,000 messages in the spam folder', async () => {
      const mailbox = account()
      mailbox.flood('Junk', 9500)
      const filter: Filter = (raw) => {
        mailbox.folder('Junk').deliver(raw)
        mailbox.flood('Junk', 500)
      }
      expect((await testWith(mailbox, filter, 200)).outcome).toMatch(passed)
    })

    test('does not count if a spam folder cannot be read', async () => {
      const mailbox = account()
      mailbox.lock('Spam')
      expect(await testWith(mailbox, () => {}, 25)).toMatchObject({
        outcome: 'not_run',
        detail: { reason_code: 'search_unfinished' },
      })
    })

    test('times out, and says so, if only an automatic reply has arrived', async () => {
      const mailbox = account()
      const reply: Filter = (raw) =>
        mailbox
          .folder('INBOX')
          .deliver(`Auto-Submitted: auto-replied\r\n\r\nI am away.\r\n${split(raw).body}`)
      expect(await testWith(mailbox, reply, 25)).toMatchObject({
        outcome: 'timeout',
        detail: { reason_code: 'only_auto_reply' },
      })
    })
  })

  test('a forward passes if its text was put into a new message', async () => {
    const mailbox = account()
    const resend: Filter = (raw) =>
      mailbox
        .folder('INBOX')
        .deliver(`From: a@customer.example\r\nSubject: New mail\r\n\r\n${split(raw).body}`)
    expect((await forward(mailbox, resend)).outcome).toMatch(passed)
  })

  test('a forward is found among the folders of 300 customers', async () => {
    const mailbox = account()
    for (let count = 0; count < 300; count += 1) mailbox.folder(String(count).padStart(15, '0'))
    expect((await forward(mailbox, mailbox.folder(tag).deliver)).outcome).toMatch(passed)
  })

  describe('odd folders', () => {
    const isTest = (raw: Uint8Array | string) => String(raw).includes('Mailscout')

    async function inboxOf({ forwardMailbox: { host, port, ca, user } }: Account, onMail?: OnMail) {
      const inbox = createImapInbox({
        host,
        port,
        ca,
        user,
        tls: 'implicit',
        password: dovecot.password,
        mailbox: 'INBOX',
        isTag: (name) => name === tag,
        onMail: onMail ?? (async ({ raw }) => (isTest(raw) ? 'recorded' : 'not_ours')),
        runtime: systemRuntime,
        logger: silentLogger,
      })
      onTestFinished(() => inbox.stop())
      await inbox.start()
      return inbox
    }

    async function polled({ target }: Account) {
      const reader = new ImapReader(target, {
        ...loopbackOptions(),
        login: { user: target.auth.user, password: dovecot.password },
        recipient: `scout+${tag}@customer.example`,
        claim: (raw) => (isTest(raw) ? 'wanted' : 'not_ours'),
      })
      onTestFinished(() => reader.close())
      for (let polls = 0; polls < 4; polls += 1)
        if (await reader.look(patienceMs, { everywhere: true }).catch(() => false)) break
      return reader
    }

    test.each<[string, (mailbox: Account) => void]>([
      ['is listed but gone', ({ folder }) => symlinkSync('.Gone', join(folder('INBOX').path, '.Spam'))],
      ['is a link to another', ({ folder }) => symlinkSync('.Junk', join(folder('INBOX').path, '.Spam'))],
      ['only holds folders', ({ folder }) => folder('Spam.Learned')],
      ['has a name outside ASCII', ({ flood }) => flood('Courrier ind&AOk-sirable', 1)],
      ["is a colleague's", ({ lock }) => lock(`Shared.ann.${tag}`)],
    ])('a search is finished if a folder %s', async (_, prepare) => {
      const mailbox = account()
      prepare(mailbox)
      const inbox = await inboxOf(mailbox)
      expect([await inbox.search?.(), (await polled(mailbox)).hasSearched()]).toEqual([true, true])
    })

    test('a search is finished after a folder was removed', async () => {
      const mailbox = account()
      mailbox.flood('Spam', 1)
      const inbox = await inboxOf(mailbox)
      await inbox.search?.()
      rmSync(mailbox.folder('Spam').path, { recursive: true })
      expect(await inbox.search?.()).toBe(true)
    })

    test('a search is finished after a folder with a failing message was emptied', async () => {
      const mailbox = account()
      mailbox.flood('Spam', 1)
      const inbox = await inboxOf(mailbox, async () => {
        for (const file of mailbox.files('Spam')) rmSync(file)
        throw new Error('The disk is full.')
      })
      await inbox.search?.()
      await inbox.search?.()
      expect(await inbox.search?.()).toBe(true)
    })

    test('a probe reads on behind an unreadable message', async () => {
      const mailbox = account()
      mailbox.spoil('Junk')
      for (const name of ['Junk', tag]) mailbox.folder(name).deliver(makeTestMail())
      const inbox = await inboxOf(mailbox)
      await vi.waitUntil(() => inbox.counters().purged === 2, { timeout: patienceMs })
    })

    test('old spam that is unreadable hides neither an outage nor a message from a mailbox check', async () => {
      const mailbox = account()
      mailbox.spoil('Junk', 5 * hourMs)
      mailbox.flood('Junk', 1)
      expect((await polled(mailbox)).hasSearched()).toBe(true)
      mailbox.folder('Junk').deliver(makeTestMail())
      expect([(await polled(mailbox)).spamFolder(), mailbox.size('Junk')]).toEqual(['Junk', 2])
    })

    test('a mailbox check fails at its short timeout if new mail in the inbox is unreadable', async () => {
      const mailbox = account()
      mailbox.spoil('INBOX')
      expect((await polled(mailbox)).hasSearched()).toBe(true)
    })
  })

  test('send-test names the second spam folder', async () => {
    const { folder, target } = account()
    folder('Spam').deliver(makeTestMail())
    const login = { user: target.auth.user, password: dovecot.password }
    const options = { ...loopbackOptions(), login, claim: () => 'wanted' as const }
    const found = await awaitMessage({ kind: 'imap', target }, options, systemRuntime.monotonicMs() + 10_000)
    expect(found).toMatchObject({ spamFolder: 'Spam' })
  })

  test.each([
    ["the reader's clock is an hour ahead", hourMs, 0],
    ["the sender's is an hour behind, too", hourMs, -hourMs],
  ])("another probe's forward is kept if %s", async (_, readerMs, senderMs) => {
    const { folder, forwardMailbox, size } = account()
    const iat = Math.floor((Date.now() + senderMs) / 1000)
    folder('INBOX').deliver(makeTestMail(makeToken({ iat, exp: iat + 600 + 86_400 })))
    const inbox = openForwardMailbox(forwardMailbox, {
      runtime: { ...systemRuntime, wallMs: () => Date.now() + readerMs },
      resolver: loopbackOptions().resolver,
      policy: createAddressPolicy(),
      inbox: forwardMailbox,
      trusted: { rootX: root.x, probeX: makeKeys().x },
      passwordOf: async () => dovecot.password,
      onMail: async () => 'recorded',
      logger: silentLogger,
    })
    onTestFinished(() => inbox.stop())
    await inbox.start()
    await vi.waitUntil(() => inbox.state().ok, { timeout: patienceMs })
    expect([inbox.counters().received, size('INBOX')]).toEqual([1, 1])
  })
})
