/** What the reporter makes of Postfix's log and queue. */
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { FakeReporter, localTime, nowS, storiesOf, testId } from '../../../support/responder/fake-reporter.ts'
import {
  arrival,
  attempt,
  envelope,
  logged,
  probeAddress,
  queued,
  scout,
} from '../../../support/responder/postfix-lines.ts'

function withLog(...lines: (string | string[])[]): FakeReporter {
  const reporter = new FakeReporter('postfix')
  reporter.write('var/log/mail.log', `${lines.flat().join('\n')}\n`)
  return reporter
}
const refused = 'connect to 127.0.0.1[127.0.0.1]:10024: Connection refused'
const responder = `responder@mailscout.invalid>, orig_to=<${scout}`
const entry = (ageS: number, fields: object) =>
  `${JSON.stringify({ time: new Date((nowS - ageS) * 1000).toISOString(), ...fields })}\n`

test('a message is followed through a filter and the hop of the installer, and so is its reply', async () => {
  const reporter = withLog(
    arrival('A1', 1),
    arrival('A2', 1),
    arrival('4Xyz9k2LmQz1', 1),
    attempt('pipe', '4Xyz9k2LmQz1', responder, 'mailscout', 'sent (delivered via mailscout service)'),
    attempt('lmtp', 'A2', `${scout}.filter.mailscout.invalid`, 'mx1[private/mailscout-return]', 'sent (250)'),
    attempt('postfix/amavis/smtp', 'A1', scout, '127.0.0.1[127.0.0.1]:10024', 'sent (250 queued as A2)'),
    arrival('B1', 1, 60, `.${testId(9)}@acme.example`),
    attempt('postfix-out/smtp', 'B1', probeAddress, 'mx[192.0.2.1]:25', `bounced (550 <${probeAddress}> no)`),
  )
  reporter.write('state/responder.log', entry(60, { msg: 'answered', tid: testId(1) }))
  expect(storiesOf(await reporter.report())).toEqual([
    '1 incoming sent | 4Xyz9k2LmQz1 | command | mailscout | delivered via mailscout service',
    '1 responder answered | null',
    '1 outgoing bounced | B1 | server | mx[192.0.2.1]:25 | 550 <...> no',
  ])
})

test('each kind of hop and of ending is told apart', async () => {
  const cases = [
    ['smtp', 'none', `deferred (${refused})`, 'deferred filter'],
    ['error', 'none', `deferred (delivery temporarily suspended: ${refused})`, 'deferred filter'],
    ['lmtp', 'scan[192.0.2.5]:10024', 'sent (250 2.7.0 Ok, discarded, id=1 - spam)', 'discarded filter'],
    ['pipe', 'scanner', 'deferred (temporary failure)', 'deferred filter'],
    ['lmtp', 'none', 'deferred (connect to mx1[private/dovecot-lmtp]: No such file)', 'deferred mailbox'],
    ['pipe', 'dovecot', 'bounced (permission denied)', 'bounced mailbox'],
    ['local', 'local', 'sent (delivered to maildir)', 'sent mailbox'],
    ['local', 'local', 'deferred (temporary failure. Command output: not found)', 'deferred command'],
    ['lmtp', 'mx1[/run/mailscout-responder/lmtp]', 'deferred (451 no)', 'deferred command'],
    ['smtp', 'none', 'deferred (connect to localhost[127.0.0.1]:465: Connection refused)', 'deferred server'],
    ['discard', 'none', 'sent (acme.example)', 'discarded null'],
  ] as const
  const reporter = withLog(
    ...cases.map(([daemon, relay, end], at) => [
      ...arrival(`A${at}`, at),
      attempt(daemon, `A${at}`, scout, relay, end),
    ]),
  )
  const filters = 'content_filter = scan:[192.0.2.5]:10024\nsmtp/inet/content_filter = scanner:'
  reporter.setPostfix(`${filters}\nrelayhost = [localhost]:465`)
  const tests = (await reporter.report()).tests.toSorted((one, other) => one.id.localeCompare(other.id))
  expect(tests.map(({ incoming }) => `${incoming?.state} ${incoming?.next}`)).toEqual(
    cases.map((one) => one[3]),
  )
})

test('the responder counts more than a copy, and a queue id that is used again is not ours', async () => {
  const reporter = withLog(
    arrival('A1', 1),
    attempt('pipe', 'A1', responder, 'mailscout', 'sent (delivered via mailscout service)'),
    attempt('local', 'A1', 'zelda@acme.example', 'local', 'bounced (unknown user: "zelda")'),
    logged('qmgr', 'A1: removed'),
    logged('cleanup', `A1: message-id=<${testId(2)}@elsewhere.example>`),
    attempt('pipe', 'A1', 'zelda@acme.example', 'tickets', 'deferred (no)'),
    arrival('A3', 3, 60, '.1.2@elsewhere.example'),
    attempt('smtp', 'A3', 'zelda@far.example', 'none', 'deferred (no)'),
  )
  reporter.write('state/responder.log', entry(61, { msg: 'ignored', reason: 'not_genuine' }))
  expect(storiesOf(await reporter.report())).toEqual([
    '1 incoming sent | A1 | command | mailscout | delivered via mailscout service',
    '1 responder ignored | not_genuine',
  ])
})

test('the queue tells of messages that the log does not, even if its listing is cut off', async () => {
  const milter = '4.7.1 Service unavailable - try again later'
  const reporter = withLog(
    logged('cleanup', `C9: milter-reject: CONNECT from localhost[127.0.0.1]: ${milter}; from=<>`, 5),
    arrival('C3', 3, 4000),
    attempt('smtp', 'C3', scout, 'none', `deferred (${refused})`, 4000),
  )
  const lines = [
    queued('C1', probeAddress, { queue: 'maildrop', sender: 'MAILER-DAEMON' }),
    queued('C2', scout, { sender: probeAddress, ageS: 9000, reason: refused }),
    queued('C4', scout, { queue: 'hold', sender: probeAddress }),
    queued('C5', scout).slice(0, 90),
  ]
  reporter.answer('postqueue', lines, 124)
  const header = (path: string, id: string) => [`*** ENVELOPE RECORDS ${path} ***`, `Message-ID: <${id}>`]
  reporter.answer('postcat', [
    ...header('maildrop/C1', `${testId(1)}.1.2@acme.example`),
    ...header('deferred/C/C2', `${testId(2)}@probe.example`),
    ...header('hold/C4', `${testId(4)}@probe.example`),
  ])
  const report = await reporter.report()
  expect(report.queue).toMatchObject({ messages: 3, deferred: 1, held: 1, oldest_s: 9000, is_partial: true })
  expect(storiesOf(report)).toEqual([
    `1 outgoing deferred | C1 | filter | milter | ${milter}`,
    `2 incoming deferred | C2 | filter | 127.0.0.1[127.0.0.1]:10024 | ${refused}`,
    `3 incoming deferred | C3 | filter | 127.0.0.1[127.0.0.1]:10024 | ${refused}`,
    '4 incoming held | C4 | null | null | null',
  ])
})

test('a rule that redirects a message is named instead of the delivery', async () => {
  const reporter = withLog(
    logged(
      'cleanup',
      `A1: redirect: header Subject: x from eu[192.0.2.9]; ${envelope(scout)}: zelda@acme.example`,
    ),
    arrival('A1', 1),
    attempt(
      'virtual',
      'A1',
      `zelda@acme.example>, orig_to=<${scout}`,
      'virtual',
      'sent (delivered to maildir)',
    ),
  )
  expect(storiesOf(await reporter.report())).toEqual(['1 incoming redirected | A1 | null | null | null'])
})

test("the installer's own redirect does not hide why the responder defers", async () => {
  const reporter = withLog(
    logged('cleanup', `A1: redirect: header Subject: x from eu[192.0.2.9]; ${envelope(scout)}: ${responder}`),
    arrival('A1', 1),
    attempt('pipe', 'A1', responder, 'mailscout', 'deferred (no Node)'),
  )
  expect(storiesOf(await reporter.report())).toEqual([
    '1 incoming deferred | A1 | command | mailscout | no Node',
  ])
})

test('a message that the responder ignores before it knows the test is found by its time', async () => {
  const reporter = withLog(
    arrival('A1', 1),
    attempt('pipe', 'A1', responder, 'mailscout', 'sent (delivered via mailscout service)'),
  )
  reporter.write('state/responder.log', entry(61, { msg: 'ignored', reason: 'null_sender' }))
  expect(storiesOf(await reporter.report())).toContain('1 responder ignored | null_sender')
})

test.each([
  [
    'local',
    'main.cf configuration error: mailbox_size_limit is smaller than message_size_limit',
    [
      'fatal error in local: main.cf configuration error: mailbox_size_limit is smaller than message_size_limit',
    ],
  ],
  [
    'smtpd',
    'open database /etc/postfix/access.db: No such file or directory',
    ['fatal error in smtpd: open database /etc/postfix/access.db ... No such file or directory'],
  ],
  ['local', 'cannot deliver to jane_doe <jane@other.example>', ['fatal error in local ...']],
  ['sendmail', 'jane(1000): No recipient addresses found in message header', []],
])('the fatal error of %s: %s', async (daemon, error, texts) => {
  const { problems } = await withLog(logged(daemon, `fatal: ${error}`)).report()
  expect(problems).toMatchObject(texts.map((text) => ({ part: 'fatal', text })))
})

test('refusals concern only our mail, and problems only the last ten minutes', async () => {
  const rcpt = (action: string, text: string, rest: string) =>
    logged('smtpd', `NOQUEUE: ${action}: RCPT from eu[192.0.2.9]: ${text}; ${rest}`)
  const discard = 'Recipient address triggers DISCARD action'
  const { refusals, problems } = await withLog(
    logged('smtpd', 'warning: problem talking to server private/policy: Connection refused', 700),
    arrival('A1', 1, 400),
    attempt('virtual', 'A1', 'box@acme.example', 'virtual', 'sent (delivered to maildir)', 400),
    rcpt('discard', `<${scout}>: ${discard}`, envelope(scout)),
    rcpt('reject', '550 no', envelope(scout, 'zelda@far.example')),
    rcpt('reject', '550 no', envelope('zelda@acme.example')),
    logged(
      'cleanup',
      `A2: discard: header Subject: x from eu[192.0.2.9]; ${envelope('box@acme.example')}`,
      50,
    ),
    logged('smtpd', 'warning: connect to Milter service inet:127.0.0.1:8891: Connection refused', 40),
    logged(
      'smtpd',
      `NOQUEUE: reject: MAIL from x[::1]: 452 4.3.1 Insufficient system storage; from=<${probeAddress}> proto=SMTP`,
      30,
    ),
    logged('smtpd', 'NOQUEUE: reject: CONNECT from x[::1]: 450 4.7.1 Client host rejected; proto=SMTP', 20),
    logged('cleanup', 'warning: proxy:mysql:/etc/postfix/a.cf lookup error for "zelda@acme.example"', 10),
  ).report()
  expect(refusals).toEqual([
    { recipient: null, action: 'deferred', response: '452 4.3.1 Insufficient system storage', age_s: 30 },
    { recipient: 'box@acme.example', action: 'discarded', response: 'header Subject', age_s: 50 },
    { recipient: scout, action: 'discarded', response: discard, age_s: 60 },
  ])
  expect(problems).toEqual([
    { part: 'table', text: 'proxy:mysql:/etc/postfix/a.cf lookup error ...', age_s: 10 },
    { part: 'milter', text: 'connect to Milter service inet:127.0.0.1:8891: Connection refused', age_s: 40 },
  ])
})

test('what went well is reported for three minutes and last, the rest for half an hour', async () => {
  const ending = (number: number, ageS: number, end: string) => [
    ...arrival(`A${number}`, number, ageS),
    attempt('virtual', `A${number}`, 'box@acme.example', 'virtual', `${end} (so)`, ageS),
  ]
  const { tests } = await withLog(
    ending(1, 1900, 'bounced'),
    ending(2, 1700, 'bounced'),
    ending(3, 300, 'sent'),
    ending(4, 100, 'sent'),
  ).report()
  expect(tests.map(({ id }) => id)).toEqual([testId(2), testId(4)])
})

test('it reads the journal, and a log without years that was just rotated', async () => {
  const text = 'mx1 postfix/smtpd[7]: warning: connect to transport private/scan: Connection refused'
  const rotated = withLog()
  rotated.write('var/log/mail.log-20310101.gz', gzipSync(`Dec 31 ${localTime(400).slice(11)} ${text}\n`))
  const journal = new FakeReporter('postfix')
  journal.answer('journalctl', [`${nowS - 400}.000001 ${text}`, `${nowS - 500}.000001 ${text}`])
  const problems = [{ part: 'transport', age_s: 400 }]
  expect(await rotated.report()).toMatchObject({ log: '/var/log/mail.log', problems })
  expect(await journal.report()).toMatchObject({ log: 'journal', problems })
})

test("it reads FreeBSD's df and its rotated log", async () => {
  const reporter = withLog()
  reporter.answer('df', [
    'Filesystem 1024-blocks Used Avail Capacity iused ifree %iused Mounted on',
    '/dev/ada0p2 9000 1000 8000 11% 30 70 30% /',
  ])
  reporter.write('var/log/mail.log.0.bz2', 'BZh')
  const text = 'mx1 postfix/smtpd[7]: warning: connect to transport private/scan: Connection refused'
  reporter.answer('bzip2', [`Dec 31 ${localTime(400).slice(11)} ${text}`])
  expect(await reporter.report()).toMatchObject({
    spool: { free_bytes: 8000 * 1024, free_inodes: 70 },
    problems: [{ part: 'transport' }],
  })
})

test('what cannot be read is null', async () => {
  const reporter = new FakeReporter('postfix')
  reporter.tool('postqueue', 'exit 69')
  reporter.tool('df', 'exit 1')
  expect(await reporter.report()).toMatchObject({ is_running: false, log: null, queue: null, spool: null })
})

test('any bytes and any number of tests give a valid report that counts what is left out', async () => {
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => (byte === 10 ? 92 : byte)))
  const lines = Array.from({ length: 1100 }, (_, at) => [
    ...arrival(`A${at}`, at),
    attempt('smtp', `A${at}`, scout, 'none', `deferred (${bytes.toString('latin1').replace('@', '')})`),
  ])
  const reporter = withLog()
  reporter.write('var/log/mail.log', Buffer.from(lines.flat().join('\n'), 'latin1'))
  const { tests, omitted } = await reporter.report()
  expect(tests.length + omitted).toBe(1100)
  expect(tests[0]?.incoming?.response).toMatch(/ !"#.*XYZ\[\\]\^/)
})
