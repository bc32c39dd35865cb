/** The parts of `mailscout send-test` that need no server. The system case `send-test` has real ones. */
import { expect, test } from 'vitest'
import { diagnoseFailure } from '../../../bin/send-test/diagnose.ts'
import { monitorOf } from '../../../bin/send-test/report.ts'
import { runSendTest } from '../../../bin/send-test/run.ts'
import { readMessage } from '../../../common/mail/message.ts'
import { parseSendTestArguments } from '../../../probe/cli/send-test/arguments.ts'
import { failedOf, methods, recordedFor } from '../../../probe/cli/send-test/authentication.ts'
import { createMessage } from '../../../probe/cli/send-test/message.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { outlookForward } from '../../support/servers/forwarding-rule.ts'

const address = 'ann@acme.example'

test.each([
  [' Mail.acme.example ', { kind: 'imap', target: { host: 'mail.acme.example', port: 993 } }, address],
  ['mail.acme.example:995', { kind: 'pop3', target: { tls: 'implicit' } }, address],
  ['mail.acme.example:1993', { kind: 'imap', target: { port: 1993, tls: 'implicit' } }, address],
  ['ann@mail.acme.example?folder=Tests', { kind: 'imap', target: { folder: 'Tests' } }, 'ann'],
  ['imap://b@x.example@[::1]', { kind: 'imap', target: { host: '::1', tls: 'starttls' } }, 'b@x.example'],
])('the mailbox %s is understood', (typed, service, user) => {
  const { mailbox } = parseSendTestArguments([`Ann <${address}>`, '--mailbox', typed])
  expect(mailbox).toMatchObject({ service, user })
})

test.each([
  [[address], 'Give one address and its mailbox'],
  [['ann', '--mailbox', 'mx'], 'The address'],
  [[address, '--mailbox', 'smtp://mx'], 'plain text|expose|IMAP or POP3'],
  [[address, '--mailbox', 'imap://mx?tls=none'], 'could expose the password'],
  [[address, '--mailbox', 'imaps://ann:hunter2@mx'], 'MAILSCOUT_CHECK_PASSWORD'],
  [[address, '--mailbox', 'mx', '--password', 'hunter2'], 'MAILSCOUT_CHECK_PASSWORD'],
  [[address, '--mailbox', 'mx', '--via', 'imaps://mx'], 'must be an SMTP server'],
  [[address, '--mailbox', 'mx', '--via', 'bob@smtp.other.example'], 'Set MAILSCOUT_SEND_PASSWORD'],
])('%j is UNKNOWN before anything is contacted', async (words, why) => {
  const machine = {
    runtime: new FakeRuntime(),
    environment: { MAILSCOUT_CHECK_PASSWORD: 'hunter2' },
    hostname: 'laptop',
    promptPassword: async () => undefined,
  }
  const { output, exitCode } = await runSendTest(words, machine, () => {})
  expect([exitCode, output]).toEqual([
    3,
    expect.stringMatching(new RegExp(`^UNKNOWN - (?!.*hunter2).*(${why})`)),
  ])
})

test.each([
  ['blocked', '504 5.5.2 <nagios1>: Helo command rejected: need fully-qualified hostname', {}, 'Set --helo'],
  ['blocked', '550 5.7.23 SPF check failed', {}, 'Set --from to an address that may send from this machine'],
  ['refused', '553 5.7.1 Sender address rejected', { direction: 'outgoing' }, 'this account may send as'],
] as const)('a test that is %s with %s gets its remedy', (outcome, server_words, more, advice) => {
  const detail = { stage: 'rcpt', server_words, ...more }
  const monitor = monitorOf(parseSendTestArguments([address, '--mailbox', 'mx']))
  const { diagnosis } = diagnoseFailure({ id: 'one', outcome, detail, times: {}, stages: [] }, monitor, 1000)
  expect(diagnosis.advice).toContain(advice)
})

test("a run knows its own message and its forward, leaves a parallel run's, and deletes an old one", () => {
  const runtime = new FakeRuntime()
  const create = (user = 'ann') =>
    createMessage(runtime, { from: address, to: address, user, timeoutMs: 50_000 })
  const old = create()
  const ofOtherMailbox = create('bob')
  runtime.advance(60_000)
  const [parallel, own] = [create(), create()]
  const forwarded = outlookForward(own.text, {
    action: 'forward',
    mailbox: address,
    to: 'me@outside.example',
  })
  const texts = [
    own.text,
    forwarded,
    parallel.text,
    old.text,
    ofOtherMailbox.text,
    'Subject: Mailscout test\r\n\r\n',
  ]
  expect(texts.map(own.claim)).toEqual(['wanted', 'wanted', 'not_ours', 'left_over', 'not_ours', 'not_ours'])
  expect(own.uncounted()).toBeUndefined()
  own.claim(`Auto-Submitted: auto-replied\r\n\r\nI am away.\r\n${own.text}`)
  expect(own.uncounted()).toBe('only_auto_reply')
})

test.each([
  [
    'Authentication-Results: mx.google.com;\r\n dkim=fail header.i=@a.example;\r\n dkim=pass header.i=@b.example;\r\n' +
      ' spf=softfail (google.com: a; dmarc=fail) smtp.mailfrom=x@a.example;\r\n dmarc=pass (p=NONE) header.from=b.example',
    ['softfail', 'pass', 'pass'],
    [],
  ],
  [
    'Authentication-Results: spf=pass (sender IP is 192.0.2.1) smtp.mailfrom=a.example; dkim=fail (body hash did not verify)' +
      ' header.d=a.example;dmarc=bestguesspass action=none',
    ['pass', 'fail', 'bestguesspass'],
    ['dkim'],
  ],
  [
    'Authentication-Results: in.example; DKIM=None\r\nReceived-SPF: Fail (mailfrom)\r\nAuthentication-Results: out.example; dkim=pass',
    ['fail', 'none', undefined],
    ['spf'],
  ],
  [
    'Authentication-Results: in.example; dkim=permerror header.a=ed25519-sha256\r\nAuthentication-Results: IN.example 1; dkim=pass',
    [undefined, 'pass', undefined],
    [],
  ],
  [
    'Authentication-Results: in.example/4F1; dkim=fail; spf=none smtp.helo=a\r\nAuthentication-Results: in.example/4F2; dkim=pass; spf=fail smtp.mailfrom=a',
    ['fail', 'pass', undefined],
    ['spf'],
  ],
])("the receiver's results are read from %j", (headers, results, failed) => {
  const recorded = methods.map((method) => recordedFor(readMessage(`${headers}\r\n\r\n`), method))
  expect(recorded.map((one) => one?.result)).toEqual(results)
  expect(failedOf(recorded.filter((one) => one !== undefined)).map(({ method }) => method)).toEqual(failed)
})
