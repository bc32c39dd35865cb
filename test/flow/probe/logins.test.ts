/** When a probe tries a login, and what it reports when it does not. */
import { describe, expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { type Runtime, systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import { createChecker } from '../../../probe/checks/checker.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { pop3Server } from '../../support/servers/pop3-server.ts'
import { type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'

/** A probe whose clock can jump ahead. */
function newProbe(password = 'secret') {
  let aheadMs = 0
  const runtime: Runtime = { ...systemRuntime, monotonicMs: () => systemRuntime.monotonicMs() + aheadMs }
  const checker = createChecker({
    runtime,
    identity: { returnAddress: 'rt@eu.probe.example' },
    resolver: { resolveMx: async () => [], resolve4: async () => ['127.0.0.1'], resolve6: async () => [] },
    policy: createAddressPolicy(['127.0.0.0/8']),
    passwordOf: async () => password,
  })
  const check = async (plan: TestPlan, { forced = false, budgetMs = 5000 } = {}) => {
    const result = await checker.check(plan, { budgetMs, signal: new AbortController().signal, forced })
    return result.kind === 'checked' ? { outcome: 'ok', detail: result.sent.detail } : result.failure
  }
  return {
    check,
    outcome: async (...given: Parameters<typeof check>) => (await check(...given)).outcome,
    pass: (ms: number) => {
      aheadMs += ms
    },
  }
}

const planOf = (kind: 'imap' | 'pop3' | 'smtp', port: number, monitor = 1): TestPlan =>
  testPlan({
    monitor_id: uuidOf(monitor),
    kind,
    hard_confirm_s: 180,
    retest_wait_s: 30,
    target: {
      host: 'mail.acme.example',
      port,
      tls: 'none',
      verify_tls: false,
      auth: { user: 'scout', secret: uuidOf(1) },
    },
  })

describe('after a failed login', () => {
  test('a probe tries once more after hard_confirm_s, then every 30 minutes', async () => {
    await using server = await pop3Server({ rejection: '-ERR Login failed.' })
    const { outcome, pass } = newProbe()
    const plan = planOf('pop3', server.port)
    const outcomes = []
    for (const minutes of [0, 2, 1, 5, 24, 1, 29, 1]) {
      pass(minutes * minuteMs)
      outcomes.push(await outcome(plan))
    }
    expect(outcomes).toEqual(['auth', 'not_run', 'auth', 'not_run', 'not_run', 'auth', 'not_run', 'auth'])
    expect(server.attempts).toBe(4)
  })

  test('two tests that start together share one retry', async () => {
    await using server = await pop3Server({ rejection: '-ERR Login failed.' })
    const { outcome, pass } = newProbe()
    const plan = planOf('pop3', server.port)
    await outcome(plan)
    pass(3 * minuteMs)
    expect(await Promise.all([outcome(plan), outcome(plan)])).toEqual(['auth', 'not_run'])
  })

  test('a failure of a few seconds is over at the retry', async () => {
    await using server = await pop3Server({ rejection: '-ERR Login failed.' })
    const { outcome, pass } = newProbe()
    const plan = planOf('pop3', server.port)
    await outcome(plan)
    server.rejection = undefined
    pass(3 * minuteMs)
    expect([await outcome(plan), await outcome(plan)]).toEqual(['ok', 'ok'])
  })

  test('"Test now" logs in without using up the scheduled retry', async () => {
    await using server = await pop3Server({ rejection: '-ERR Login failed.' })
    const { outcome, pass } = newProbe()
    const plan = planOf('pop3', server.port)
    await outcome(plan)
    expect(await outcome(plan, { forced: true })).toBe('auth')
    pass(3 * minuteMs)
    expect(await outcome(plan)).toBe('auth')
    expect(server.attempts).toBe(3)
  })

  test('a forced login that succeeds ends the back-off', async () => {
    await using server = await pop3Server({ rejection: '-ERR Login failed.' })
    const { outcome } = newProbe()
    const plan = planOf('pop3', server.port)
    await outcome(plan)
    server.rejection = undefined
    expect([await outcome(plan, { forced: true }), await outcome(plan)]).toEqual(['ok', 'ok'])
  })

  test('a server that has stopped is still a failure', async () => {
    const { outcome } = newProbe()
    const server = await pop3Server({ rejection: '-ERR Login failed.' })
    await outcome(planOf('pop3', server.port))
    await server[Symbol.asyncDispose]()
    expect(await outcome(planOf('pop3', server.port))).toBe('unreachable')
  })

  test('another monitor with the same password still logs in', async () => {
    await using rejecting = await pop3Server({ rejection: '-ERR Login failed.' })
    await using healthy = await pop3Server()
    const { outcome } = newProbe()
    await outcome(planOf('pop3', rejecting.port))
    expect(await outcome(planOf('pop3', healthy.port, 2))).toBe('ok')
  })
})

describe('a server without a supported login method is reported as such, and retried without back-off', () => {
  const ehlo = (auth: string): Step[] => [
    { say: '220 mx' },
    { expect: /^EHLO/, say: `250-mx\r\n250 ${auth}` },
  ]
  const smtpWell: Step[] = [...ehlo('AUTH NTLM PLAIN'), { expect: /^AUTH PLAIN/, say: '235 2.7.0 in' }]
  const imap = (offers: string): Step => ({ say: `* OK [CAPABILITY IMAP4rev1 ${offers}] ready` })
  const imapWell: Step[] = [
    imap('SASL-IR AUTH=PLAIN'),
    { expect: /^a1 AUTHENTICATE PLAIN/, say: 'a1 OK in' },
    { expect: /^a2 EXAMINE/, say: 'a2 OK done' },
  ]
  const pop3Well: Step[] = ['+OK ready', '+OK', '+OK in', '+OK 0 0'].map((say, index) =>
    index === 0 ? { say } : { expect: /./, say },
  )
  test.each<['imap' | 'pop3' | 'smtp', string, Step[], Step[]]>([
    ['smtp', 'offers only NTLM', ehlo('AUTH NTLM'), smtpWell],
    ['smtp', 'offers no login method', ehlo('SIZE 1000'), smtpWell],
    [
      'smtp',
      'Unrecognized authentication type',
      [...ehlo('AUTH PLAIN'), { expect: /^AUTH/, say: '504 5.7.4 Unrecognized authentication type' }],
      smtpWell,
    ],
    ['imap', 'offers only AUTH=NTLM LOGINDISABLED', [imap('AUTH=NTLM LOGINDISABLED')], imapWell],
    [
      'imap',
      'offers only AUTH=NTLM',
      [imap('AUTH=NTLM'), { expect: /^a1 LOGIN/, say: 'a1 BAD Command received in Invalid state.' }],
      imapWell,
    ],
    [
      'pop3',
      'needs USER and PASS',
      [
        { say: '+OK ready' },
        { expect: /^USER/, say: '-ERR Command is not valid in this state.' },
        { expect: /^CAPA/, say: '+OK\r\nSASL NTLM\r\n.' },
      ],
      pop3Well,
    ],
  ])('%s: %s', async (kind, reason, before, after) => {
    await using server = await scriptServer(before, after)
    const { check, outcome } = newProbe()
    const plan = planOf(kind, server.port)
    expect(await check(plan)).toMatchObject({
      outcome: 'refused',
      detail: { stage: 'auth', reason: expect.stringContaining(reason) },
    })
    expect(await outcome(plan)).toBe('ok')
  })
})

describe('a POP3 server that locks the mailbox', () => {
  test("is checked by one probe's monitors in sequence", async () => {
    await using server = await pop3Server({ locked: '-ERR not now' })
    const { outcome } = newProbe()
    const outcomes = await Promise.all([1, 2, 3].map((id) => outcome(planOf('pop3', server.port, id))))
    expect(outcomes).toEqual(['ok', 'ok', 'ok'])
  })

  test('fails neither of two locations that start together', async () => {
    await using server = await pop3Server({ locked: '-ERR [IN-USE] maildrop locked' })
    const plan = planOf('pop3', server.port)
    const outcomes = await Promise.all(
      [newProbe(), newProbe()].map((at) => at.outcome(plan, { budgetMs: 2000 })),
    )
    expect(outcomes).toEqual(['ok', 'ok'])
  })

  test('permanently is a failure', async () => {
    await using server = await pop3Server({ rejection: '-ERR [IN-USE] maildrop locked' })
    expect(await newProbe().outcome(planOf('pop3', server.port), { budgetMs: 1500 })).toBe('deferred')
  })
})

describe('a POP3 server with a LOGIN-DELAY', () => {
  test('gets no login from a probe until the delay since its last one has passed', async () => {
    await using server = await pop3Server({ loginDelayS: 300 })
    const { check, outcome, pass } = newProbe()
    const plan = planOf('pop3', server.port)
    await check(plan)
    expect(await check(plan, { forced: true })).toMatchObject({
      outcome: 'not_run',
      detail: { login_skipped: 'delay', login_delay_s: 300 },
    })
    expect(server.attempts).toBe(1)
    pass(5 * minuteMs)
    expect(await outcome(plan)).toBe('ok')
  })

  test('that is short is waited out, so that the login is really tried', async () => {
    await using server = await pop3Server({ loginDelayS: 10 })
    const { outcome, pass } = newProbe()
    const plan = planOf('pop3', server.port)
    await outcome(plan)
    pass(9900)
    server.rejection = '-ERR [SYS/TEMP] no database'
    expect(await outcome(plan)).toBe('deferred')
  })

  test.each([
    ['-ERR [LOGIN-DELAY] too early', 'not_run', { login_skipped: 'delay', login_delay_s: 300 }],
    ['-ERR too early', 'auth', { login_delay_s: 300 }],
  ])('that answers "%s" gives %s, with the delay', async (rejection, outcome, detail) => {
    await using server = await pop3Server({ loginDelayS: 300, rejection })
    expect(await newProbe().check(planOf('pop3', server.port))).toMatchObject({ outcome, detail })
  })

  test('is recognized even if the password resembles its response code', async () => {
    await using server = await pop3Server({ rejection: '-ERR [LOGIN-DELAY] too early' })
    expect(await newProbe('Login-2026').outcome(planOf('pop3', server.port))).toBe('not_run')
  })

  test('that names the password as the cause gives a plain failure', async () => {
    await using server = await pop3Server({ loginDelayS: 300, rejection: '-ERR [AUTH] wrong password' })
    const { outcome, detail } = await newProbe().check(planOf('pop3', server.port))
    expect([outcome, detail.login_delay_s]).toEqual(['auth', undefined])
  })
})
