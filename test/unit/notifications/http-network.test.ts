/** The pure rules of outgoing HTTP. Nothing here connects. */
import { expect, test } from 'vitest'
import { proxyFor, readProxies } from '../../../common/http/proxies.ts'
import { addressesInHostsFile } from '../../../common/http/resolve.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import {
  addressError,
  directNetwork,
  literalRefusal,
  refusalOf,
} from '../../../coordinator/channels/http/network.ts'
import { retryAfterMs } from '../../../coordinator/channels/http/retry-after.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'

const allowing = (text: string) => readCoordinatorConfig({ MAILSCOUT_ALLOW_TARGETS: text }).network

test('a public address is allowed on any port except mail ports', () => {
  for (const port of [80, 443, 2586]) expect(addressError('93.184.216.34', port, directNetwork)).toBeNull()
  expect(addressError('2606:4700::1111', 443, directNetwork)).toBeNull()
  expect(addressError('93.184.216.34', 25, directNetwork)).toContain('port 25 is a mail port')
})

test.for([
  '10.1.2.3',
  '127.0.0.1',
  '0.0.0.0',
  '169.254.1.1',
  '100.64.0.1',
  '::1',
  'fd00::1',
  '::ffff:10.0.0.1',
  '64:ff9b::a00:1',
])('%s is blocked, and the message names the setting', (address) => {
  expect(addressError(address, 443, directNetwork)).toMatch(/not a public address.*allowed for alerts/)
})

test('MAILSCOUT_ALLOW_TARGETS allows its networks, but never a metadata service', () => {
  const network = allowing('10.1.0.0/16, 169.254.0.0/16')
  expect(addressError('10.1.2.3', 8065, network)).toBeNull()
  expect(addressError('10.2.2.3', 443, network)).not.toBeNull()
  expect(addressError('169.254.169.254', 80, network)).toContain('metadata service')
  expect(() => allowing('lab')).toThrow('MAILSCOUT_ALLOW_TARGETS must be networks')
})

test('a private host in a URL is recognised in any notation', () => {
  for (const host of ['localhost', 'a.LOCALHOST.', '2130706433', '0x7f.1', '[::ffff:127.0.0.1]']) {
    expect(literalRefusal(`http://${host}/`, directNetwork), host).not.toBeNull()
    expect(literalRefusal(`http://${host}/`, allowing('127.0.0.0/8')), host).toBeNull()
  }
  expect(literalRefusal('https://hooks.example/', directNetwork)).toBeNull()
})

test.for([
  ['', 'https://api.example/', true],
  ['*', 'https://api.example/', false],
  ['other.example, API.example', 'https://eu.api.example./', false],
  ['.api.example', 'https://api.example/', false],
  ['*.api.example', 'wss://eu.api.example/', false],
  ['api.example', 'https://myapi.example/', true],
  ['api.example:443', 'https://api.example/', false],
  ['api.example:8443', 'https://api.example/', true],
  ['10.0.0.0/8', 'https://10.2.3.4/', false],
  ['10.0.0.0/8', 'https://11.2.3.4/', true],
  ['fd00::/8', 'https://[fd00::5]/', false],
  ['[fd00::5]:8443', 'https://[fd00::5]:8443/', false],
  ['', 'https://localhost/', false],
  ['', 'https://127.8.0.1/', false],
  ['', 'https://[::1]/', false],
  ['', 'http://api.example/', false],
] as const)('NO_PROXY=%s: %s goes through HTTPS_PROXY: %s', ([no_proxy, url, isProxied]) => {
  const proxies = readProxies({ HTTPS_PROXY: 'proxy.example:3128', no_proxy })
  expect(proxyFor(new URL(url), proxies)?.origin).toBe(isProxied ? 'http://proxy.example:3128' : undefined)
})

test('a proxy of another kind is ignored with a warning that does not quote it', () => {
  expect(readProxies({ https_proxy: 'socks5://me:s3cret@proxy.example' })).toMatchObject({
    https: undefined,
    warnings: ['HTTPS_PROXY is ignored: it is not an http:// or https:// URL'],
  })
})

test('the hosts file gives every address of a name or alias', () => {
  const text = '# 10.0.0.9 chat\n10.0.0.1\tchat.corp Chat # old\nfd00::1 chat\n10.0.0.2 chatter'
  expect(addressesInHostsFile(text, 'chat')).toEqual(['10.0.0.1', 'fd00::1'])
})

test.for([
  ['120', 120_000],
  ['0.25', 250],
  ['Fri, 01 Jan 2027 00:00:30 GMT', 30_000],
  ['Fri Jan  1 00:00:30 2027', 30_000],
  ['Thu, 31 Dec 2026 00:00:00 GMT', 0],
  ['-5', null],
  ['soon 5', null],
  [undefined, null],
] as const)('Retry-After: %s', ([header, waitMs]) => {
  expect(retryAfterMs(header, Date.UTC(2027, 0))).toBe(waitMs)
})

test.each([
  ['http://ntfy.example', ['10.0.0.5', 'fd00::5', '93.184.216.34'], ['10.0.0.5', 'fd00::5']],
  ['http://ntfy.example', ['::ffff:a00:5'], ['10.0.0.5']],
  ['http://localhost', ['127.0.0.1', '::1'], ['127.0.0.1']],
  ['http://ntfy.example', ['10.0.0.5', 'fe80::1%eth0'], []],
  ['http://ntfy.example:25', ['93.184.216.34'], []],
])('for %s at %j, allowing %j is offered', (url, addresses, allowable) => {
  expect(refusalOf(new URL(url), addresses, directNetwork)?.allowable).toEqual(allowable)
  const network = { ...directNetwork, targets: createAddressPolicy(allowable) }
  expect(refusalOf(new URL(url), addresses, network) === null).toBe(allowable.length > 0)
})
