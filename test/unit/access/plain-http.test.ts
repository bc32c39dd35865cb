import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { greeting } from '../../../bin/serve/greeting.ts'
import { linksOf, maySignInFrom } from '../../../coordinator/api/access/plain-http/peer.ts'
import type { RunningCoordinator } from '../../../coordinator/app.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { checkout } from '../../support/checkout.ts'

const links = linksOf(['192.0.2.10/28', '2001:db8:1::2/64', '2001:db8:2::2/128', '198.51.100.9/32', null])
const passes = (peer: string, environment = {}) =>
  maySignInFrom(peer, readCoordinatorConfig(environment), () => links)

test.each([
  ['loopback', true, ['127.0.0.1', '::1', '::ffff:127.0.0.1']],
  ['private', true, ['10.1.2.3', '172.17.0.1', '::ffff:192.168.1.5', 'fd7a:115c::1', '100.101.102.103']],
  ['link-local', true, ['169.254.1.1', 'fe80::1%eth0']],
  ['on a link', true, ['192.0.2.1', '::ffff:192.0.2.15', '2001:db8:1::9', '2001:db8:2::9', '198.51.100.9']],
  ['next to a link', false, ['192.0.2.16', '2001:db8:1:1::2', '198.51.100.8']],
  ['public', false, ['203.0.113.9', '::ffff:203.0.113.9', '172.32.0.1', '2001:db8::1%eth0']],
  ['translated', false, ['64:ff9b::10.0.0.1', '2002:a00:1::1']],
  ['unknown', false, ['']],
])('a peer that is %s may sign in: %s', (_, expected, peers) => {
  expect(peers.filter((peer) => passes(peer) !== expected)).toEqual([])
})

test.each([
  [{ PUBLIC_URL: 'http://203.0.113.5:8080' }, '203.0.113.9', false],
  [{ MAILSCOUT_TRUSTED_PROXIES: '203.0.113.9' }, '::ffff:203.0.113.9', true],
  [{ MAILSCOUT_TRUSTED_PROXIES: '203.0.113.9' }, '203.0.113.10', false],
  [{ MAILSCOUT_TRUSTED_PROXIES: 'none' }, '10.0.0.1', true],
  [{ MAILSCOUT_ALLOW_HTTP_FROM: '203.0.113.0/24, 2001:db8::/48' }, '2001:db8::9', true],
  [{ MAILSCOUT_ALLOW_HTTP_FROM: '203.0.113.0/24' }, '198.51.100.1', false],
  [{ MAILSCOUT_ALLOW_HTTP_FROM: '::/0' }, '203.0.113.9', false],
  [{ MAILSCOUT_ALLOW_HTTP_FROM: 'anywhere' }, '203.0.113.9', true],
  [{ MAILSCOUT_ALLOW_HTTP_FROM: 'Anywhere' }, '2001:db8::9', true],
])('with %j, %s may sign in: %s', (environment, peer, expected) => {
  expect(passes(peer, environment)).toBe(expected)
})

test.each(['on', 'office.example', '10.0.0.0/33'])('MAILSCOUT_ALLOW_HTTP_FROM=%s is refused', (value) => {
  expect(() => passes('', { MAILSCOUT_ALLOW_HTTP_FROM: value })).toThrow('must be anywhere, or addresses')
})

test.each([
  ['http://localhost:8080', {}, 'http://localhost:8080', '8080:localhost:8080'],
  ['http://203.0.113.5:8080', {}, 'http://localhost:8080', '8080:localhost:8080'],
  ['http://scout.example.net', { PORT: '80' }, 'http://localhost:8080', '8080:localhost:80'],
  ['http://[2001:db8::5]:8080', { HOST: '2001:db8::5' }, 'http://localhost:8080', '8080:[2001:db8::5]:8080'],
  ['http://203.0.113.5', { MAILSCOUT_ALLOW_HTTP_FROM: 'anywhere' }, 'http://203.0.113.5', undefined],
  ['http://192.168.1.5:8080', {}, 'http://192.168.1.5:8080', undefined],
  ['https://scout.example.net', {}, 'https://scout.example.net', undefined],
])('for %s with %j, the link leads to %s through the tunnel %s', (publicUrl, environment, base, tunnel) => {
  const running = { publicUrl, signInToken: 'token' } as RunningCoordinator
  const text = greeting(readCoordinatorConfig(environment), running)
  expect([/(\S+)\/#link=/.exec(text)?.[1], /ssh -L '?([^\s']+)/.exec(text)?.[1]]).toEqual([base, tunnel])
  expect(text).not.toContain("host's name")
})

test('containers publish the plain port only on loopback, because Docker can hide the peer', () => {
  const files = ['README.md', 'Dockerfile', '*.yml', 'deploy/**/*.yml', 'docs/**/*.md']
  const published = globSync(files, { cwd: checkout }).flatMap((file) =>
    [
      ...readFileSync(join(checkout, file), 'utf8').matchAll(
        /(?:-p |--publish[ =]|ports:\s[\s["-]*)(\S*8080)/g,
      ),
    ].map(([, ports]) => ports),
  )
  expect(new Set(published)).toEqual(new Set(['127.0.0.1:8080:8080']))
})
