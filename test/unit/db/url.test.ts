/** Connection URLs as providers hand them out. */
import { expect, test } from 'vitest'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { describeAddress } from '../../../coordinator/store/db/connection.ts'
import { readDatabaseUrl } from '../../../coordinator/store/db/driver/dial/url.ts'

const configured = (DATABASE_URL: string, more = {}) =>
  readDatabaseUrl(readCoordinatorConfig({ DATABASE_URL, ...more }).databaseUrl ?? '')

test.each([
  ['postgres://u:secret@db/m', 'db:5432 (database m)'],
  ['postgresql://u:secret@a:5433,b,c:6432/m', 'a:5433, b:5432, c:6432 (database m)'],
  ['postgres://u@[2001:db8::1]:5433,[::1]/m', '[2001:db8::1]:5433, [::1]:5432 (database m)'],
  ['postgres:///m?host=a,b&port=6432&password=secret', 'a:6432, b:6432 (database m)'],
  ['postgres://u@%2Frun%2Fpostgresql/my%20db', '/run/postgresql (database my db)'],
  ['postgres://u@/m?host=/run/postgresql', '/run/postgresql (database m)'],
  ['postgres://u@db', 'db:5432 (database u)'],
])('%s leads to %s', (url, described) => {
  expect(describeAddress(url)).toBe(described)
})

test.each([
  ['postgres://me%40server:p%40ss%2F%3F%23%25@db/m', { user: 'me@server', password: 'p@ss/?#%' }],
  ['postgres://u:a@b:c,d+e@db/m', { user: 'u', password: 'a@b:c,d+e' }],
  ['postgres://db/m?user=me@server&password=a+b', { user: 'me@server', password: 'a+b' }],
  ['postgres://u@a/m', { target: 'any' }],
  ['postgres://u@a,b/m', { target: 'read-write' }],
  ['postgres://u@a,b/m?target_session_attrs=prefer-standby', { target: 'prefer-standby' }],
  ['postgres://u@a/m?options=-c+jit%3Don&connect_timeout=3', { options: '-c jit=on', connectMsMax: 3_000 }],
  ['postgres://u@a/m?prepare=false&max_lifetime=60', { driver: { prepare: false, max_lifetime: 60 } }],
])('%s means %o', (url, meaning) => {
  expect(configured(url)).toMatchObject(meaning)
})

test.each([
  ['', [true, false], 'nothing'],
  ['sslmode=disable', [false], 'nothing'],
  ['sslmode=allow', [false, true], 'nothing'],
  ['sslmode=require', [true], 'nothing'],
  ['sslmode=require&sslrootcert=ca.pem', [true], 'issuer'],
  ['sslmode=verify-ca&sslrootcert=ca.pem', [true], 'issuer'],
  ['sslmode=verify-ca', [true], 'issuer and name'],
  ['sslmode=verify-full', [true], 'issuer and name'],
  ['sslrootcert=system', [true], 'issuer and name'],
  ['sslmode=require&sslrootcert=system', [true], 'issuer and name'],
  ['channel_binding=require', [true], 'nothing'],
  ['ssl=true', [true], 'issuer and name'],
  ['sslmode=require&ssl=false', [true], 'nothing'],
])('with "%s", TLS is tried as %j and verifies %s', (query, attempts, verify) => {
  expect(configured(`postgres://u@db/m?${query}`).tls).toMatchObject({ attempts, verify })
})

test('parameters for other clients are dropped, and the rest are passed to the server', () => {
  const query = 'pgbouncer=true&supa=base-pooler.x&schema=public&gssencmode=disable&keepalives=1&work_mem=8MB'
  expect(configured(`postgres://u@db/m?${query}`).settings).toEqual({ work_mem: '8MB' })
})

test("libpq's variables fill in only what the URL leaves out", () => {
  const environment = { PGHOST: 'other', PGPORT: '6432', PGPASSWORD: 'a&b +', PGSSLMODE: 'verify-full' }
  expect(configured('postgres://u@db/m', environment)).toMatchObject({
    servers: [{ host: 'db', port: 6432 }],
    password: 'a&b +',
    tls: { verify: 'issuer and name' },
  })
})

test.each([
  ['mysql://u:secret@db/m', 'must look like'],
  ['host=db password=secret', 'must look like'],
  ['postgres://u:secret%@db/m', 'percent-encoded'],
  ['postgres://u:12/secret@db/m', 'percent-encoded'],
  ['postgres://u:12?secret@db/m', 'percent-encoded'],
  ['postgres://u:12#secret@db/m', 'percent-encoded'],
  ['postgres://u:a@secret/b@db/m', 'percent-encoded'],
  ['postgres://u:secret@db:99999/m', 'not between 1 and 65535'],
  ['postgres://u:secret@a,b,c/m?port=1,2', '3 hosts but 2 ports'],
  ['postgres://u:secret@db/m?sslmode=secret', 'invalid sslmode: use one of disable, allow'],
  ['postgres://u:secret@db/m?sslMode=require', 'unknown parameter sslMode'],
  ['postgres://u:secret@db/m?sslmode=disable&channel_binding=require', 'needs TLS'],
  ['postgres://u:secret@db/m?gssencmode=require', 'gssencmode: use sslmode=verify-full'],
  ['postgres://u:secret@db/m?require_auth=scram-sha-256', 'require_auth: use channel_binding=require'],
  ['postgres://u:secret@db/m?sslcrl=crl.pem', 'sslcrl but no sslrootcert'],
])('%s is refused without quoting its password', (url, text) => {
  expect(() => configured(url)).toThrow(new RegExp(`DATABASE_URL .*${text}`))
  expect(() => configured(url)).not.toThrow('secret')
})
