/** A probe's service checks, over real sockets. */

import { createSecureContext } from 'node:tls'
import { describe, expect, test } from 'vitest'
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { TargetOf } from '../../../common/wire/assignment.ts'
import { type CheckOutcome, createChecker } from '../../../probe/checks/checker.ts'
import { verifiesSmtp } from '../../../probe/checks/smtp/check.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { expired, makeCertificate } from '../../support/servers/certificate.ts'
import { type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'

const password = 'correct horse "battery"'
const newChecker = () =>
  createChecker({
    runtime: systemRuntime,
    identity: { returnAddress: 'rt@eu.probe.example' },
    heloName: () => 'eu.probe.example',
    resolver: {
      resolveMx: async () => [{ exchange: 'mx.acme.example', priority: 1 }],
      resolve4: async () => ['127.0.0.1'],
      resolve6: async () => [],
    },
    policy: createAddressPolicy(['127.0.0.0/8']),
    passwordOf: async () => password,
  })
const checker = newChecker()

const check = <K extends Kind>(
  kind: K,
  target: TargetOf<K>,
  { budgetMs = 5000, by = checker } = {},
): Promise<CheckOutcome> =>
  by.check(testPlan({ kind, target }), { budgetMs, signal: new AbortController().signal })

const auth = { user: 'scout', secret: uuidOf(1) }
const access = (port: number) => ({
  host: 'mail.acme.example',
  port,
  tls: 'none' as const,
  verify_tls: false,
})
const certificate = makeCertificate('mail.acme.example')
const tls = certificate && createSecureContext(certificate)

const greeting: Step = { say: '* OK [CAPABILITY IMAP4rev1 SASL-IR AUTH=PLAIN] ready' }
const imapMailbox: Step[] = [
  greeting,
  { expect: /^a1 AUTHENTICATE PLAIN /, say: 'a1 OK [CAPABILITY IMAP4rev1 QUOTA] in' },
  { expect: /^a2 EXAMINE "INBOX"/, say: '* 12 EXISTS\r\n* 0 RECENT\r\na2 OK done' },
]

describe('an IMAP server', () => {
  test('that greets passes, without a login', async () => {
    await using server = await scriptServer([greeting])
    expect(await check('imap', access(server.port))).toMatchObject({
      kind: 'checked',
      sent: { detail: { mx: 'mail.acme.example', address: '127.0.0.1' }, reached: ['lookup', 'ehlo'] },
    })
  })

  test('reports its mailbox usage against the limits', async () => {
    const quota: Step = {
      expect: /^a4 GETQUOTAROOT/,
      say: '* QUOTAROOT "INBOX" ""\r\n* QUOTA "" (STORAGE 98 100)\r\na4 OK done',
    }
    const dates: Step = {
      expect: /^a3 FETCH 1/,
      say: '* 1 FETCH (INTERNALDATE "01-Jan-2026 00:00:00 +0000")\r\na3 OK done',
    }
    await using server = await scriptServer([...imapMailbox, dates, quota])
    const target = {
      ...access(server.port),
      auth,
      messages: { warn: 10 },
      oldest_s: { warn: 60 },
      quota_percent: { warn: 80, fail: 95 },
    }
    expect(await check('imap', target)).toMatchObject({
      kind: 'failed',
      failure: {
        outcome: 'over_limit',
        detail: {
          reason: 'The mailbox is 98 % full (limit: 95 %).',
          findings: [
            { what: 'quota_percent', value: 98, limit: 95, level: 'fail' },
            { what: 'messages', value: 12, limit: 10, level: 'warn' },
            { what: 'oldest_s', level: 'warn' },
          ],
        },
      },
    })
  })

  test('reports the age of its oldest message in readable form', async () => {
    const dates: Step = {
      expect: /^a3 FETCH 1/,
      say: '* 1 FETCH (INTERNALDATE "01-Jan-2026 00:00:00 +0000")\r\na3 OK done',
    }
    await using server = await scriptServer([...imapMailbox, dates])
    const target = { ...access(server.port), auth, oldest_s: { fail: 90_000 } }
    expect(await check('imap', target)).toMatchObject({
      failure: {
        detail: {
          reason: expect.stringMatching(/^The oldest message is \d+ d.* old \(limit: 1 d 1 h\)\.$/),
        },
      },
    })
  })

  test('that rejects the password is not sent it again, and its echo of the password is redacted', async () => {
    const sent = Buffer.from(`\0scout\0${password}`).toString('base64')
    await using server = await scriptServer(
      [greeting, { expect: /^a1 AUTH/, say: `a1 NO [AUTHENTICATIONFAILED] ${password} ${sent} is wrong` }],
      [greeting],
    )
    const by = newChecker()
    const target = { ...access(server.port), auth }
    const refused = await check('imap', target, { by })
    expect(refused).toMatchObject({ kind: 'failed', failure: { outcome: 'auth', permanent: true } })
    expect(JSON.stringify(refused)).not.toMatch(/battery|horse/)
    expect(JSON.stringify(refused)).not.toContain(sent.slice(0, 12))
    const again = await check('imap', target, { by })
    expect(again).toMatchObject({
      failure: {
        outcome: 'not_run',
        detail: {
          login_skipped: 'backoff',
          reason: expect.stringMatching(/next attempt is \d+ min later/),
        },
      },
    })
    expect(server.received.filter((line) => line.includes('AUTHENTICATE'))).toHaveLength(1)
    const changed = { ...target, auth: { ...auth, secret: uuidOf(2) } }
    await check('imap', changed, { by, budgetMs: 1000 })
    expect(server.received.filter((line) => line.includes('AUTHENTICATE'))).toHaveLength(2)
  })

  test.each([
    'a1 NO [UNAVAILABLE] Temporary authentication failure.',
    '* BYE Temporary problem, please try again later',
    '* BYE [ALERT] Fatal error: No such file or directory: No such file or directory',
    'a1 NO Server Unavailable. 15',
    'a1 NO Login failed: generic failure',
  ])('with a temporary error is sent the password again: %s', async (text) => {
    const login = (say: string): Step => ({ expect: /^a1 AUTH/, say })
    await using server = await scriptServer([greeting, login(text)], imapMailbox)
    const by = newChecker()
    const target = { ...access(server.port), auth }
    expect(await check('imap', target, { by })).toMatchObject({ failure: { outcome: 'deferred' } })
    expect(await check('imap', target, { by })).toMatchObject({ kind: 'checked' })
  })

  test.each<[string, Step[], object]>([
    [
      'that says nothing',
      [{ stall: true }],
      {
        outcome: 'unreachable',
        detail: { stage: 'banner', reason: 'The server did not finish within 1 s.' },
      },
    ],
    [
      'that has no place for us',
      [{ say: '* BYE [UNAVAILABLE] Too many connections' }],
      { outcome: 'deferred', detail: { server_words: 'BYE [UNAVAILABLE] Too many connections' } },
    ],
    ['that speaks something else', [{ say: 'SSH-2.0' }], { outcome: 'unreachable' }],
  ])('%s fails', async (_, script, failure) => {
    await using server = await scriptServer(script)
    expect(await check('imap', access(server.port), { budgetMs: 1000 })).toMatchObject({ failure })
  })

  test.skipIf(tls === undefined)('whose STARTTLS is gone, or whose certificate is bad, fails', async () => {
    const target = (port: number) => ({ host: 'mail.acme.example', port, tls: 'starttls' as const })
    await using gone = await scriptServer([greeting])
    expect(await check('imap', target(gone.port))).toMatchObject({
      failure: { outcome: 'tls', detail: { stage: 'starttls' } },
    })
    const capable: Step = { say: '* OK [CAPABILITY IMAP4rev1 STARTTLS] ready' }
    await using bad = await scriptServer([
      capable,
      { expect: /STARTTLS/, say: 'a1 OK go', ...(tls && { tls }) },
    ])
    expect(await check('imap', target(bad.port))).toMatchObject({
      failure: {
        outcome: 'tls',
        detail: {
          stage: 'tls',
          reason: 'The certificate of the server is self-signed.',
          certificate: { subject: 'mail.acme.example', problem: 'is self-signed' },
        },
      },
    })
  })
})

describe('a server that echoes its input', () => {
  const forms = [
    password,
    Buffer.from(password).toString('base64'),
    Buffer.from(`\0scout\0${password}`).toString('base64'),
  ]
  const echo = forms.join(' ')
  const pop3: Step[] = [
    { say: `+OK ${echo}` },
    { expect: /^USER /, say: `+OK ${echo}` },
    { expect: /^PASS /, say: `-ERR ${echo}` },
  ]
  const smtp: Step[] = [
    { say: `220 mx ${echo}` },
    { expect: /^EHLO /, say: '250-mx\r\n250 AUTH PLAIN' },
    { expect: /^AUTH PLAIN/, say: `535-5.7.8 ${echo}\r\n535 5.7.8 ${echo}` },
  ]
  test.each([
    ['pop3', pop3],
    ['smtp', smtp],
  ] as const)('leaks no password through a failed login: %s', async (kind, script) => {
    await using server = await scriptServer(script)
    const outcome = await check(kind, { ...access(server.port), auth }, { by: newChecker() })
    expect(outcome).toMatchObject({ failure: { outcome: 'auth' } })
    for (const form of ['battery', 'horse', ...forms.map((whole) => whole.slice(0, 12))])
      expect(JSON.stringify(outcome)).not.toContain(form)
  })
})

describe('a POP3 server', () => {
  const login = (say: string): Step[] => [
    { say: '+OK ready' },
    { expect: /^USER scout$/, say: '+OK' },
    { expect: /^PASS /, say },
  ]
  const noCapabilities: Step = { expect: /^CAPA$/, say: '-ERR what?' }

  test.each([
    '-ERR [SYS/TEMP] Temporary authentication failure.',
    '-ERR Temporary problem, please try again later',
    '-ERR chdir Maildir failed',
    '-ERR Server Unavailable. 21',
    "-ERR Can't get lock. Mailbox in use",
    '-ERR maildrop already locked',
    '-ERR Maximum number of connections from user+IP exceeded',
  ])('with a temporary error is sent the password again: %s', async (text) => {
    const well: Step[] = [...login('+OK in'), { expect: /^STAT$/, say: '+OK 0 0' }]
    await using server = await scriptServer([...login(text), noCapabilities], well)
    const by = newChecker()
    const target = { ...access(server.port), auth }
    expect(await check('pop3', target, { by })).toMatchObject({ failure: { outcome: 'deferred' } })
    expect(await check('pop3', target, { by })).toMatchObject({ kind: 'checked' })
  })

  test.each([
    '-ERR Login failed.',
    '-ERR [AUTH] Internal error: wrong password',
    '-ERR Account temporarily locked after too many failed attempts, try again later',
    '-ERR Logon failure: unknown user name or bad password.',
  ])('that rejects the password is not sent it again: %s', async (text) => {
    await using server = await scriptServer([...login(text), noCapabilities], [{ say: '+OK ready' }])
    const by = newChecker()
    const target = { ...access(server.port), auth }
    await check('pop3', target, { by })
    expect(await check('pop3', target, { by })).toMatchObject({ failure: { outcome: 'not_run' } })
    expect(server.received.filter((line) => line.startsWith('PASS'))).toHaveLength(1)
  })

  test('reports its message count', async () => {
    await using server = await scriptServer([
      { say: '+OK ready' },
      { expect: /^USER scout$/, say: '+OK' },
      { expect: /^PASS /, say: '+OK in' },
      { expect: /^STAT$/, say: '+OK 7000 123456' },
    ])
    const target = { ...access(server.port), auth, messages: { fail: 5000 } }
    expect(await check('pop3', target)).toMatchObject({
      failure: { detail: { reason: 'The mailbox has 7000 messages (limit: 5000).' } },
    })
  })
})

describe('an SMTP server', () => {
  const ehlo: Step[] = [{ say: '220 mx' }, { expect: /^EHLO eu.probe.example/, say: '250 mx' }]

  test.each([
    '454 4.7.0 Temporary authentication failure: Connection lost to authentication server',
    '535 5.7.8 Error: authentication failed: Connection lost to authentication server',
    '535 5.7.8 Error: authentication failed: generic failure',
  ])('with a temporary error is sent the password again: %s', async (text) => {
    const login = (say: string): Step[] => [
      { say: '220 mx' },
      { expect: /^EHLO /, say: '250-mx\r\n250 AUTH PLAIN' },
      { expect: /^AUTH PLAIN /, say },
    ]
    await using server = await scriptServer(login(text), login('235 2.7.0 in'))
    const by = newChecker()
    const target = { ...access(server.port), auth }
    expect(await check('smtp', target, { by })).toMatchObject({ failure: { outcome: 'deferred' } })
    expect(await check('smtp', target, { by })).toMatchObject({ kind: 'checked' })
  })

  test('is checked up to RCPT, and gets no message', async () => {
    await using server = await scriptServer([
      ...ehlo,
      { expect: /^MAIL FROM:<rt@eu.probe.example>/, say: '250 ok' },
      { expect: /^RCPT TO:<info@acme.example>/, say: '452 4.2.2 Mailbox full' },
    ])
    const target = { address: 'info@acme.example', port: server.port, tls: 'opportunistic' as const }
    expect(await check('smtp', target)).toMatchObject({
      failure: {
        outcome: 'deferred',
        detail: { mx: 'mx.acme.example', server_words: '452 4.2.2 Mailbox full' },
      },
    })
    expect(server.received).not.toContain('DATA')
  })

  describe('whose certificate has expired', () => {
    const secured: Step[] = [
      { say: '220 mx' },
      { expect: /^EHLO/, say: '250-mx\r\n250 STARTTLS' },
      { expect: /^STARTTLS/, say: '220 go', tls: createSecureContext(expired('mail.acme.example')) },
      { expect: /^EHLO/, say: '250 mx' },
    ]
    const certificate = { problem: expect.stringMatching(/^expired on /) }
    const checkWith = async (tls: TargetOf<'smtp'>['tls']) => {
      await using server = await scriptServer(secured)
      return await check('smtp', { host: 'mail.acme.example', port: server.port, tls })
    }

    test('passes as it would for other mail servers, and the certificate is reported', async () => {
      expect(await checkWith('opportunistic')).toMatchObject({
        kind: 'checked',
        sent: { detail: { certificate } },
      })
    })

    test.each(['required', 'starttls'] as const)('fails with tls "%s"', async (tls) => {
      expect(await checkWith(tls)).toMatchObject({ failure: { outcome: 'tls', detail: { certificate } } })
    })
  })
})

test.each<[string, Partial<TargetOf<'smtp'>>, boolean | undefined]>([
  ['by mail servers on port 25', { port: 25, tls: 'starttls' }, false],
  ['by people who log in there', { port: 25, tls: 'starttls', auth }, undefined],
  ['where TLS is required', { port: 25, tls: 'required' }, undefined],
  ['by clients on other ports', { port: 587, tls: 'starttls' }, undefined],
])('a certificate is verified as %s', (_, target, verifies) => {
  expect(verifiesSmtp({ host: 'mx.acme.example', port: 25, tls: 'required', ...target })).toBe(verifies)
})
