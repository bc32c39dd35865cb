/** Nothing of anybody else's mail leaves the server. Everything private here is about Zelda or a merger. */
import { expect, test } from 'vitest'
import { FakeReporter } from '../../../support/responder/fake-reporter.ts'
import {
  arrival,
  attempt,
  envelope,
  logged,
  queued,
  scout,
} from '../../../support/responder/postfix-lines.ts'

const said = 'host mx.example[192.0.2.1] said:'
const revealing = [
  `${said} 450 4.2.0 <zelda@far.example>: Recipient address rejected: Greylisted`,
  `${said} 450 zelda@far.example and "zelda m"@far.example are over quota`,
  `${said} 451 SRS0=x=y=far.example=zelda@acme.example bounce-zelda=far.example zelda%far.example`,
  `${said} 451 4.7.1 We do not like The merger, nor its id merger.1`,
  `${said} 451 Subject: mailbox full of merger`,
  'unknown user: "zelda"',
  'cannot update mailbox /var/mail/zelda for user zelda. unable to lock',
  'temporary failure. Command output: Dear Zelda, the merger',
]

test('responses about other mail keep only codes, hosts and known phrases', async () => {
  const useful = [
    `${said} 451 4.7.650 The mail server [192.0.2.1] has been temporarily rate limited`,
    'connect to mx.example[2001:db8::1]:25: Connection timed out',
  ]
  const reporter = new FakeReporter('postfix')
  reporter.answer('postqueue', [
    ...[...useful, ...revealing].map((reason, at) => queued(`A${at}`, `zelda@${at}.example`, { reason })),
    queued('B1', 'spamhaus@x.example', { reason: `${said} 450 spamhaus: invoice 451 for 10.0.0.1` }),
  ])
  const { queue } = await reporter.report()
  const sorted = queue?.deferrals.toSorted((one, other) => one.domain.localeCompare(other.domain))
  expect(sorted?.map(({ response }) => response)).toEqual([
    ...useful,
    `${said} 450 4.2.0 ... Recipient address rejected: Greylisted`,
    `${said} 450 ... over quota`,
    `${said} 451 ...`,
    `${said} 451 4.7.1 ...`,
    `${said} 451 ...`,
    'unknown user: ...',
    'cannot update mailbox ... unable to lock',
    'temporary failure. ...',
    `${said} 450 ...`,
  ])
})

test('nor does it leave with our own messages, refusals or problems', async () => {
  const lines = revealing.flatMap((text, at) => [
    ...arrival(`A${at}`, at),
    attempt('local', `A${at}`, `zelda@acme.example>, orig_to=<${scout}`, 'local', `deferred (${text})`),
    ...arrival(`B${at}`, 100 + at),
    attempt('error', `B${at}`, scout, 'none', `deferred (delivery temporarily suspended: ${text})`),
  ])
  const imitation = `Subject: merger; ${envelope(scout)}: merger`
  const reporter = new FakeReporter('postfix')
  const log = [
    ...lines,
    logged('cleanup', `C1: hold: header ${imitation} from x[::1]; ${envelope(scout, 'zelda@far.example')}`),
    logged(
      'smtpd',
      'NOQUEUE: milter-reject: MAIL from x[::1]: 451 not you, Zelda; from=<zelda@probe.example> proto=SMTP helo=<zelda>',
    ),
    logged('local', 'warning: hash:/etc/aliases lookup error for zelda'),
    logged('virtual', 'warning: /var/mail/zelda: No space left on device'),
  ]
  reporter.write('var/log/mail.log', log.join('\n'))
  const report = await reporter.report()
  expect([report.tests, report.refusals, report.problems].map(({ length }) => length)).toEqual([16, 1, 2])
  expect(JSON.stringify(report)).not.toMatch(/zelda|merger/i)
})

test('a domain has its most frequent response, whatever differs between its copies', async () => {
  const reporter = new FakeReporter('postfix')
  const limited = (at: number) => `${said} 451 4.7.650 rate limited, session ${at}`
  reporter.answer('postqueue', [
    queued('A0', 'one@small.example', { reason: 'Connection refused' }),
    queued('A1', 'one@big.example', { reason: 'Connection refused', ageS: 900 }),
    ...[2, 3, 4].map((at) => queued(`A${at}`, 'Two@Big.example', { reason: limited(at) })),
  ])
  expect((await reporter.report()).queue?.deferrals[0]).toEqual({
    domain: 'big.example',
    messages: 4,
    recipients: 2,
    oldest_s: 900,
    newest_s: 60,
    response: `${said} 451 4.7.650 rate limited, ...`,
  })
})
