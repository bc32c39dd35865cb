import type { IncomingMessage } from 'node:http'
import { describe, expect, test } from 'vitest'
import type { Reach } from '../../../common/wire/doctor.ts'
import type { Health } from '../../../common/wire/results.ts'
import { originOf } from '../../../coordinator/api/client-address.ts'
import { addressesOf, recordAddresses } from '../../../coordinator/core/fleet/probe-addresses.ts'
import { checkProbe } from '../../../coordinator/core/fleet/probe-checks/checks.ts'
import type { CheckFacts, Place } from '../../../coordinator/core/fleet/probe-checks/facts.ts'
import { suggestDomain } from '../../../coordinator/core/fleet/probe-checks/inbox-domain.ts'
import { defaultProxies } from '../../../coordinator/settings/trusted-proxies.ts'
import { sourceAddresses } from '../../../probe/doctor/names.ts'
import { healthy } from '../../support/probe/probe-parts.ts'
import { probeFact } from '../../support/samples/readiness-samples.ts'

const place = (name: string, more: Partial<Place> = {}): Place => ({
  id: name,
  name,
  region: name,
  asn: null,
  provider: null,
  addresses: [],
  return_domain: `${name}.probe.example`,
  ...more,
})
const asked = <T>(result: T) => ({ created_at: 900_000, is_running: false, error: null, result })
const reach = (outcome: Reach['outcome']) => ({ ...asked({ outcome }), from: 'us' })
const withMail = (mail_ago_s: number | null, more: Partial<Health> = {}): Health => ({
  ...healthy,
  inbox_source: { kind: 'listener' },
  traffic: { mail_ago_s, port_25_ago_s: 0 },
  ...more,
})
const ready: CheckFacts = {
  ...probeFact('eu'),
  built_in: null,
  now_ms: 1_000_000,
  return_address_since_ms: 1000,
  changed_ms: 1000,
  health: withMail(300),
  health_ms: 1_000_000,
  impairments: [],
  clock_offset_ms: 0,
  place: place('eu', { addresses: ['198.51.100.7', '2001:db8:1::7', '10.0.0.5'], provider: 'Cloud', asn: 1 }),
  others: [place('us', { addresses: ['10.0.0.5'] })],
  doctor: asked({ findings: [], port_25: 'open' }),
  reach: undefined,
}
const stuck = {
  source: 'central',
  setting_id: null,
  has_listener: true,
  certified_address: 'rt@eu.probe.example',
  wanted_address: null,
  problem: 'The probe cannot save its mail settings.',
  host_per_hour: null,
} as const
const unanswered = { peer_checks: { port_25: null, inbox: 'unanswered' as const, peers: [] } }

test.each<[string, Partial<CheckFacts>, string, RegExp]>([
  ['a probe that works', {}, 'ready', /^$/],
  ['a change since the last run', { changed_ms: 950_000 }, 'unchecked', /^$/],
  ['no answer', { doctor: asked(null) }, 'unchecked', /did not answer/],
  ['a clock that keeps it offline', { state: 'lost', impairments: ['clock_wrong'] }, 'not_ready', /clock/],
  ['an inbox that nothing has reached', { health: withMail(null) }, 'ready', /No mail has reached/],
  ['settings that it cannot use', { health: withMail(5, { mail: stuck }) }, 'not_ready', /cannot save/],
  ['a closed incoming port', { reach: reach('silent') }, 'not_ready', /us gets no connection/],
  ['mail that has arrived since', { reach: reach('silent'), health: withMail(5) }, 'ready', /^$/],
  ["another server's MX", { reach: reach('rejected') }, 'not_ready', /rejects rt@eu/],
  ['peers whose replies never arrive', { health: withMail(null, unanswered) }, 'not_ready', /No reply/],
  ['a wrong password', { impairments: ['inbox_failing'], inbox_detail: 'login' }, 'not_ready', /login/],
  [
    'an unused port 25',
    { return_address: null, return_domain: null, impairments: ['port_25_blocked'] },
    'service_checks_only',
    /no test/,
  ],
  [
    'a neighbor',
    { others: [place('us', { addresses: ['198.51.103.1'] })] },
    'ready',
    /us \(198.51.100.0\/22/,
  ],
  ['one by IPv6', { others: [place('us', { addresses: ['2001:db8:9::1'] })] }, 'ready', /2001:db8::\/32/],
  ['the same provider', { others: [place('us', { provider: 'cloud' })] }, 'ready', /share a network/],
  ['another AS number', { others: [place('us', { provider: 'cloud', asn: 2 })] }, 'ready', /^$/],
  ['the same AS number', { others: [place('us', { provider: 'cloud', asn: 1 })] }, 'ready', /^$/],
])('the next step for %s', (_, change, expected, text) => {
  const { status, next } = checkProbe({ ...ready, ...change })
  expect([status, next?.text ?? '']).toEqual([expected, expect.stringMatching(text)])
})

test('the suggested domain is free, and not below that of a mail provider', () => {
  const others = [place('eu'), place('local', { return_domain: 'provider.example' })]
  const second = place('Frankfurt 2', { region: 'eu' })
  expect(suggestDomain(second, others, ['provider.example', 'probe.example'])).toBe(
    'frankfurt-2.probe.example',
  )
  expect(suggestDomain(second, others, [])).toBe(null)
})

describe("a probe's addresses", () => {
  const of = (addresses: string[], uses_proxy = false, inDns: string[] = []) =>
    addressesOf({
      health: { network: { addresses, uses_proxy }, sending: { addresses: inDns, dkim: null } },
      link_address: '203.0.113.7',
    })

  test('are completed by the link behind NAT, but never by a proxy or a mistaken A record', () => {
    const behindNat = of(['10.0.0.5', '2001:db8::5'], false, ['192.0.2.99'])
    expect(behindNat).toEqual(['203.0.113.7', '2001:db8::5', '10.0.0.5'])
    expect(recordAddresses(behindNat)).toEqual(['203.0.113.7', '2001:db8::5'])
    expect(of(['192.0.2.21'])).toEqual(['192.0.2.21'])
    expect(of([':::'], true)).toEqual([])
  })

  test.each([
    ['127.0.0.1', { 'x-forwarded-for': '192.0.2.21' }, '192.0.2.21'],
    ['::ffff:192.0.2.21', {}, '192.0.2.21'],
    ['203.0.113.1', { 'x-forwarded-for': '192.0.2.21' }, null],
    ['127.0.0.1', { 'x-forwarded-for': '203.0.113.1', 'cdn-loop': 'cdn' }, null],
  ])('a link from %s with %j gives %s', (remoteAddress, headers, expected) => {
    const request = { headers, socket: { remoteAddress } } as IncomingMessage
    expect(originOf(request, defaultProxies)).toBe(expected)
  })
})

test('a new address of the host asks to be accepted, instead of blaming the inbox', () => {
  const mail = { ...stuck, source: 'host', wanted_address: 'new@eu.probe.example', problem: null } as const
  const health = withMail(5, { inbox_ok: false, mail })
  const { checks } = checkProbe({ ...ready, health, impairments: ['inbox_failing'] })
  expect(checks.map(({ status, remedy }) => [status, remedy])).toEqual([
    ['fault', expect.stringContaining('Accept')],
  ])
})

test.each([
  ['an inbox behind NAT with a wrong A record', ['11.0.0.1'], ['11.0.0.2'], ['11.0.0.2']],
  ['an inbox in a private network', ['10.0.0.5'], ['2a00::5'], ['10.0.0.5']],
  ['an inbox with a documentation address', ['192.0.2.1'], ['2a00::5'], []],
  ['the command on the host', ['11.0.0.1'], [], ['2a00::5']],
])('the addresses that need PTR and SPF, for %s', (_, named, seen, expected) => {
  const interfaces = ['10.0.0.5', '2a00::5']
  expect(sourceAddresses({ named, seen, interfaces, hasListener: true })).toEqual(expected)
})
