import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { clientOf } from '../../../coordinator/api/client-address.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'

const trusting = (setting: string) =>
  readCoordinatorConfig({ MAILSCOUT_TRUSTED_PROXIES: setting }).trustedProxies

test.each([
  ['203.0.113.9', '', '203.0.113.9'],
  ['203.0.113.9', '198.51.100.1', '203.0.113.9'],
  ['::ffff:203.0.113.9', '198.51.100.1', '203.0.113.9'],
  ['127.0.0.1', '', '127.0.0.1'],
  ['127.0.0.1', '198.51.100.1', '198.51.100.1'],
  ['::ffff:172.18.0.2', '192.0.2.1, 198.51.100.1', '198.51.100.1'],
  ['127.0.0.1', '198.51.100.1, 192.168.1.20', '192.168.1.20'],
  ['10.0.0.4', '198.51.100.1:50123', '198.51.100.1'],
  ['fd00::1', '[2001:DB8:0::1]:50123', '2001:db8::1'],
  ['::1', '[2001:db8::1]', '2001:db8::1'],
  ['::1', '2001:db8::1:443', '2001:db8::1:443'],
  ['::1', '::ffff:198.51.100.1', '198.51.100.1'],
  ['::1', '[::FFFF:c633:6401]:80', '198.51.100.1'],
  ['::1', 'fe80::1%a:b:c:d:e:f:g:h', 'fe80::1'],
  ['127.0.0.1', '198.51.100.1, unknown', '127.0.0.1'],
  ['127.0.0.1', '198.51.100.1,', '127.0.0.1'],
  ['127.0.0.1', '198.51.100.01', '127.0.0.1'],
  ['127.0.0.1', 'mail.example:80', '127.0.0.1'],
  ['', '198.51.100.1', 'unknown'],
])('by default, a request from %j forwarded for %j comes from %s', (peer, forwardedFor, address) => {
  expect(clientOf(peer, forwardedFor, trusting('')).address).toBe(address)
})

test.each([
  ['none', '127.0.0.1', '198.51.100.1', '127.0.0.1'],
  ['192.0.2.7', '127.0.0.1', '198.51.100.1', '127.0.0.1'],
  ['192.0.2.7', '::ffff:192.0.2.7', '198.51.100.1', '198.51.100.1'],
  ['::ffff:192.0.2.7', '192.0.2.7', '198.51.100.1', '198.51.100.1'],
  ['127.0.0.1, 192.0.2.0/24', '127.0.0.1', '203.0.113.9, 198.51.100.1,192.0.2.7:80', '198.51.100.1'],
  ['127.0.0.1 192.0.2.0/24', '127.0.0.1', '192.0.2.8, 198.51.100.1', '198.51.100.1'],
  ['127.0.0.1 192.0.2.0/24', '127.0.0.1', '198.51.100.1, junk, 192.0.2.7', '192.0.2.7'],
  ['127.0.0.1 192.0.2.0/24', '127.0.0.1', '192.0.2.8, 192.0.2.7', '192.0.2.8'],
  ['::1,2001:db8:f::/48', '::1', '198.51.100.1, [2001:db8:f::2]:443', '198.51.100.1'],
])('trusting %j, a request from %s forwarded for %j comes from %s', (setting, peer, header, address) => {
  expect(clientOf(peer, header, trusting(setting)).address).toBe(address)
})

test('nothing that a client puts into the header changes its address', async () => {
  const forged = fc.array(fc.oneof(fc.string(), fc.ipV4(), fc.ipV6(), fc.constant('127.0.0.1')))
  await fc.assert(
    fc.property(forged, fc.constantFrom('', '127.0.0.1'), (entries, setting) => {
      const header = [...entries, '198.51.100.1'].join(', ')
      return clientOf('127.0.0.1', header, trusting(setting)).address === '198.51.100.1'
    }),
  )
})

test('the addresses of one IPv6 /64 share their limits', () => {
  const networkOf = (peer: string) => clientOf(peer, '', trusting('')).network
  expect(networkOf('2001:db8::1:2:3:4')).toBe(networkOf('2001:0db8:0:0:5::'))
  expect(networkOf('2001:db8::1')).not.toBe(networkOf('2001:db8:0:1::1'))
})

test.each([
  ['proxy.example', 'not "proxy.example"'],
  ['10.0.0.0/33', 'not "10.0.0.0/33"'],
  ['none, 10.0.0.1', 'not "none"'],
  ['0.0.0.0/0', 'any client could choose its address'],
])('the setting %j is refused', (setting, reason) => {
  expect(() => trusting(setting)).toThrow(reason)
})
