/** TLS and logins against a real PostgreSQL. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { asAdministrator } from '../../../coordinator/store/db/database.ts'
import { TcpPostgres } from '../../support/database/tcp-postgres.ts'
import { makeCertificate } from '../../support/servers/certificate.ts'
import { makeChain } from '../../support/servers/certificate-chain.ts'

const chain = makeChain('localhost')
const client = makeCertificate('by_certificate')
const password = 'se@cret/ü?%'
const rules = `local all all trust
  hostssl all by_certificate all cert
  hostssl all tls_only all scram-sha-256
  hostnossl all plain_only all scram-sha-256
  host all by_scram all scram-sha-256
  host all by_md5 all md5
  host all by_text all password
  host all trusted all trust`

describe.skipIf(chain === undefined || client === undefined)('connecting', () => {
  let server: TcpPostgres
  beforeAll(async () => {
    if (chain === undefined || client === undefined) return
    server = await new TcpPostgres().start()
    const roles = ['by_certificate', 'tls_only', 'plain_only', 'by_scram', 'by_text', 'trusted']
    const create = (role: string) => `create role ${role} login password '${password}';`
    await server.administer(
      `${roles.map(create).join('')} set password_encryption = md5; ${create('by_md5')}`,
    )
    await server.stop()
    server.write({
      'server.crt': chain.leaf + chain.intermediate,
      'server.key': chain.key,
      'clients.crt': client.cert,
      'pg_hba.conf': rules,
    })
    const files = { root: chain.root, other: client.cert, cert: client.cert, key: client.key }
    for (const [name, text] of Object.entries(files)) writeFileSync(join(server.directory, name), text)
    await server.start({ ssl: 'on', ssl_ca_file: 'clients.crt' })
  })
  afterAll(() => server?.remove())

  /** `who` is user@host. `$` in the query is replaced by the folder that contains the files. */
  function outcome(who: string, query: string, secret = password): Promise<string> {
    const login = who.replace('@', `:${encodeURIComponent(secret)}@`)
    const address = `postgresql://${login}:${server.port}/postgres?${query.replaceAll('$', server.directory)}`
    return asAdministrator({ address, logger, runtime, waitMs: 0 }, async (sql) => {
      const [row] = await sql`select ssl from pg_stat_ssl where pid = pg_backend_pid()`
      return row?.ssl ? 'encrypted' : 'plain'
    }).catch((error: Error & { code: string }) => `${error.code} ${error.message}`)
  }

  test.each([
    ['by_scram@localhost', '', 'encrypted'],
    ['by_scram@localhost', 'sslmode=disable', 'plain'],
    ['by_scram@localhost', 'sslmode=allow', 'plain'],
    ['tls_only@localhost', 'sslmode=allow', 'encrypted'],
    ['plain_only@localhost', 'sslmode=prefer', 'plain'],
    ['by_scram@127.0.0.1', 'sslmode=require', 'encrypted'],
    ['by_scram@127.0.0.1', 'sslmode=verify-ca&sslrootcert=$/root', 'encrypted'],
    ['by_scram@localhost', 'sslmode=verify-full&sslrootcert=$/root', 'encrypted'],
    ['by_scram@localhost', 'sslmode=require&channel_binding=require', 'encrypted'],
    ['by_scram@localhost', 'sslmode=require&channel_binding=disable', 'encrypted'],
    ['by_md5@localhost', '', 'encrypted'],
    ['by_text@localhost', '', 'encrypted'],
    ['by_certificate@localhost', 'sslcert=$/cert&sslkey=$/key', 'encrypted'],
    ['by_scram@localhost', 'options=-c%20work_mem%3D8MB&application_name=it%27s', 'encrypted'],
  ])('%s with "%s" is %s', async (who, query, expected) => {
    expect(await outcome(who, query)).toBe(expected)
  })

  test('by an IPv6 address', async ({ skip }) => {
    const found = await outcome('by_scram@[::1]', '')
    skip(/EADDRNOTAVAIL|ENETUNREACH|EAFNOSUPPORT/.test(found), 'this machine has no IPv6')
    expect(found).toBe('encrypted')
  })

  test('with sslnegotiation=direct', async ({ skip }) => {
    const old = await server.administer(`select where current_setting('server_version_num')::int < 170000`)
    skip(old.length > 0, 'it needs PostgreSQL 17')
    expect(await outcome('by_scram@localhost', 'sslmode=require&sslnegotiation=direct')).toBe('encrypted')
  })

  test.each([
    ['by_scram@127.0.0.1', 'sslmode=verify-full&sslrootcert=$/root', /does not match certificate/],
    ['by_scram@localhost', 'sslmode=verify-ca&sslrootcert=$/other', /certificate/],
    ['by_scram@localhost', 'sslmode=require&sslrootcert=$/other', /certificate/],
    ['by_scram@localhost', 'sslrootcert=system', /certificate/],
    ['by_scram@localhost', 'sslrootcert=$/missing', /cannot read sslrootcert/],
    ['plain_only@localhost', 'sslmode=require', /no pg_hba.conf entry/],
    ['by_certificate@localhost', 'sslmode=require', /requires a valid client certificate/],
    ['by_md5@localhost', 'channel_binding=require', /demands channel_binding/],
    ['by_text@localhost', 'channel_binding=require', /demands channel_binding/],
    ['trusted@localhost', 'channel_binding=require', /demands channel_binding/],
    ['by_scram@localhost', 'colour=blue', /neither Mailscout nor PostgreSQL knows.*"colour"/],
  ])('%s with "%s" is refused', async (who, query, text) => {
    const found = await outcome(who, query)
    expect(found).toMatch(text)
    expect(found).toMatch(/^CONFIG_INVALID (?!.*cret)/)
  })

  test('a wrong password is refused, and not quoted', async () => {
    expect(await outcome('by_scram@localhost', '', 'secret')).toMatch(
      /^CONFIG_INVALID (?!.*secret).*password authentication failed/,
    )
  })

  test('a server without TLS is used only if the URL allows it', async () => {
    await server.stop()
    await server.start()
    expect(await outcome('by_scram@localhost', '')).toBe('plain')
    for (const query of ['sslmode=require', 'channel_binding=require'])
      expect(await outcome('by_scram@localhost', query)).toMatch(/^CONFIG_INVALID .*offers no TLS/)
  })
})
