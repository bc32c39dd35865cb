import { expect, test } from 'vitest'
import { outageCountsOf } from '../../../coordinator/core/alerting/mass-outage-hold.ts'
import { type Contacted, serverOf } from '../../../coordinator/core/monitors/servers.ts'

const relayed = { mx: 'smtp.example', address: '192.0.2.1', relay: 'smtp.example' }

test.each<[string, Omit<Contacted, 'port'>[] | Contacted[], string | null, string | null]>([
  [
    'a name of its own for a shared machine',
    [{ mx: 'Mail.acme.example.', address: '192.0.2.25' }],
    '192.0.2.25',
    'mail.acme.example',
  ],
  [
    'a provider',
    [{ mx: 'Acme.mail.protection.outlook.com', address: '198.51.100.7' }],
    'outlook.com',
    'outlook.com',
  ],
  [
    'two address families',
    [
      { mx: 'six.example', address: '2001:db8::1' },
      { mx: 'four.example', address: '203.0.113.9' },
    ],
    '203.0.113.9',
    'four.example',
  ],
  ['loopback', [{ mx: 'localhost', address: '127.0.0.1', port: 2525 }], '127.0.0.1 port 2525', null],
  ['loopback by name', [{ mx: 'mx.example', address: '::1' }], '::1 port 25', 'mx.example'],
  ['an address as the target', [{ mx: '192.0.2.25', address: '192.0.2.25' }], '192.0.2.25', null],
  ["the probe's relay, to a domain that was never checked", [relayed], null, null],
  [
    'a relay: the preferred MX',
    [{ ...relayed, domain_mx: ['10 backup.example', '5 MX2.example.', '5 mx3.example'] }],
    'mx2.example',
    'mx2.example',
  ],
  [
    'a relay to a provider',
    [{ ...relayed, domain_mx: ['0 acme.mail.protection.outlook.com'] }],
    'outlook.com',
    'outlook.com',
  ],
  ['a relay to a domain with a null MX', [{ ...relayed, domain_mx: ['0 .'] }], null, null],
  ['a DNS failure', [{}], null, null],
])('%s', (_, tests, server, server_name) => {
  expect(serverOf(tests.map((one) => ({ port: null, ...one })))).toEqual({ server, server_name })
})

test('many servers that fail at once are a large share, however many domains they have', () => {
  expect(outageCountsOf({ domains: 990, servers: 6 }, 1000)).toEqual({ failing: 6, watched: 16 })
  expect(outageCountsOf({ domains: 1, servers: 6 }, 10)).toEqual({ failing: 1, watched: 10 })
  expect(outageCountsOf({ domains: 5, servers: 5 }, 3)).toEqual({ failing: 5, watched: 5 })
})
