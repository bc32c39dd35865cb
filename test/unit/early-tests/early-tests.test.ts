import { expect, test } from 'vitest'
import type { ServerReport } from '../../../common/wire/server-report.ts'
import { type Concerned, paceTests } from '../../../coordinator/core/early-tests/pace.ts'
import { signOfOutage, signOfReport } from '../../../coordinator/core/early-tests/signs.ts'
import type { CauseFacts } from '../../../coordinator/core/incidents/cause-facts.ts'
import { deferral, queueOf, roomySpool, serverReport } from '../../support/samples/server-reports.ts'

const hosting = { server: '192.0.2.25', server_name: 'mx.hosting.example' }
const stopped: CauseFacts = { code: 'no_connection', stage: 'connect' }
const deferred = (stage: string, response: string): CauseFacts => ({ code: 'deferred', stage, response })

test.each<[string, CauseFacts, boolean]>([
  ['a refused connection', stopped, true],
  ['a greeting that turns everybody away', deferred('banner', '421 4.3.2 Shutting down'), true],
  ['a dead milter', deferred('mail', '451 4.7.1 Service unavailable - try again later'), true],
  ['a full disk', deferred('mail', '452 4.3.1 Insufficient system storage'), true],
  [
    'the MX behind a relay',
    { code: 'relayed', finding: { source: 'mx', answer: stopped, is_certain: true } },
    true,
  ],
  ['a greeting that rejects all probes', { code: 'refuses_all', stage: 'banner' }, true],
  ["an account's sending limit", deferred('mail', '452 4.7.0 Sending limit reached'), false],
  ['a full mailbox', deferred('rcpt', '452 4.2.2 Mailbox full'), false],
  ['greylisting', deferred('rcpt', '450 4.7.1 Try later'), false],
  ['an unknown recipient', { code: 'unknown_address', stage: 'rcpt', response: '550 5.1.1 Unknown' }, false],
  ['a wrong password', { code: 'no_login', stage: 'auth' }, false],
  ['a login that fails for now', deferred('auth', '454 4.3.0 Try later'), false],
  ['mail that is accepted and never answered', { code: 'nothing' }, false],
])('an outage by %s is a sign for its server: %j, %s', (_, cause, isSign) => {
  expect(signOfOutage(hosting, cause) !== undefined).toBe(isSign)
})

test.each([
  { server: 'google.com', server_name: 'google.com' },
  { server: '192.0.2.7', server_name: 'mx0a-001.pphosted.com' },
  { server: '192.0.2.8', server_name: 'imap.fastmail.com' },
  { server: '192.0.2.9', server_name: 'smtp.sendgrid.net' },
  { server: null, server_name: null },
])('an outage at $server_name is no sign', (server) => {
  expect(signOfOutage(server, stopped)).toBeUndefined()
})

const milter = (age_s: number) => ({ problems: [{ part: 'milter' as const, text: 'refused', age_s }] })
const behind = (response: string, messages = 6) => ({ queue: queueOf(deferral({ response, messages })) })
const deadFilter = behind('connect to 127.0.0.1[127.0.0.1]:10024: Connection refused')
const queued = (messages: number, held = 0) => ({ queue: { ...queueOf(), messages, held } })

test.each<[string, Partial<ServerReport>, Partial<ServerReport>, string | undefined]>([
  ['a milter that has just died', {}, milter(8), 'reporter'],
  ['a milter that has been dead all along', milter(8), milter(8), undefined],
  ['an old complaint', {}, milter(600), undefined],
  ['a full disk', {}, { spool: { ...roomySpool, free_bytes: 1000 } }, 'reporter'],
  ['a stopped server', {}, { is_running: false }, 'reporter'],
  ['a stop beside a lasting complaint', milter(8), { ...milter(8), is_running: false }, 'reporter'],
  ['a dead transport', {}, { problems: [{ part: 'transport', text: 'refused', age_s: 5 }] }, 'stuck_queue'],
  ['a content filter that has just died', {}, deadFilter, 'stuck_queue'],
  ['the same a minute later', deadFilter, deadFilter, undefined],
  ['a provider that throttles', {}, behind('451 4.7.650 rate limited', 300), undefined],
  ['a full mailbox', {}, behind('host mx[private/dovecot-lmtp] said: 452 4.2.2 Mailbox is full'), undefined],
  ['mail that is put on hold', queued(40, 40), queued(46, 46), 'stuck_queue'],
  ['a queue that nothing works on', queued(6), queued(12), 'stuck_queue'],
  ['a newsletter that is being sent', queued(900), queued(400), undefined],
])('a report of %s', (_, before, now, kind) => {
  expect(signOfReport('id', serverReport(now), serverReport(before))?.kind).toBe(kind)
})

const monitorsOf = (customer_id: string, count: number, more: Partial<Concerned> = {}): Concerned[] =>
  Array.from({ length: count }, (_, at) => ({
    customer_id,
    monitor_id: `${customer_id}${at}`,
    server: 'one',
    is_stuck: false,
    ...more,
  }))

function turns(monitors: Concerned[], busyUntilMs = new Map<string, number>()): string[] {
  const paced = paceTests(monitors, busyUntilMs, 0)
  const byTurn = Map.groupBy(paced, ({ customer_id, due_ms }) => `${customer_id} at ${due_ms / 1000} s`)
  return [...byTurn].map(([name, { length }]) => `${length} of ${name}`)
}

test('customers take turns at a server, each with its monitors together, and other servers do not wait', () => {
  const elsewhere = monitorsOf('other', 4, { server: 'two' })
  expect(turns([...monitorsOf('large', 60), ...monitorsOf('small', 3), ...elsewhere])).toEqual([
    '3 of small at 0 s',
    '25 of large at 1.5 s',
    '25 of large at 14 s',
    '10 of large at 26.5 s',
    '4 of other at 0 s',
  ])
  expect(turns(monitorsOf('late', 2), new Map([['one', 30_000]]))).toEqual(['2 of late at 30 s'])
})

test('nothing is planned beyond ten minutes, and a stuck queue gets the tests of 25 monitors', () => {
  expect(paceTests(monitorsOf('huge', 20_000), new Map(), 0)).toHaveLength(1225)
  const stuck = ['a', 'b', 'c'].flatMap((name) => monitorsOf(name, 10, { is_stuck: true }))
  expect(turns(stuck)).toEqual(['10 of a at 0 s', '10 of b at 5 s', '5 of c at 10 s'])
})
