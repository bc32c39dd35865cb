import { expect, test } from 'vitest'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { parseHostName } from '../../../coordinator/settings/host-name.ts'

test.each([
  [' Scout.Example.NET. ', 'scout.example.net'],
  ['"https://scout.example.net/"', 'scout.example.net'],
  ['Bücher.example', 'xn--bcher-kva.example'],
])('%j is the name %s', (typed, name) => expect(parseHostName(typed)).toBe(name))

test.each([
  ['', 'is empty'],
  ['192.0.2.1', 'is an IP address'],
  ['http://192.0.2.1:8080', 'is an IP address'],
  ['2001:db8::1', 'is an IP address'],
  ['[2001:db8::1]:443', 'is an IP address'],
  ['scout.example:8443', 'has a port'],
  ['https://scout.example/scout', 'has a path'],
  ['*.example.net', 'is a wildcard'],
  ['scout', 'has no domain'],
  ['ann@scout.example', 'has an @'],
  ['a.example, b.example', 'is a list'],
  ['..', 'is not made of letters'],
  ['my_host.example', 'is not made of letters'],
])('%j is refused, because it %s', (typed, cause) => expect(() => parseHostName(typed)).toThrow(cause))

const named = (more = {}) => readCoordinatorConfig({ MAILSCOUT_HOST_NAME: 'scout.example', ...more })

test('the name gives the public URL, and never the other way round', () => {
  expect(named()).toMatchObject({ publicUrl: 'https://scout.example', hasPublicUrl: true })
  expect(named({ PUBLIC_URL: 'https://Scout.example:8443/' }).publicUrl).toBe('https://scout.example:8443')
  expect(readCoordinatorConfig({ PUBLIC_URL: 'https://scout.example' }).https).toBeNull()
})

test.each([
  [{ PUBLIC_URL: 'http://scout.example' }, 'remove PUBLIC_URL'],
  [{ PUBLIC_URL: 'https://scout.example/scout' }, 'remove PUBLIC_URL'],
  [{ PUBLIC_URL: 'https://other.example' }, 'remove PUBLIC_URL'],
  [{ PORT: '80' }, 'PORT is 80, which MAILSCOUT_HOST_NAME needs'],
  [{ MAILSCOUT_HTTPS_PORTS: '8443' }, 'must be two ports'],
  [{ MAILSCOUT_ACME_URL: 'http://ca.example' }, 'must be the https:// address'],
])('a name with %j is refused', (more, message) => expect(() => named(more)).toThrow(message))
