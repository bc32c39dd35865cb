/** What the reporter makes of Exim's log and spool. */
import { expect, test } from 'vitest'
import { FakeReporter, localTime, nowS, storiesOf, testId } from '../../../support/responder/fake-reporter.ts'

const [probe, scout] = ['rt@probe.example', 'scout@acme.example']
const id = (number: number) => `1xibvW-0000Ih-0${number}`
const stamped = (lines: string[]) =>
  lines.map((line) => `${localTime(60).replace('T', ' ')} ${line}\n`).join('')
const story = (number: number, rest: string, ...lines: string[]) =>
  [`<= ${probe} H=eu [192.0.2.9] P=esmtp S=9 id=${testId(number)}${rest}`, ...lines].map(
    (line) => `${id(number)} ${line}`,
  )
const [incoming, outgoing] = ['@probe.example', '.1.2@acme.example']
const smarthost = 'R=smarthost T=remote_smtp_smarthost'

test('the log tells what became of each message, and why an earlier one failed', async () => {
  const reporter = new FakeReporter('exim')
  const log = [
    `${id(0)} <= zelda@acme.example U=zelda P=local S=9 T="merger id=${testId(0)}@probe.example "`,
    `${id(0)} == zelda@far.example ${smarthost} defer (-44) H=out [192.0.2.1]: 451 zelda: try again later`,
    ...story(1, outgoing, `== ${probe} ${smarthost} defer (-54): retry time not reached for any host`),
    ...story(
      2,
      outgoing,
      'H=mx [192.0.2.2] Connection refused',
      `== ${probe} R=dnslookup T=remote_smtp defer (111): Connection refused`,
      `== ${probe} R=dnslookup T=remote_smtp defer (-54): retry time not reached for any host`,
    ),
    ...story(3, incoming, `=> :blackhole: <${scout}> R=system_aliases`, 'Completed'),
    ...story(4, incoming, 'frozen by ACL', 'Message is frozen'),
    ...story(
      5,
      incoming,
      `<${scout}>: mailscout transport output: 4.3.0 it failed`,
      `== ${scout} R=mailscout_tests T=mailscout defer (0): Child process returned 75`,
    ),
    ...story(
      6,
      incoming,
      `** zelda@acme.example <${scout}> R=local T=mail_spool: /var/mail/zelda: over quota`,
    ),
    ...story(7, incoming, `=> |mailscout-responder <${scout}> R=userforward T=address_pipe`),
    `H=eu [192.0.2.9] F=<${probe}> RCPT <${scout}>: discarded by RCPT ACL`,
    `1xidGx-0000l8-1d H=eu [192.0.2.9] F=<${probe}> temporarily rejected after DATA: Connection refused`,
    `H=eu [192.0.2.9] F=<zelda@far.example> temporarily rejected RCPT <${scout}>: not now`,
  ]
  reporter.write('var/log/exim4/mainlog.1', stamped(log.slice(0, 5)))
  reporter.write('var/log/exim4/mainlog', stamped(log.slice(5)))
  const report = await reporter.report()
  expect(storiesOf(report).map((line) => line.replace(/ \| 1x\S+/, ''))).toEqual([
    '1 outgoing deferred | server | out[192.0.2.1] | ' +
      'retry time not reached for any host: 451 ... try again later',
    '2 outgoing deferred | server | mx[192.0.2.2] | Connection refused',
    '3 incoming discarded | null | null | :blackhole: R=system_aliases',
    '4 incoming held | null | null | frozen by ACL',
    '5 incoming deferred | command | mailscout | Child process returned 75: 4.3.0 it failed',
    '6 incoming bounced | mailbox | mail_spool | ... over quota',
    '7 incoming sent | command | address_pipe | null',
  ])
  expect(report.refusals.toSorted((a, b) => a.action.localeCompare(b.action))).toEqual([
    {
      recipient: null,
      action: 'deferred',
      response: expect.stringContaining('Connection refused'),
      age_s: 60,
    },
    { recipient: scout, action: 'discarded', response: 'discarded by RCPT ACL', age_s: 60 },
  ])
})

test('the spool gives the figures, and our messages that are older than the log', async () => {
  const reporter = new FakeReporter('exim')
  const spool = (number: number, messageId: string, envelope: string[], deferral: string) => {
    const head = [`${id(number)}-H`, 'root 0 0', '<>', `${nowS - 9000} 0`, '-aclm _note 4', 'XX', '7']
    const headers = ['', '016  Subject: merger', `065I Message-ID: <${messageId}>`, '']
    reporter.write(`spool/input/W/${id(number)}-H`, [...head, ...envelope, ...headers].join('\n'))
    reporter.write(`spool/msglog/W/${id(number)}`, stamped([deferral]))
  }
  const error = 'SMTP error from remote mail server after RCPT TO:<zelda@far.example>: 451 4.7.1 No merger'
  const done = ['NN done@near.example', '2', 'done@near.example', 'zelda@far.example']
  spool(1, 'merger@acme.example', done, `zelda@far.example ${smarthost} defer (-44) H=out [::1]: ${error}`)
  spool(2, testId(2) + incoming, ['-frozen 1', 'XX', '1', scout], 'frozen by ACL')
  const report = await reporter.report()
  expect(report.queue).toMatchObject({ messages: 2, deferred: 1, held: 1, oldest_s: 9000, is_partial: false })
  expect(report.queue?.deferrals).toMatchObject([
    {
      domain: 'far.example',
      response: 'SMTP error from remote mail server after RCPT TO: ... 451 4.7.1 ...',
    },
  ])
  expect(storiesOf(report)).toEqual([`2 incoming held | ${id(2)} | null | null | Message is frozen`])
})

test.each([
  ['Exim configuration error in line 1 of /etc/exim4/config:', ': Exim configuration error in line 1 ...'],
  [`${id(1)} failed to expand "zelda's rule" for zelda@far.example`, ' failed to expand ...'],
])('the panic log: %s', async (line, text) => {
  const reporter = new FakeReporter('exim')
  reporter.write('var/log/exim4/paniclog', stamped([line]))
  expect((await reporter.report()).problems).toMatchObject([
    { part: 'fatal', text: `fatal error in Exim${text}` },
  ])
})
