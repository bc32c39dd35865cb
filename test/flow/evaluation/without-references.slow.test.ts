/** Three locations with a quorum of two, one monitor and no reference server. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { createInstallation } from '../../../coordinator/flow/monitors/installation.ts'
import { statedTimeToAlert } from '../../../coordinator/flow/monitors/time-to-alert.ts'
import { findMonitors } from '../../../coordinator/store/monitors/monitor-rows.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeEach(async () => {
  own = await freshDatabase()
})
afterEach(() => own?.drop())

const regions = ['eu', 'us', 'ap']
const host = 'mail.customer.example'
const monitors = {
  'an SMTP check': { kind: 'smtp', target: { host, port: 25, tls: 'none' } },
  'an IMAP check': { kind: 'imap', target: { host, port: 993, tls: 'implicit' } },
  'a round trip': {},
}
const silent = { stage: 'connect', mx: host, network_ok: true } as const
const refused = { ...silent, reason_code: 'connection_refused' } as const

async function failing(
  settings: object,
  outcome: Outcome,
  detail: ResultDetail,
  impairments: string[] = [],
): Promise<WatchedMonitor> {
  const monitor = await WatchedMonitor.create(own, { regions, settings })
  monitor.context.settings = testSettings({ operatorPhone: '+61400000000', references: [] })
  await own.admin`update probes set impairments = ${impairments}::text[],
    connected_at = now() - interval '1 day'`
  const results = [
    { outcome: 'ok' as const, agoS: 250 },
    ...[200, 5].map((agoS) => ({ outcome, detail, agoS })),
  ]
  for (const result of results) {
    for (const region of regions)
      await monitor.report(region, [{ tookS: 1, cause: 'open', ...result }], { controls: [] })
    await monitor.evaluate()
  }
  return monitor
}

const isDown = async (monitor: WatchedMonitor) => (await monitor.state()).decision === 'down'

test.each<[keyof typeof monitors, string, boolean, Outcome, ResultDetail]>([
  ['an SMTP check', 'is refused, and there is no peer', true, 'unreachable', refused],
  [
    'an SMTP check',
    'is refused, as by the peers',
    false,
    'unreachable',
    { ...refused, peer_check: 'unanswered' },
  ],
  [
    'an SMTP check',
    'times out while a peer answers',
    true,
    'unreachable',
    { ...silent, peer_check: 'passed' },
  ],
  ['an SMTP check', 'times out, and there is no peer', false, 'unreachable', silent],
  ['an IMAP check', 'times out while look-ups work', true, 'unreachable', silent],
  ['an IMAP check', 'times out without a look-up', false, 'unreachable', { stage: 'connect', mx: host }],
  ['an IMAP check', 'gets a wrong certificate', true, 'tls', { stage: 'tls', mx: host }],
  ['a round trip', 'finds no such domain', true, 'dns', { reason_code: 'no_such_server' }],
  ['a round trip', 'gets no reply while a peer replies', true, 'timeout', { peer_check: 'passed' }],
  ['a round trip', 'gets no reply, nor does a peer reply', false, 'timeout', { peer_check: 'unanswered' }],
])('%s %s: down is %s', async (kind, _what, expected, outcome, detail) => {
  expect(await isDown(await failing(monitors[kind], outcome, detail))).toBe(expected)
})

test.each([
  ['unanswered', true],
  ['stopped', false],
] as const)('the peers are %s, and then another domain passes: down is %s', async (peer_check, expected) => {
  const monitor = await failing({}, 'unreachable', { ...silent, peer_check })
  const other = await WatchedMonitor.create(own, {
    regions,
    settings: { target: { address: 'scout@other.example' } },
    probes: regions.map((region) => monitor.probe(region)),
  })
  for (const region of regions)
    await other.report(region, [{ outcome: 'ok', cause: 'open', agoS: 2, tookS: 1 }], { controls: [] })
  await monitor.evaluate()
  expect(await isDown(monitor)).toBe(expected)
})

test('a DNS failure may be a dead resolver unless the result says otherwise', async () => {
  expect(await isDown(await failing({}, 'dns', {}))).toBe(false)
})

test.each([
  ['unanswered', [], true],
  ['stopped', [], false],
  ['unanswered', ['port_25_blocked'], false],
] as const)(
  'a quorum of one, the peer check %s, and the impairments %j: down is %s',
  async (peer_check, impairments, expected) => {
    const detail = { ...silent, peer_check }
    const monitor = await failing({ quorum: 1 }, 'unreachable', detail, [...impairments])
    expect(await isDown(monitor)).toBe(expected)
    const setup = { publicUrl: '', returnDomains: [], isDemo: false, unread: [] }
    const installation = await createInstallation(monitor.context, setup)()
    const rows = await findMonitors(monitor.sql, null, [monitor.id])
    const shown = rows.flatMap((row) => statedTimeToAlert(row, installation).locations)
    expect(shown.map(({ reason }) => reason === 'failed')).toEqual(regions.map(() => expected))
  },
)
