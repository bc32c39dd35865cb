import { domainToASCII } from 'node:url'
import { expect, test } from 'vitest'
import type { DiscoveredService } from '../../../common/wire/discovery.ts'
import { admitDiscovery, perCustomerHourMax } from '../../../coordinator/core/monitors/discovery/admission.ts'
import type { FleetProbe } from '../../../coordinator/core/monitors/discovery/fleet.ts'
import { propose } from '../../../coordinator/core/monitors/discovery/propose.ts'
import { inUnicode } from '../../../coordinator/core/text/international-domains.ts'
import { fleetProbe } from '../../support/samples/fleet.ts'

const ports = {
  25: 'mx',
  465: 'submission',
  587: 'submission',
  993: 'imap',
  143: 'imap',
  995: 'pop3',
} as const
type States = Partial<Record<keyof typeof ports, DiscoveredService['state']>>

function proposed(states: States, probe: Partial<FleetProbe> = {}) {
  const services = Object.entries(states).map(
    ([port, state]): DiscoveredService => ({
      role: ports[Number(port) as keyof typeof ports],
      host: 'mail.acme.example',
      port: Number(port),
      tls: port === '25' ? 'opportunistic' : 'implicit',
      sources: ['srv'],
      state,
      ms: 1,
    }),
  )
  const { proposals, advice } = propose(
    {
      subject: 'ann@acme.example',
      probe_id: 'eu',
      report: { id: '', services, private_addresses: [], notes: [] },
    },
    [fleetProbe(probe)],
  )
  return {
    // The check of the domain stands for its MX, unless it looks only at DNS.
    ticked: proposals.flatMap(({ recommended, monitor }) =>
      recommended && !('dns_only' in monitor.target) ? (monitor.target as DiscoveredService).port : [],
    ),
    roundTrip: proposals.find(({ role }) => role === 'roundtrip')?.status,
    advice: advice.map(({ code }) => code),
  }
}

test.each<[string, States, Partial<FleetProbe>, number[], string, string[]]>([
  [
    'one check for each role',
    { 25: 'ok', 465: 'ok', 587: 'ok', 993: 'ok', 995: 'ok' },
    {},
    [25, 465, 993],
    'untested',
    [],
  ],
  ['POP3 where IMAP fails', { 993: 'refused', 995: 'ok' }, {}, [995], 'untested', []],
  ['no untrusted certificate', { 993: 'untrusted' }, {}, [], 'untested', []],
  ['only port 25 times out', { 25: 'timeout', 993: 'ok' }, {}, [993], 'unavailable', ['port_25_blocked']],
  [
    'the same with a relay',
    { 25: 'timeout', 993: 'ok' },
    { has_relay: true },
    [993],
    'untested',
    ['port_25_blocked'],
  ],
  ['the whole host times out', { 25: 'timeout', 993: 'timeout' }, {}, [], 'untested', []],
  [
    'the probe knows of the block',
    { 25: 'timeout' },
    { port_25_blocked: true },
    [],
    'unavailable',
    ['port_25_blocked'],
  ],
  ['the block is over', { 25: 'ok' }, { port_25_blocked: true }, [25], 'untested', []],
  ['no return address', { 25: 'ok' }, { returns_mail: false }, [25], 'unavailable', ['no_return_mail']],
])('proposals for servers: %s', (_, states, probe, ticked, roundTrip, advice) => {
  expect(proposed(states, probe)).toEqual({ ticked, roundTrip, advice })
})

test('a discovery goes to a free probe, preferably with port 25, and has an hourly limit', () => {
  const idle = { running: 0, last_hour: 0 }
  const full = { id: 'full', running: 8, port_25_blocked: false }
  const blocked = { id: 'blocked', running: 0, port_25_blocked: true }
  expect(admitDiscovery(idle, [blocked, { ...full, id: 'open', running: 7 }])).toEqual({ probe_id: 'open' })
  expect(admitDiscovery(idle, [full, blocked])).toEqual({ probe_id: 'blocked' })
  expect(admitDiscovery(idle, [full])).toHaveProperty('refusal')
  expect(admitDiscovery({ ...idle, last_hour: perCustomerHourMax }, [blocked])).toHaveProperty('refusal')
})

test.each([
  'bücher.example',
  'mail.größe-zählt.example',
  '例え.テスト',
  'почта.рф',
  'مثال.example',
  'हिन्दी.example',
])('%s is shown as typed', (domain) =>
  expect(inUnicode(`xn--a@${domainToASCII(domain)}`)).toBe(`xn--a@${domain}`),
)

test.each(['xn--', 'xn--acme-', 'xn--a', 'xn--99999999999999999999a', 'xn--bcher-kv', '2001:db8::1'])(
  '%s is not an international name, and is unchanged',
  (name) => expect(inUnicode(name)).toBe(name),
)

test.each([
  ['outlook.office365.com', 'oauth_required', 0, 'unavailable'],
  ['imap.gmail.com', 'app_password', 2, 'untested'],
  ['exchange.acme.example', undefined, 2, 'untested'],
])('a password is requested for %s only if one can work', (host, code, logins, mailbox) => {
  const imap: DiscoveredService = {
    role: 'imap',
    host,
    port: 993,
    tls: 'implicit',
    sources: [],
    state: 'ok',
    ms: 1,
  }
  const report = { id: '', services: [imap], private_addresses: [], notes: [] }
  const { proposals, advice } = propose({ subject: 'ann@acme.example', probe_id: 'eu', report }, [
    fleetProbe(),
  ])
  expect(advice[0]?.code).toBe(code)
  expect(proposals.flatMap((proposal) => proposal.logins)).toHaveLength(logins)
  expect(proposals.find(({ role }) => role === 'mailbox')?.status).toBe(mailbox)
})
