/** Servers with outdated TLS: explained without `legacy_tls`, and accepted with it. */
import { execFileSync } from 'node:child_process'
import { getDiffieHellman } from 'node:crypto'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { createServer, type TlsOptions } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { checkAt } from '../../support/probe/check-service.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'

const modern = makeCertificate('localhost')

function withShortKey() {
  const line = 'req -x509 -newkey rsa:1024 -nodes -keyout - -subj /CN=localhost'
  const both = execFileSync('openssl', line.split(' '), { encoding: 'utf8', stdio: 'pipe' })
  return { key: both, cert: both.slice(both.indexOf('-----BEGIN CERTIFICATE')) }
}

/** Oakley group 2 in DER: a sequence of the prime and the generator 2. */
function shortGroup(): string {
  const der = Buffer.from(`30818702818100${getDiffieHellman('modp2').getPrime('hex')}020102`, 'hex')
  return `-----BEGIN DH PARAMETERS-----\n${der.toString('base64')}\n-----END DH PARAMETERS-----\n`
}

test.skipIf(modern === undefined).each<[string, RegExp, () => TlsOptions]>([
  ['TLS 1.0', /older than 1\.2/, () => ({ ...modern, minVersion: 'TLSv1', maxVersion: 'TLSv1' })],
  [
    'Diffie-Hellman of 1024 bits',
    /Diffie-Hellman key/,
    () => ({ ...withShortKey(), maxVersion: 'TLSv1.2', ciphers: 'EDH:@SECLEVEL=0', dhparam: shortGroup() }),
  ],
  ['RSA of 1024 bits', /short key/, withShortKey],
])('%s', async (_, explanation, make) => {
  const options = { ciphers: 'DEFAULT:@SECLEVEL=0', ...make() }
  const server = createServer(options, (socket) => socket.on('error', () => {}).end('+OK ready\r\n'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const target = { port: (server.address() as AddressInfo).port, tls: 'implicit', ca: options.cert }
  const { verdict } = await checkAt('pop3', target)
  expect(verdict).toMatch(explanation)
  expect(verdict).toMatch(/^tls (?!.*ERR_).*legacy_tls/)
  expect((await checkAt('pop3', { ...target, legacy_tls: true })).verdict).toBe('ok')
})
