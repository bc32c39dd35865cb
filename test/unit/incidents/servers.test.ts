import { expect, test } from 'vitest'
import { fleetOf } from '../../../coordinator/core/fleet/fleet-guard.ts'
import { serverOf } from '../../../coordinator/core/servers.ts'

test.each([
  [
    'a name of its own for a shared machine',
    [{ mx: 'mail.acme.example', address: '192.0.2.25' }],
    '192.0.2.25',
  ],
  ['a provider', [{ mx: 'Acme.mail.protection.outlook.com', address: '198.51.100.7' }], 'outlook.com'],
  ['two address families', [{ address: '2001:db8::1' }, { address: '203.0.113.9' }], '203.0.113.9'],
  ['loopback', [{ address: '127.0.0.1', port: 2525 }], '127.0.0.1 port 2525'],
  ["the probe's relay", [{ address: '192.0.2.1', relay: 'smtp.example' }], null],
  ['a DNS failure', [{}], null],
])('%s', (_, tests, server) => {
  expect(serverOf(tests.map((one) => ({ port: null, ...one })))).toBe(server)
})

test('many servers that fail at once are a large share, however many domains they have', () => {
  expect(fleetOf({ domains: 990, servers: 6 }, 1000)).toEqual({ failing: 6, watched: 16 })
  expect(fleetOf({ domains: 1, servers: 6 }, 10)).toEqual({ failing: 1, watched: 10 })
})
