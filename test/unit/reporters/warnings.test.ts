/** Which reports open and clear a warning about the server. */
import { randomUUID } from 'node:crypto'
import { expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import type { Deferral, ServerReport, Spool } from '../../../common/wire/server-report.ts'
import { reconcile } from '../../../coordinator/core/warnings/reconcile.ts'
import { textOf, type Warning } from '../../../coordinator/core/warnings/warning.ts'
import {
  counted,
  deferral,
  providerCounts,
  queueOf,
  roomySpool,
  serverReport,
  surge,
} from '../../support/samples/server-reports.ts'

const hourS = 3600
const dayS = 24 * hourS
const gib = 2 ** 30

/** One report a minute. */
function warningsAfter(reports: Partial<ServerReport>[]): Warning<'reporter'>[] {
  let known: Warning<'reporter'>[] = []
  for (const [index, changes] of reports.entries()) {
    const now_ms = index * minuteMs
    const evidence = { now_ms, reported_ms: now_ms, listening_since_ms: 0, state: serverReport(changes) }
    known = reconcile('reporter', known, evidence, randomUUID)
  }
  return known
}

/** The texts of the warnings that are open after the last. */
function openAfter(...reports: Partial<ServerReport>[]): string[] {
  const known = warningsAfter(reports)
  expect(known.length, 'it has flapped').toBeLessThan(2)
  const open = known.filter(({ closed_ms }) => closed_ms === null)
  return open.map((warning) => textOf(warning, { now_ms: 0, mail_arrives: false }))
}

const queued = (...deferrals: Partial<Deferral>[]) => ({ queue: queueOf(...deferrals.map(deferral)) })
const spool = (changes: Partial<Spool>) => ({ spool: { ...roomySpool, ...changes } })
const times = <T>(count: number, one: T): T[] => Array.from({ length: count }, () => one)
const domains = (each: (n: number) => Partial<Deferral>) =>
  Array.from({ length: 20 }, (_, n) => ({ domain: `d${n}.example`, messages: 3, recipients: 3, ...each(n) }))
const refused = 'connect to relay.example[10.4.2.2]:587: Connection refused'

test('a provider that defers mail is named with its response', () => {
  expect(openAfter(queued({}, { domain: 'gmial.com', messages: 4, response: 'timed out' }))).toEqual([
    '312 messages for outlook.com deferred for up to 40 min: 451 4.7.650 The mail server has been ' +
      'temporarily rate limited. Run "postqueue -p" on mx1.acme.example to list them',
  ])
})

test('an old straggler does not hide a pile', () => {
  expect(openAfter(queued({ oldest_s: 4 * dayS }))).toHaveLength(1)
})

test('a dead smarthost opens one warning for all domains', () => {
  const each = (n: number) => ({ response: n % 2 ? `delivery temporarily suspended: ${refused}` : refused })
  expect(openAfter(queued(...domains(each)))).toEqual([
    expect.stringContaining('60 messages for d0.example and 19 other domains deferred'),
  ])
})

test('a count that leaves messages out says so', () => {
  const { queue } = queued(...domains(() => ({ response: refused })))
  expect(openAfter({ queue: { ...queue, deferred: 90 } })[0]).toMatch(/^At least 60 messages/)
})

test.each<[string, Partial<Deferral>[]]>([
  ['a few messages', [{ messages: 12, recipients: 12 }]],
  ['greylisting of a newsletter', [{ messages: 5000, oldest_s: 900 }]],
  ['a mistyped domain', [{ domain: 'gmial.com', messages: 60, recipients: 25, oldest_s: 4 * dayS }]],
  ['one dead mailbox', [{ messages: 900, recipients: 1 }]],
  ['full mailboxes', [{ recipients: 9, response: '452-4.2.2 The recipient is out of storage space' }]],
  ['old backscatter', domains(() => ({ messages: 15, oldest_s: 3 * dayS, response: 'Connection refused' }))],
  ['new backscatter', domains((n) => ({ response: `connect to d${n}.example: Connection timed out` }))],
])('no warning for %s', (_, deferrals) => {
  expect(openAfter(queued(...deferrals))).toEqual([])
})

test('a pile stays open while it shrinks, ages, is retried or cannot be seen', () => {
  const retried = { queue: { ...queueOf(), messages: 312 } }
  const partial = { queue: { ...queueOf(), is_partial: true } }
  for (const later of [
    times(20, queued({ messages: 40, recipients: 3, oldest_s: 4 * dayS })),
    [...times(9, retried), queued({})],
    times(20, { queue: null }),
    times(20, partial),
  ])
    expect(openAfter(queued({}), ...later)).toHaveLength(1)
})

test('a pile clears at once with the queue, and otherwise after ten minutes', () => {
  expect(openAfter(queued({}), queued({ messages: 12 }))).toEqual([])
  const usual = queued(
    { messages: 40, oldest_s: 120 },
    { domain: 'a.example', recipients: 1, response: 'no' },
  )
  expect(openAfter(queued({}), ...times(10, usual))).toEqual([])
})

test.each<[Partial<Spool>, string | null]>([
  [{ free_bytes: 5 * gib }, null],
  [{ free_bytes: 3 * gib }, 'is nearly full: 3.2 GB of 43 GB free, and mail is refused below 15 MB'],
  [{ free_bytes: 100 * gib, total_bytes: 4000 * gib }, null],
  [{ free_bytes: 9 * gib, needed_bytes: 10 * gib }, 'is full: 9.7 GB'],
  [{ free_inodes: 900 }, 'is nearly full: 900 inodes left'],
  [{ free_inodes: 0 }, 'is full: 0 inodes left'],
  [{ free_inodes: null }, null],
  [{ free_inodes: 7000, total_bytes: gib / 8, free_bytes: gib / 10 }, null],
])('a spool with %o', (changes, text) => {
  expect(openAfter(spool(changes))).toEqual(text === null ? [] : [expect.stringContaining(text)])
})

test('a spool at the threshold does not flap, and clears only when it is seen with room', () => {
  const wavering = [3.9, 4.2, 3.9, 4.5].map((free) => spool({ free_bytes: free * gib }))
  expect(openAfter(...wavering, { spool: null })).toHaveLength(1)
  expect(openAfter(...wavering, spool({ free_bytes: 6 * gib }))).toEqual([])
})

const outlook = (outcomes: string) =>
  counted({ providers: [providerCounts('google', '.....'), providerCounts('outlook', outcomes)] })

test('a provider that rejects mail is named with its response and the place to ask for removal', () => {
  expect(openAfter(outlook('..xxx'))).toEqual([
    'Outlook.com rejected mail from mx1.acme.example for 3 of the last 5 recipients: "550 5.7.1 ... block ' +
      'list (S3150)". Fix what the response names, and check that the server sends no spam. Then ask for ' +
      'removal at https://olcsupport.office.com',
  ])
})

test("a ban that Microsoft's form cannot lift has its own address", () => {
  const last_rejection = { response: '550 5.7.511 Access denied', age_s: 0, delivered_since: 0 }
  const providers = [{ ...providerCounts('microsoft_365', 'xxx'), last_rejection }]
  expect(openAfter(counted({ providers }))).toEqual([expect.stringMatching(/at delist@microsoft.com$/)])
})

test.each([{ rejected_recipients: 1 }, { rejected_messages: 1 }, { delivered: 5000 }])(
  'rejections with %o are no block',
  (changes) => {
    const counts = providerCounts('outlook', 'x'.repeat(50))
    expect(
      openAfter(counted({ providers: [{ ...counts, recent: { ...counts.recent, ...changes } }] })),
    ).toEqual([])
  },
)

test('only deliveries end a block', () => {
  const partly = outlook('xxxx...'.repeat(100))
  const undecided = [outlook('xxxxx'), counted(), {}, { traffic: null }, partly, outlook('xxxx.')]
  expect(openAfter(...undecided)).toHaveLength(1)
  expect(openAfter(...undecided, outlook('xxx..'))).toEqual([])
  expect(openAfter(...undecided, outlook(`${'.'.repeat(900)}x`))).toEqual([])
})

test('providers that are not in the list share one warning', () => {
  const providers = ['constructor', 'new_one', 'other'].map((id) => providerCounts(id, 'xxxxx'))
  expect(openAfter(counted({ providers }))).toEqual([expect.stringMatching(/^Smaller receivers/)])
})

test.each<[Partial<ServerReport>, string]>([
  [{}, "journalctl SYSLOG_FACILITY=2 | grep -E '83895134: (client|uid)='"],
  [{ log: '/var/log/mail.log' }, "zgrep -E '83895134: (client|uid)=' /var/log/mail.log*"],
  [{ system: 'exim', log: '/var/log/exim4/mainlog' }, "zgrep -E '83895134 <=' /var/log/exim4/mainlog*"],
])('a surge on %o has the command that finds the account', (server, command) => {
  expect(openAfter({ ...server, ...counted({ surges: [surge()] }) })[0]).toContain(`Run "${command}" there`)
})

test('each surge has a warning, up to a limit, which stays while larger ones fill the report', () => {
  const reports = Array.from({ length: 30 }, (_, n) =>
    counted({ surges: [surge({ id: `${n}` })], omitted_surges: 3 }),
  )
  expect(warningsAfter(reports).map(({ closed_ms }) => closed_ms)).toEqual(times(20, null))
  expect(openAfter(...reports.slice(0, 1))[0]).toContain('no room for 3 smaller surges')
})

const fault = { text: 'Connection refused', messages: 40, since_s: 900, age_s: 10 }

test.each([{ surges: [surge()] }, { open_filter: fault }, { broken_blocklist: fault }])(
  '%o outlasts an unreadable log, and ends with a report without it',
  (found) => {
    expect(openAfter(counted(found), { traffic: null })).toHaveLength(1)
    expect(openAfter(counted(found), counted())).toEqual([])
  },
)

test('the restart of a filter is no fault, however long ago the last message came', () => {
  expect(openAfter(counted({ open_filter: { ...fault, age_s: 840 } }))).toEqual([])
})
