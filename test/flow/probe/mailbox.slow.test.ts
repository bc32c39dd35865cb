/** A test message that is sent to an address and found in its mailbox, over real sockets. */

import { ImapFlow } from 'imapflow'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { instantNow, systemRuntime } from '../../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { createResolver } from '../../../common/smtp/mx.ts'
import type { TargetOf, TestPlan } from '../../../common/wire/assignment.ts'
import { TestResult } from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import { Pop3Reader } from '../../../probe/checks/mailbox/pop3-reader.ts'
import type { CurrentAssignments } from '../../../probe/link/assignments.ts'
import { createRunner } from '../../../probe/runner/runner.ts'
import { isMailboxOrder, jobOrder } from '../../../probe/runner/test-order.ts'
import { tokenFor } from '../../support/probe/customer-mail.ts'
import { Installation } from '../../support/probe/installation.ts'
import { loopbackProbe } from '../../support/probe/loopback-probe.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { enrolledIdentity, returnAddress, temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { createDovecot, type Dovecot, hasPop3, whyNoDovecot } from '../../support/servers/dovecot.ts'
import { pop3Server } from '../../support/servers/pop3-server.ts'
import { acceptingScript, type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'
import { submissionServer } from '../../support/servers/submission-server.ts'

const certificate = makeCertificate('localhost')
const obstacle = whyNoDovecot() ?? (certificate === undefined ? 'there is no openssl command' : undefined)
if (obstacle !== undefined) console.warn(`skipped, mailboxes on a real Dovecot: ${obstacle}`)
else if (!hasPop3()) console.warn('skipped, mailboxes by POP3: dovecot-pop3d is not installed')

const checkResult = checker(TestResult, 'RESULT_MALFORMED')
const address = 'scout@customer.example'
const auth = { user: 'scout', secret: uuidOf(1) }
const hour = 3_600_000
const day = 24 * hour

describe('a test with a mailbox', () => {
  /** Sets up one probe's sender and mailbox reader, and a test of this mailbox. */
  function testOf(
    mailbox: Pick<TargetOf<'mailbox'>['mailbox'], 'protocol' | 'port'> &
      Partial<TargetOf<'mailbox'>['mailbox']>,
    smtpPort: number,
    passwordOf = async () => 'secret',
  ) {
    const directory = temporaryDirectory()
    onTestFinished(directory.remove)
    const runner = createRunner({
      runtime: systemRuntime,
      identity: enrolledIdentity(new Installation(), directory.path, systemRuntime.wallMs()),
      resolver: createResolver([]),
      policy: createAddressPolicy(['127.0.0.0/8']),
      passwordOf,
    })
    const access = { host: '127.0.0.1', tls: 'none', auth } as const
    const target: TargetOf<'mailbox'> = {
      address,
      host: '127.0.0.1',
      port: smtpPort,
      mailbox: { ...access, ...mailbox },
    }
    const order = jobOrder(uuidOf(3), {
      id: uuidOf(4),
      cause: 'confirm',
      plan: testPlan({ kind: 'mailbox', target, timeout_s: 10, slow_s: 5 }),
    })
    if (!isMailboxOrder(order)) throw new Error('this is no test of a mailbox')
    const how = (budgetMs: number) => ({ budgetMs, signal: new AbortController().signal })
    return {
      send: (budgetMs = 5000) => runner.send(order, instantNow(systemRuntime), how(budgetMs)),
      look: (budgetMs: number) =>
        runner.look(order, { ...how(budgetMs), startedAt: instantNow(systemRuntime) }),
    }
  }

  test('sends nothing while the login is rejected, and tries the login only once', async () => {
    const greeting: Step = { say: '* OK [CAPABILITY IMAP4rev1] ready' }
    await using mailServer = await scriptServer(acceptingScript())
    await using server = await scriptServer(
      [greeting, { expect: /^a1 LOGIN/, say: 'a1 NO wrong' }],
      [greeting],
    )
    const { send } = testOf({ protocol: 'imap', port: server.port }, mailServer.port)
    const refused = {
      kind: 'failed',
      failure: { outcome: 'auth', permanent: true, detail: { port: server.port } },
    }
    expect(await send()).toMatchObject(refused)
    expect(await send()).toMatchObject({
      failure: { outcome: 'not_run', detail: { login_skipped: 'backoff' } },
    })
    expect(server.received.filter((line) => line.includes('LOGIN'))).toHaveLength(1)
    expect(mailServer.connections()).toBe(0)
  })

  test('respects the LOGIN-DELAY of a POP3 server, and still checks at the end', async () => {
    await using mailServer = await scriptServer(acceptingScript(), acceptingScript())
    await using server = await pop3Server({ loginDelayS: 1 })
    const { send, look } = testOf({ protocol: 'pop3', port: server.port }, mailServer.port)
    expect([await send(), await send()]).toMatchObject([{ kind: 'sent' }, { kind: 'sent' }])
    expect(server.attempts).toBe(1)
    expect(await look(1500)).toBeUndefined()
    expect(server.attempts).toBe(2)
  })

  test('does not blame the mailbox if the last attempt has no time left to log in', async () => {
    await using server = await scriptServer([])
    const { send } = testOf({ protocol: 'imap', port: server.port }, 1)
    // The outcome is therefore that of an earlier attempt.
    expect(await send(300)).toMatchObject({ kind: 'failed', failure: { cutOff: true, permanent: false } })
  })

  test('logs in with the newest access token at each poll', async () => {
    await using server = await scriptServer([
      { say: '* OK [CAPABILITY IMAP4rev1 AUTH=XOAUTH2] ready' },
      { expect: /AUTHENTICATE XOAUTH2/, say: '+ ' },
      { expect: /./, close: 'end' },
    ])
    const oauth = {
      grant: 'client_credentials',
      token_url: 'https://login.example',
      client_id: 'app',
    } as const
    let tokens = 0
    const { look } = testOf(
      { protocol: 'imap', port: server.port, auth: { ...auth, oauth } },
      1,
      async () => `t${++tokens}`,
    )
    await look(2000)
    const logins = server.received.map((line) => Buffer.from(line, 'base64').toString())
    expect(new Set(logins.filter((login) => login.includes('Bearer'))).size).toBe(2)
  })

  test('reports an unreadable mailbox if it is still unreadable at the end', async () => {
    await using server = await scriptServer([{ say: '-ERR [SYS/TEMP] closed' }])
    const { look } = testOf({ protocol: 'pop3', port: server.port }, 1)
    expect(await look(2000)).toMatchObject({
      kind: 'unread',
      failure: { outcome: 'deferred', detail: { port: server.port, server_words: '-ERR [SYS/TEMP] closed' } },
    })
  })

  test('leaves other messages alone over POP3, and reads none of them in full', async () => {
    const begin: Step[] = [
      { say: '+OK ready' },
      { expect: /^USER/, say: '+OK' },
      { expect: /^PASS/, say: '+OK' },
      { expect: /^UIDL$/, say: '+OK\r\n1 a\r\n2 b\r\n.' },
    ]
    const end: Step = { expect: /^QUIT$/, say: '+OK', close: 'end' }
    const headers = `${'X-Trace: x\r\n'.repeat(40)}Subject: Lunch\r\n`
    const about = 'Subject: What is Mailscout?\r\n'
    await using server = await scriptServer(
      [
        ...begin,
        { expect: /^TOP 1 0$/, say: `+OK\r\n${headers}\r\n.` },
        { expect: /^TOP 2 0$/, say: `+OK\r\n${about}\r\n.` },
        { expect: /^TOP 2 \d+$/, say: `+OK\r\n${about}\r\n..\r\n.` },
        end,
      ],
      [...begin, end],
    )
    expect(await testOf({ protocol: 'pop3', port: server.port }, 1).look(2000)).toBeUndefined()
    expect(server.connections()).toBe(2)
  })

  test.each<[string, Step[]]>([
    [
      'another test deletes its own meanwhile',
      [
        { expect: /^DELE 2$/, say: '+OK' },
        { expect: /^TOP 3 0$/, say: "-ERR Can't open the message file - it's gone!" },
        { expect: /^QUIT$/, say: '+OK', close: 'end' },
      ],
    ],
    ['it cannot be deleted', [{ expect: /^DELE 2$/, say: '-ERR read only' }]],
    ['the connection ends', [{ expect: /^DELE 2$/, say: '+OK', close: 'reset' }]],
  ])('finds its message over POP3 although %s', async (_, end) => {
    const ours = 'Subject: Mailscout\r\n\r\n.'
    await using server = await scriptServer([
      { say: '+OK ready' },
      { expect: /^USER/, say: '+OK' },
      { expect: /^PASS/, say: '+OK' },
      { expect: /^UIDL$/, say: '+OK\r\n1 a\r\n2 b\r\n3 c\r\n.' },
      { expect: /^TOP 1 0$/, say: "-ERR Can't open the message file - it's gone!" },
      { expect: /^TOP 2 0$/, say: `+OK\r\n${ours}` },
      { expect: /^TOP 2 \d+$/, say: `+OK\r\n${ours}` },
      ...end,
    ])
    const access = { host: '127.0.0.1', port: server.port, tls: 'none', auth } as const
    const reader = new Pop3Reader(
      { ...access },
      {
        runtime: systemRuntime,
        resolver: createResolver([]),
        signal: new AbortController().signal,
        sender: 'rt@eu.probe.example',
        admit: (address, port) => checkTarget(address, port, createAddressPolicy(['127.0.0.0/8'])),
        login: { user: 'scout', password: 'secret' },
        claim: () => 'wanted',
      },
    )
    expect(await reader.look(2000)).toBeDefined()
  })
})

describe.skipIf(obstacle !== undefined)('a message that must arrive in its mailbox', () => {
  let dovecot: Dovecot
  let users = 0
  beforeAll(async () => {
    if (certificate === undefined) return
    dovecot = await createDovecot(certificate)
    await dovecot.start()
  })
  afterAll(async () => await dovecot?.[Symbol.asyncDispose]())

  /** A probe, the mail server of a customer, and a mailbox behind it that others use too. */
  async function world(protocol: 'imap' | 'pop3', gateway = (raw: string | Buffer) => raw) {
    users += 1
    const user = `user${users}`
    const owner = async <T>(work: (client: ImapFlow) => Promise<T>): Promise<T> => {
      const auth = { user, pass: dovecot.password }
      const client = new ImapFlow({
        host: '127.0.0.1',
        port: dovecot.imapPort,
        auth,
        doSTARTTLS: false,
        logger: false,
      })
      await client.connect()
      try {
        return await work(client)
      } finally {
        await client.logout()
      }
    }
    const put = (raw: string | Buffer) => owner((client) => client.append('INBOX', Buffer.from(raw)))
    const probe = loopbackProbe()
    const server = await probe.mailServer({ deliver: async (raw) => void (await put(gateway(raw))) })
    server.mode = 'deliver'
    const target: TargetOf<'mailbox'> = {
      address,
      host: '127.0.0.1',
      port: server.port,
      mailbox: {
        protocol,
        host: '127.0.0.1',
        port: protocol === 'imap' ? dovecot.imapPort : dovecot.pop3Port,
        tls: 'none',
        auth: { user, secret: uuidOf(1) },
      },
    }
    const plan = testPlan({ kind: 'mailbox', target, timeout_s: 600, slow_s: 300 })
    const assignments: CurrentAssignments = {
      assignments: [],
      references: [],
      validUntilMs: Number.MAX_SAFE_INTEGER,
    }
    const options = {
      config: {
        dnsServers: ['127.0.0.1:1'],
        ntpServers: [],
        allowTargets: ['127.0.0.0/8'],
      },
      assignments: { current: () => assignments, onChange: () => () => {} },
      passwordOf: async () => dovecot.password,
    }
    let machinery = await probe.start(options)
    return {
      probe,
      server,
      put,
      target,
      run: (changes: Partial<TestPlan> = {}) =>
        machinery.startJob({ id: uuidOf(77), cause: 'test_now', plan: { ...plan, ...changes } }),
      restart: async () => {
        await probe.stop()
        machinery = await probe.start(options)
      },
      result: async () => {
        for (;;) {
          const found = probe.spooled().find((record) => record.kind === 'result')
          if (found !== undefined) return checkResult(JSON.parse(found.json))
          await probe.nextRecord()
        }
      },
      /** The subject and flags of each message. */
      mails: () =>
        owner(async (client) => {
          const { exists } = await client.mailboxOpen('INBOX', { readOnly: true })
          const all = exists === 0 ? [] : await client.fetchAll('1:*', { envelope: true, flags: true })
          return all.map(({ envelope, flags }) => [
            envelope?.subject,
            ...[...(flags ?? [])].filter((flag) => flag !== '\\Recent'),
          ])
        }),
    }
  }

  const ours = (testId: string, sentMs: number, { identity }: Awaited<ReturnType<typeof world>>['probe']) => {
    const { text, token } = tokenFor(identity, testId, sentMs)
    return `Subject: Mailscout test\r\nMessage-ID: ${token.mid}\r\nX-Mailscout-Token: ${text}\r\n\r\n\r\n`
  }

  describe('and one that must leave through the submission server', () => {
    /** A test in both directions, whose submission server forwards to the probe or does not. */
    async function bothWays({ forwards = true, password = dovecot.password } = {}) {
      const { probe, server, target, ...rest } = await world('imap')
      const submitting = await submissionServer({
        password,
        portFor: () => (forwards ? probe.inboxPort() : null),
      })
      const submission = { host: '127.0.0.1', port: submitting.port, tls: 'none', verify_tls: false } as const
      const run = (times = {}) => rest.run({ target: { ...target, submission }, ...times })
      return { ...rest, server, submitting, run }
    }

    test('passes when both have arrived', async () => {
      const { run, result, submitting, mails } = await bothWays()
      run()
      const { outcome, stages, detail } = await result()
      expect(outcome).toBe('ok')
      expect(detail.hops).toMatchObject([{ leg: 'back', by: 'eu.probe.example' }])
      expect(stages.slice(-2).map(({ name }) => name)).toEqual(['delivery', 'outgoing'])
      expect(submitting.envelopes).toEqual([{ from: address, to: returnAddress }])
      expect(await mails()).toEqual([])
    })

    test.each(['imap', 'pop3'] as const)(
      'reports the certificate of each server, with %s',
      async (protocol) => {
        const { probe, target, run, result } = await world(protocol)
        const { key, cert: ca } = certificate ?? expect.fail()
        const { password } = dovecot
        const { port } = await submissionServer({ key, cert: ca, password, portFor: () => probe.inboxPort() })
        const mailbox = { ...target.mailbox, tls: 'starttls', ca } as const
        run({ target: { ...target, mailbox, submission: { host: '127.0.0.1', port, tls: 'starttls', ca } } })
        const presented = { host: '127.0.0.1', certificate: { subject: 'localhost' } }
        expect((await result()).detail.other_certificates).toMatchObject([
          { ...presented, port: mailbox.port },
          { ...presented, port },
        ])
      },
    )

    test('names the direction in which the message is lost', async () => {
      const incoming = await bothWays()
      const outgoing = await bothWays({ forwards: false })
      const both = await bothWays({ forwards: false })
      incoming.server.mode = both.server.mode = 'swallow'
      for (const { run } of [incoming, outgoing, both]) run({ timeout_s: 60, slow_s: 30 })
      const results = await Promise.all([incoming, outgoing, both].map(({ result }) => result()))
      expect(results.map(({ outcome, detail }) => `${outcome} ${detail.direction}`)).toEqual([
        'timeout incoming',
        'timeout outgoing',
        'timeout both',
      ])
    })

    test('reports a rejected login as outgoing, and still deletes the incoming message', async () => {
      const { run, result, submitting, mails } = await bothWays({ password: 'another' })
      run()
      expect(await result()).toMatchObject({
        outcome: 'auth',
        detail: { direction: 'outgoing', port: submitting.port },
      })
      expect(await mails()).toEqual([])
    })
  })

  describe.each(['imap', 'pop3'] as const)('read by %s', (protocol) => {
    const may = test.skipIf(protocol === 'pop3' && !hasPop3())

    may('is reported as late if the next test finds it', async () => {
      const { probe, put, result, run, server } = await world(protocol)
      server.mode = 'swallow'
      run({ timeout_s: 60, slow_s: 30 })
      const missed = await result()
      await put(String(server.taken[0]?.raw))
      server.mode = 'deliver'
      run()
      const spooled = (kind: string) => probe.spooled().filter((record) => record.kind === kind)
      while (spooled('result').length < 2) await probe.nextRecord()
      expect(spooled('late').map(({ json }) => JSON.parse(json).test_id)).toEqual([missed.id])
    })

    may('is found and deleted, with what a broken test has left, and nothing else is touched', async () => {
      const { mails, probe, put, result, run, server, target } = await world(protocol)
      await put('Subject: Lunch?\r\n\r\nAt noon\r\n')
      await put('Subject: What is this Mailscout test?\r\n\r\nSomebody asks\r\n')
      await put(ours(uuidOf(501), probe.runtime.wallMs() - 2 * day, probe))
      await put(
        ours(uuidOf(502), probe.runtime.wallMs() + hour, probe).replace(
          'Mailscout test',
          'Mailscout, running',
        ),
      )
      run()
      const found = await result()
      expect(found).toMatchObject({
        outcome: 'ok',
        stamp_at: null,
        detail: { port: target.mailbox.port, address: '127.0.0.1', attempts: 1 },
        reached: ['ehlo'],
      })
      const names = found.stages.map(({ name }) => name)
      expect(names).toEqual([
        'login',
        ...['route', 'connect', 'banner', 'ehlo', 'mail', 'rcpt', 'data', 'accept'],
        'delivery',
      ])
      expect(found.returned_at).toBeGreaterThanOrEqual(found.sent_at ?? Number.POSITIVE_INFINITY)
      expect(String(server.taken[0]?.raw)).toContain('looks for it in this mailbox')
      expect(await mails()).toEqual([['Lunch?'], ['What is this Mailscout test?'], ['Mailscout, running']])
    })

    may('is found although a gateway has replaced all its headers', async () => {
      const wrapped = (raw: string | Buffer) =>
        `Subject: External\r\nContent-Transfer-Encoding: base64\r\n\r\n${Buffer.from(raw).toString('base64')}\r\n`
      const { mails, result, run } = await world(protocol, wrapped)
      run()
      expect([(await result()).outcome, await mails()]).toEqual(['ok', []])
    })

    may('that does not arrive is lost', async () => {
      const { result, run, server } = await world(protocol)
      server.mode = 'swallow'
      run({ timeout_s: 60, slow_s: 30 })
      const lost = await result()
      expect(lost).toMatchObject({ outcome: 'timeout', returned_at: null, sent_at: expect.any(Number) })
      expect(lost.detail).toMatchObject({
        reason: 'The test message was accepted, but not found in the mailbox in time.',
      })
      expect(lost.detail.port).toBeUndefined()
    })
  })

  test('is not_run if the probe stops while it polls the mailbox', async () => {
    const { probe, restart, result, run, server } = await world('imap')
    server.mode = 'swallow'
    run({ slow_s: 20 })
    // The overdue record shows that the message has been sent.
    await probe.nextRecord()
    await restart()
    const broken = await result()
    expect(broken).toMatchObject({ outcome: 'not_run' })
    expect(broken.detail.reason).toContain('while looking for the test message')
  })
})
