/**
 * No connection hands its secret to a server without TLS, or to one with an untrusted certificate, unless the
 * user has chosen so for that connection.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { errorMessage } from '../../../common/errors.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { ask } from '../../support/database/tcp-postgres.ts'
import { accountLogins, agentLogins } from '../../support/secrets/account-logins.ts'
import { type Connection, queryOf, type Server, secret } from '../../support/secrets/connection.ts'
import { httpRequests } from '../../support/secrets/http-requests.ts'
import { monitorLogins } from '../../support/secrets/monitor-logins.ts'
import { expired, type TestCertificate } from '../../support/servers/certificate.ts'
import { dnsServer } from '../../support/servers/dns-server.ts'
import { secretSpy } from '../../support/servers/secret-spy.ts'

/** Self-signed and for another name, as the one that Debian makes for a new mail server. */
const certificate = selfSigned('snakeoil.example', systemRuntime)
const folder = mkdtempSync(join(tmpdir(), 'mailscout-secrets-'))
afterAll(() => rmSync(folder, { recursive: true }))

function trusting({ cert: ca }: TestCertificate) {
  const caFile = join(folder, 'ca.pem')
  writeFileSync(caFile, ca)
  return { ca, caFile }
}

async function attempt(
  { protocol, connect }: Connection,
  presented: TestCertificate | undefined,
  chosen: Partial<Server> = {},
) {
  const spy = await secretSpy(protocol, presented)
  const told = await (async () =>
    JSON.stringify(await connect({ host: '127.0.0.1', port: spy.port, ...chosen })))().catch(errorMessage)
  const outcome = spy.connections() === 0 ? `not tried: ${told}` : spy.hasHeard(secret) ? 'sent' : 'kept'
  return { outcome, told }
}
const outcomeOf = async (...given: Parameters<typeof attempt>) => (await attempt(...given)).outcome

const mailLogins = { ...monitorLogins, ...accountLogins(), ...agentLogins }

describe.each(Object.entries({ ...mailLogins, ...httpRequests }))('%s', (name, connection) => {
  test('keeps its secret from a server without TLS, unless the user chose none', async () => {
    expect(await outcomeOf(connection, undefined)).toBe('kept')
    expect(await outcomeOf(connection, undefined, { tls: 'none', verify_tls: false })).toBe('sent')
  })

  test('keeps its secret from a server with an untrusted certificate', async () => {
    expect(await outcomeOf(connection, certificate)).toBe('kept')
  })

  if (!(name in mailLogins)) return

  test('accepts any certificate if the user chose so, and still insists on STARTTLS', async () => {
    expect(await outcomeOf(connection, certificate, { verify_tls: false })).toBe('sent')
    expect(await outcomeOf(connection, undefined, { verify_tls: false })).toBe('kept')
  })

  test('accepts the certificate that the user trusts, until it expires, and no other', async () => {
    const other = selfSigned('snakeoil.example', systemRuntime)
    const old = expired('snakeoil.example')
    expect(await outcomeOf(connection, certificate, trusting(certificate))).toBe('sent')
    expect(await outcomeOf(connection, other, trusting(certificate))).toBe('kept')
    expect(await outcomeOf(connection, old, trusting(old))).toBe('kept')
  })
})

describe.each(Object.entries(accountLogins()))('%s', (name, connection) => {
  test('names the remedies', async () => {
    expect((await attempt(connection, undefined)).told).toMatch(/STARTTLS.*tls=none/)
    expect((await attempt(connection, certificate)).told).toMatch(/CA.*verify_tls=false/)
  })

  test('finds its server through MAILSCOUT_DNS', async () => {
    const dns = await dnsServer({ 'mail.spare.test': { A: ['127.0.0.1'] } })
    const resolving = accountLogins({ MAILSCOUT_DNS: dns.address })[name] ?? connection
    const outcome = await outcomeOf(resolving, certificate, { host: 'mail.spare.test', verify_tls: false })
    dns.close()
    expect(outcome).toBe('sent')
  })
})

describe('PostgreSQL', () => {
  const database = (options: Record<string, string>): Connection => ({
    protocol: 'postgres',
    connect: ({ host, port }) =>
      ask(`postgres://ann:${secret}@${host}:${port}/db${queryOf(options)}`, 'select'),
  })

  /** A test without root cannot listen on a public address, so the sockets only report one. */
  function bePublic(): void {
    const sockets = Socket.prototype as unknown as { _getpeername(): object }
    const spy = vi.spyOn(sockets, '_getpeername').mockReturnValue({ address: '203.0.113.5' })
    onTestFinished(() => spy.mockRestore())
  }

  test.each([
    ['without TLS', undefined, /sslrootcert.*sslmode=disable/],
    ['with an untrusted certificate', certificate, /sslrootcert.*sslmode=require/],
  ])('at a public address %s gets no password, and the error names both remedies', async (_, given, told) => {
    bePublic()
    const expected = { outcome: 'kept', told: expect.stringMatching(told) }
    expect(await attempt(database({}), given)).toEqual(expected)
  })

  test.each([
    ['disable', undefined],
    ['prefer', undefined],
    ['require', certificate],
  ])('at a public address obeys sslmode=%s', async (sslmode, given) => {
    bePublic()
    expect(await outcomeOf(database({ sslmode }), given)).toBe('sent')
  })

  test('at a public address needs the right name too, unless sslmode=verify-ca', async () => {
    bePublic()
    const sslrootcert = trusting(certificate).caFile
    const verifyCa = database({ sslrootcert, sslmode: 'verify-ca' })
    expect(await outcomeOf(database({ sslrootcert }), certificate)).toBe('kept')
    expect(await outcomeOf(verifyCa, certificate)).toBe('sent')
  })

  test('on this host or a private network needs no TLS', async () => {
    expect(await outcomeOf(database({}), undefined)).toBe('sent')
  })
})
