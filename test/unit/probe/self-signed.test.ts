import { createPrivateKey, X509Certificate } from 'node:crypto'
import { createSecureContext } from 'node:tls'
import { expect, it } from 'vitest'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

it.each(['eu.probe.example', 'x.example', `${'long.'.repeat(40)}probe.example`])(
  'a self-signed certificate for %s names it, is its own issuer and matches its key',
  (name) => {
    const runtime = new FakeRuntime()
    const { key, cert } = selfSigned(name, runtime)
    const certificate = new X509Certificate(cert)
    expect(certificate.checkHost(name)).toBe(name)
    expect(certificate.checkIssued(certificate)).toBe(true)
    expect(certificate.verify(certificate.publicKey)).toBe(true)
    expect(certificate.checkPrivateKey(createPrivateKey(key))).toBe(true)
    expect(certificate.validFromDate.getTime()).toBeLessThan(runtime.wallMs())
    expect(certificate.validToDate.getTime()).toBeGreaterThan(runtime.wallMs() + 365 * 86_400_000)
    expect(() => createSecureContext({ key, cert })).not.toThrow()
  },
)

it('no two self-signed certificates share a key', () => {
  const [one, other] = [1, 2].map(() => selfSigned('eu.probe.example', new FakeRuntime()))
  expect(one?.key).not.toBe(other?.key)
})
