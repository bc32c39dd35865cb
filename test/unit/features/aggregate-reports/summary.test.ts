/** From reports to senders, their groups and fixes, and to the trends that warnings are based on. */
import { describe, expect, test } from 'vitest'
import { dayMs } from '../../../../common/durations.ts'
import { type Day, sumDay } from '../../../../coordinator/features/aggregate-reports/core/day.ts'
import { dateOf } from '../../../../coordinator/features/aggregate-reports/core/report.ts'
import { summarize } from '../../../../coordinator/features/aggregate-reports/core/summary.ts'
import { rejectionText } from '../../../../coordinator/features/aggregate-reports/core/text.ts'
import { findTrends } from '../../../../coordinator/features/aggregate-reports/core/trends.ts'
import { readDmarc } from '../../../../coordinator/features/aggregate-reports/flow/read/dmarc.ts'
import { readTls } from '../../../../coordinator/features/aggregate-reports/flow/read/tls.ts'
import {
  dmarcXml,
  hosts,
  type SampleRow,
  sendersOf,
  tlsJson,
} from '../../../support/samples/aggregate-reports.ts'

const domain = 'acme.example'
const firstMs = Date.UTC(2026, 10, 1)
const { server, invoicer, forwarder, newsletter, forger } = sendersOf()
const names: Record<string, string> = {
  ...hosts,
  '192.0.2.80': 'mail-a.google.com',
  '192.0.2.81': 'mail-b.google.com',
  '192.0.2.90': 'static.90.2.0.192.cloud.example',
  '192.0.2.91': 'static.91.2.0.192.cloud.example',
}

type Sessions = { passed: number; failed: number }

/** One entry for each day: DMARC rows, TLS sessions, or null for no report. */
const daysOf = (...days: (SampleRow[] | Sessions | null)[]): Day[] =>
  days.flatMap((day, n) => {
    if (day === null) return []
    const head = { dayMs: firstMs + n * dayMs }
    const reports = Array.isArray(day)
      ? readDmarc(dmarcXml(day, head))
      : readTls(tlsJson(day.passed, day.failed, head), '')
    const received = reports.map((one) => ({
      ...one,
      signer: 'x',
      trust: 'established' as const,
      received_ms: one.end_ms,
    }))
    return { date: dateOf(head.dayMs), sum: sumDay(domain, received, (address) => names[address] ?? null) }
  })

const groupsOf = (...rows: SampleRow[]) =>
  summarize(domain, daysOf(rows)).senders.map(({ group, name }) => `${group} ${name}`)
const botnet = (count: number, each: number) =>
  Array.from({ length: count }, (_, n) => forger(each, `10.0.${n >> 8}.${n & 255}`))
const google = (count: number): SampleRow => ({
  ...server(count),
  ip: '192.0.2.80',
  dkim: [domain, 'pass', 'g'],
})

const brokenGoogle = (count: number): SampleRow => ({
  ...google(count),
  dkim: [domain, 'fail', 'g'],
  spf: [domain, 'fail'],
})

describe('the summary', () => {
  test('groups addresses by service, and sets forwarded and forged mail apart', () => {
    const usual = [server(100), invoicer(20), invoicer(10, 'pass', '198.51.100.8'), forwarder(4), forger(50)]
    const summary = summarize(
      domain,
      daysOf(usual, [invoicer(30, 'fail'), forwarder(2, 'fail'), newsletter(9)]),
    )
    expect(summary.senders).toMatchObject([
      { group: 'own', name: 'mail.acme.example', messages: 100, failed: 0, problems: [] },
      {
        group: 'own',
        name: 'invoicer.example',
        addresses: ['198.51.100.7', '198.51.100.8'],
        failed: 30,
        last_passed_on: '2026-11-01',
        last_failed_on: '2026-11-02',
        problems: [{ code: 'dkim_invalid', fix: expect.stringContaining('inv._domainkey.acme.example') }],
      },
      { group: 'unconfirmed', name: 'Mailchimp', problems: [{ code: 'not_aligned' }] },
      { group: 'forwarded', name: 'university.example', messages: 6, failed: 2, problems: [] },
      { group: 'forged', name: '203.0.113.66', problems: [] },
    ])
    expect(rejectionText(summary).finding).toBe(
      'p=reject would have rejected 91 of 225 messages: 30 from your own senders, 9 from unconfirmed ' +
        'senders, 2 forwarded, 50 probably forged.',
    )
    expect(summary.days[1]).toMatchObject({ passed: 0, failed: { own: 30, unconfirmed: 9, forwarded: 2 } })
  })

  test("a provider's own mail is told from what it forwards, and from what strangers send through it", () => {
    const stranger: SampleRow = { ip: '192.0.2.80', count: 5, spf: ['stranger.example', 'pass'] }
    expect(groupsOf(google(9), invoicer(5), { ...invoicer(1), ip: '192.0.2.81' }, stranger)).toEqual([
      'own Google',
      'own invoicer.example',
      'unconfirmed Google',
      'forwarded Google',
    ])
  })

  test("the neighbor of a rented server is somebody else, and a reporter's word on forwarding counts", () => {
    const list = { ...forger(1), reason: 'mailing_list' }
    expect(groupsOf({ ...server(9), ip: '192.0.2.90' }, forger(5, '192.0.2.91'), list)).toEqual([
      'own static.90.2.0.192.cloud.example',
      'forwarded 203.0.113.66',
      'forged static.91.2.0.192.cloud.example',
    ])
  })

  test('without selectors, a service that passes by DKIM alone is still an own sender', () => {
    const rows = [server(9), invoicer(5)].map((row): SampleRow => ({ ...row, dkim: [domain, 'pass'] }))
    expect(groupsOf(...rows)).toEqual(['own mail.acme.example', 'own invoicer.example'])
  })

  test.each<[Partial<SampleRow>, string, boolean]>([
    [{ spf: [domain, 'pass'] }, 'spf_only', false],
    [{ spf: [domain, 'pass'], dkim: [domain, 'fail'] }, 'dkim_invalid', false],
    [{ spf: [domain, 'fail'] }, 'spf_failed', true],
    [{ spf: ['other.example', 'pass'] }, 'not_aligned', true],
    [{}, 'unauthenticated', true],
  ])('an own server with %j has the problem %s', (results, code, fails_dmarc) => {
    const [sender] = summarize(domain, daysOf([{ ip: '192.0.2.25', count: 3, ...results }])).senders
    expect(sender).toMatchObject({ group: 'own', problems: [{ code, fails_dmarc, messages: 3 }] })
  })

  test('a botnet is added up without losing a message or a small own sender', () => {
    const summary = summarize(domain, daysOf([...botnet(2000, 10), invoicer(1)]))
    expect(summary).toMatchObject({ messages: 20_001, groups: { forged: { messages: 20_000 } } })
    expect(summary.senders).toHaveLength(22)
    expect([summary.senders[0]?.name, summary.senders.at(-1)?.messages]).toEqual(['invoicer.example', 19_800])
  })
})

describe('a failing sender', () => {
  const failing = (...days: SampleRow[][]) =>
    findTrends(domain, daysOf(...days)).failing.map(({ sender }) => sender)
  const usual = [server(100), invoicer(20), google(20)]

  test('is named with its cause and first day, until it passes again', () => {
    const broken = [server(100), invoicer(20, 'fail', '198.51.100.8'), ...botnet(300, 50)]
    expect(findTrends(domain, daysOf(usual, broken, null, broken))).toMatchObject({
      failing: [
        { sender: 'invoicer.example', since: '2026-11-02', failed: 40, cause: { code: 'dkim_invalid' } },
      ],
      passing: ['mail.acme.example', 'Google'],
    })
    expect(failing(usual, broken, usual)).toEqual([])
    expect(failing(usual, broken, broken, broken, usual, broken)).toEqual(['invoicer.example'])
  })

  test('may be a provider whose records are gone, or a gateway that is not in SPF', () => {
    expect(failing(usual, [brokenGoogle(20)])).toEqual(['Google'])
    const gateway = (dkim: string): SampleRow => ({
      ...invoicer(300),
      dkim: [domain, dkim, 's1'],
      spf: [domain, 'fail'],
    })
    expect(failing([server(5), gateway('pass')], [server(5), gateway('fail')])).toEqual(['invoicer.example'])
  })

  test('may be one of two keys at a service, until a new key passes', () => {
    const news: SampleRow = { ...invoicer(500), dkim: [domain, 'pass', 'news'] }
    const days = [[news, invoicer(200)], [news, invoicer(200, 'fail')], [news]]
    expect(findTrends(domain, daysOf(...days))).toMatchObject({
      failing: [{ cause: { selector: 'inv' } }],
      passing: [],
    })
    expect(failing(...days, [news, { ...invoicer(200), dkim: [domain, 'pass', 'inv2'] }])).toEqual([])
  })

  test('may be a server that has changed its envelope domain', () => {
    const app = (spf: string): SampleRow => ({
      ip: '192.0.2.200',
      count: 9,
      spf: [spf, spf === domain ? 'pass' : 'none'],
    })
    expect(failing([app(domain)], [app('app.localdomain')])).toEqual(['192.0.2.200'])
  })

  test.each<[string, SampleRow[]]>([
    ['forged mail', [...usual, ...botnet(50, 100)]],
    ['forged mail on a day without own mail', [forger(500)]],
    [
      'forged mail through its own provider',
      [{ ip: '192.0.2.80', count: 500, spf: ['stranger.example', 'pass'] }],
    ],
    ['forged signatures beside its usual mail', [...usual, invoicer(500, 'fail')]],
    ['forged mail with its envelope through its own provider', [forger(500, '192.0.2.80')]],
    ['a list at its own provider', [{ ...forwarder(50), ip: '192.0.2.80', dkim: [domain, 'fail', 'g'] }]],
    ['a quiet day with a few forwarded messages', [brokenGoogle(8)]],
    ['a list that breaks signatures', [forwarder(50, 'fail')]],
    ['a service that never passed', [newsletter(50)]],
    ['a few failures', [invoicer(4, 'fail')]],
    [
      'one small receiver that reports first',
      [{ ...server(9), dkim: [domain, 'fail'], spf: [domain, 'fail'] }],
    ],
    ['broken DKIM while SPF passes', [{ ...server(100), dkim: [domain, 'fail', 's1'] }]],
  ])('is not %s', (_, day) => {
    expect(failing(usual, [...usual, forwarder(9)], day)).toEqual([])
  })
})

test('TLS failures last from their second day until two days have none', () => {
  const good = { passed: 100, failed: 1 }
  const bad = { passed: 50, failed: 50 }
  const tls = (...days: (Sessions | null)[]) => findTrends(domain, daysOf(...days)).tls
  expect([tls(good, bad), tls(bad, good, bad), tls(bad, bad, good, good)]).toEqual([null, null, null])
  const lasting = { since: '2026-11-02', mx: 'mx.acme.example', reason: 'certificate-expired', failed: 100 }
  expect([tls(good, bad, null, bad), tls(good, bad, bad, good)]).toMatchObject([lasting, lasting])
})

test('reports are overdue after four days, or after twice their longest pause', () => {
  const week = Array.from({ length: 7 }, () => [server(1)])
  const patienceOf = (...days: (SampleRow[] | null)[]) =>
    findTrends(domain, daysOf(...days)).rhythms.map(
      ({ last_ms, overdue_ms }) => (overdue_ms - last_ms) / dayMs,
    )
  expect(patienceOf(...week.slice(1))).toEqual([])
  expect(patienceOf(...week)).toEqual([4])
  expect(patienceOf(...week, null, null, null, null, ...week)).toEqual([10])
})
