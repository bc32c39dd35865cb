/** A test of outgoing mail alone, over real sockets. */
import { expect, test } from 'vitest'
import { AttemptNote, TestResult } from '../../../common/wire/results.ts'
import { checker } from '../../../common/wire/schema.ts'
import { bounceOf } from '../../support/probe/customer-mail.ts'
import { loopbackProbe } from '../../support/probe/loopback-probe.ts'
import { testPlan, uuidOf } from '../../support/probe/plans.ts'
import { returnAddress } from '../../support/probe/probe-parts.ts'
import { submissionServer } from '../../support/servers/submission-server.ts'

const checkResult = checker(TestResult, 'RESULT_MALFORMED')
const sender = 'app@acme.example'
const assignments = { assignments: [], references: [], validUntilMs: Number.MAX_SAFE_INTEGER }

type SmartHost = Partial<Parameters<typeof submissionServer>[0]>

/** The user name is no address, as at a sending service. */
async function run(smartHost: SmartHost = {}, timeout_s = 600, rules: object = {}) {
  const probe = loopbackProbe()
  const server = await submissionServer({ password: 'key', portFor: probe.inboxPort, ...smartHost })
  const tester = await probe.start({
    config: { dnsServers: ['127.0.0.1:1'], ntpServers: [], allowTargets: ['127.0.0.0/8'] },
    assignments: { current: () => assignments, onChange: () => () => {} },
    passwordOf: async () => 'key',
  })
  const auth = { user: 'apikey', secret: uuidOf(1) }
  const target = {
    address: sender,
    host: '127.0.0.1',
    port: server.port,
    tls: 'none',
    verify_tls: false,
    auth,
  } as const
  const plan = testPlan({ kind: 'outgoing', target, timeout_s, slow_s: timeout_s - 1, ...rules })
  tester.startJob({ id: uuidOf(77), cause: 'test_now', plan })
  for (;;) {
    const found = probe.spooled().find(({ kind }) => kind === 'result')
    if (found !== undefined) return { ...checkResult(JSON.parse(found.json)), server, probe }
    await probe.nextRecord()
  }
}

test('it passes when the message reaches the probe, whatever a sending service did to its headers', async () => {
  const rewrite = (text: string) =>
    `Precedence: bulk\r\n${text.replace(/^Message-ID:.*/m, 'Message-ID: <0100@service.example>').replace(/^X-Mailscout.*(\r\n\s.*)*\r\n/m, '')}`
  const { outcome, stages, detail, server } = await run({ rewrite })
  expect([outcome, stages.at(-1)?.name, detail.hops?.length]).toEqual(['ok', 'outgoing', 1])
  expect(server.envelopes).toEqual([{ from: sender, to: returnAddress }])
})

test('a smart host that accepts the message and drops it fails in the outgoing direction', async () => {
  expect(await run({ portFor: () => null }, 40)).toMatchObject({
    outcome: 'timeout',
    detail: { direction: 'outgoing', server_words: expect.stringMatching(/^250/) },
  })
})

test('a bounce is quoted, and a receiver that blocks the smart host does not count as blocking the probe', async () => {
  const words = '554 5.7.1 Client host blocked using zen.spamhaus.org'
  const rewrite = (text: string) => bounceOf(/^Test: (.*)\r/m.exec(text)?.[1] ?? '', `smtp; ${words}`)
  expect(await run({ rewrite })).toMatchObject({
    outcome: 'bounced',
    detail: { direction: 'outgoing', dsn_words: words },
  })
})

test.each<[SmartHost, string]>([
  [{ password: 'another' }, 'auth'],
  [{ rejection: () => '554 5.7.1 Sender is blocked: not verified' }, 'refused'],
])('a refusal by the smart host ends the test at once', async (smartHost, outcome) => {
  const { server, ...result } = await run(smartHost)
  expect(result).toMatchObject({ outcome, detail: { direction: 'outgoing' } })
  expect(server.logins()).toBe(1)
})

test('a rate limit after the login is reported before the test ends, which is at the short timeout', async () => {
  const server_words = '451 4.7.1 Ratelimit'
  const quick = { overdue_s: 30, slow_s: 60 }
  const { probe, ...result } = await run({ rejection: () => server_words }, 600, quick)
  expect(result).toMatchObject({ outcome: 'deferred', detail: { short_timeout_s: 180 } })
  const notes = probe.spooled().filter(({ kind }) => kind === 'attempt')
  expect(notes.map(({ json }) => checker(AttemptNote, 'RESULT_MALFORMED')(JSON.parse(json)))).toMatchObject([
    { test_id: result.id, failure: { outcome: 'deferred', detail: { server_words } } },
    { test_id: expect.not.stringMatching(result.id), failure: { outcome: 'deferred' } },
    { test_id: result.id, failure: null },
  ])
})
