/** MTA-STS and DANE, with a policy host and an MX host on loopback. */
import { createHash, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { createSecureContext, getCACertificates, setDefaultCACertificates } from 'node:tls'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { type CheckSetting, checkAcme, soundDomain } from '../../support/probe/domain-check.ts'
import type { TestCertificate } from '../../support/servers/certificate.ts'
import { makeChain } from '../../support/servers/certificate-chain.ts'
import { type Table, testResolver } from '../../support/servers/resolver.ts'
import { type Step, scriptServer } from '../../support/servers/smtp-script-server.ts'

const chain = makeChain('mx.acme.test', 'mta-sts.acme.test')
const { root = '', intermediate = '', leaf = '', key = '' } = chain ?? {}
const trusted = { key, cert: leaf + intermediate }
const untrusted = selfSigned('other.test', systemRuntime)

const greeting = { say: '220 mx' }
const withTls = (certificate: TestCertificate): Step[] => [
  greeting,
  { expect: /^EHLO probe.test$/, say: '250-mx\r\n250 STARTTLS' },
  { expect: /^STARTTLS/, say: '220 go', tls: createSecureContext(certificate) },
  { expect: /^EHLO/, say: '250 mx' },
]
const withoutTls: Step[] = [greeting, { expect: /^EHLO/, say: '250 mx' }]

const policy = (mode: string, mx = '*.acme.test') =>
  `version: STSv1\nmode: ${mode}\nmx: ${mx}\nmax_age: 86400\n`
const sts: Table = {
  '_mta-sts.acme.test': { TXT: ['v=STSv1; id=1'] },
  'mta-sts.acme.test': { A: ['127.0.0.1'] },
}

const tlsa = (...TLSA: string[]): Table => ({ '_25._tcp.mx.acme.test': { TLSA } })
const keyOf = (pem: string) => new X509Certificate(pem).publicKey.export({ type: 'spki', format: 'der' })
const keyHash = (pem: string) => createHash('sha256').update(keyOf(pem)).digest('hex')
const stale = `3 1 1 ${'ab'.repeat(32)}`

type World = {
  table?: Table
  signed?: string[]
  smtp?: Step[]
  web?: { status?: number; type?: string; body?: string; certificate?: TestCertificate }
  setting?: CheckSetting
}

async function check({ table, signed = ['acme.test'], smtp = withTls(trusted), web = {}, setting }: World) {
  const { status = 200, type = 'text/plain; charset=utf-8', body = policy('enforce') } = web
  await using resolver = await testResolver({ ...soundDomain(), ...table }, signed)
  await using mx = await scriptServer(smtp)
  let fetches = 0
  await using https = createServer(web.certificate ?? trusted, (_, response) =>
    response.writeHead(status, { 'content-type': type, location: '/moved' }).end(body),
  ).on('connection', () => fetches++)
  await once(https.listen(0, '127.0.0.1'), 'listening')
  const servers = { smtp: mx.port, https: (https.address() as AddressInfo).port, ca: root }
  const report = await checkAcme(resolver, { servers, ...setting })
  if (mx.connections() > 0) await mx.closed
  return { ...report, visits: mx.connections(), commands: mx.received, fetches }
}

describe.skipIf(chain === undefined)('MTA-STS and DANE', () => {
  const authorities = getCACertificates()
  beforeAll(() => setDefaultCACertificates([root]))
  afterAll(() => setDefaultCACertificates(authorities))

  test('without a policy or TLSA records, no host is contacted', async () => {
    expect(await check({})).toMatchObject({ visits: 0, fetches: 0 })
  })

  test('both checks share one SMTP session, which ends with QUIT', async () => {
    const { having, visits, commands, records } = await check({
      table: { ...sts, ...tlsa(stale, `3 1 1 ${keyHash(leaf)}`) },
    })
    expect(having('good')).toEqual(['dnssec', 'mx', 'spf', 'dmarc', 'mta_sts', 'dane'])
    expect(visits).toBe(1)
    expect(commands).toEqual(['EHLO probe.test', 'STARTTLS', 'EHLO probe.test', 'QUIT'])
    expect(records).toContainEqual({
      kind: 'mta_sts_policy',
      name: 'https://mta-sts.acme.test/.well-known/mta-sts.txt',
      values: ['max_age: 86400', 'mode: enforce', 'mx: *.acme.test'],
    })
  })

  test('what the address policy or a blocked port forbids is unknown, and is not tried', async () => {
    const table = { ...sts, ...tlsa(stale) }
    const forbidden = await check({ table, setting: { policy: createAddressPolicy() } })
    expect(forbidden).toMatchObject({ visits: 0, fetches: 0 })
    const blocked = await check({ table, setting: { port25Blocked: true } })
    expect(blocked.visits).toBe(0)
    const busy = await check({ table, smtp: [{ say: '421 busy' }] })
    for (const { having } of [forbidden, blocked, busy])
      expect(having('unknown')).toEqual(['mta_sts', 'dane'])
  })

  test('a host without STARTTLS is one bad result, and so is one without an address', async () => {
    const table = { ...sts, ...tlsa(stale) }
    expect((await check({ table, smtp: withoutTls })).having('bad')).toEqual(['mta_sts'])
    const gone = { ...sts, 'acme.test': { MX: ['10 mx.acme.test', '20 gone.test'] } }
    expect((await check({ table: gone })).having('bad')).toEqual(['mx'])
  })

  test('at most five hosts are contacted', async () => {
    const MX = Array.from({ length: 9 }, (_, at) => `${at} mx${at}.acme.test`)
    const table = { ...sts, 'acme.test': { MX }, '*.acme.test': { A: ['127.0.0.1'] } }
    expect((await check({ table, smtp: withoutTls })).visits).toBe(5)
  })

  const record = (...TXT: string[]) => ({ table: { '_mta-sts.acme.test': { TXT } } })

  test.each<[string, World, RegExp]>([
    [
      'a missing MX',
      { web: { body: policy('enforce', 'old.acme.test') } },
      /^bad mta_sts_mx_missing.*mx.acme/,
    ],
    ['the same in testing', { web: { body: policy('testing', '*.test') } }, /^bad mta_sts_testing_fails/],
    ['the mode none', { web: { body: policy('none') } }, /^absent mta_sts_missing/],
    ['an untrusted MX', { smtp: withTls(untrusted) }, /^bad mta_sts_tls.*self-signed/],
    ['a wrong mode', { web: { body: policy('on') } }, /^bad mta_sts_invalid.*mode line/],
    [
      'a malformed line',
      { web: { body: `${policy('enforce')}my key: 1\n` } },
      /^good partly_ignored.*Line 5.*"my key: 1"/,
    ],
    [
      'the same in the mode none',
      { web: { body: `${policy('none')}extension\n` } },
      /^absent.*mode none.*Line 5/,
    ],
    [
      'a second mode',
      { web: { body: `${policy('testing')}mode: enforce` } },
      /^good partly_ignored.*Line 5.*repeats/,
    ],
    [
      'a field in capitals',
      { web: { body: `${policy('enforce', 'a.test')}MX: mx.acme.test` } },
      /^bad.*Line 5.*lower case/,
    ],
    [
      'a byte order mark',
      { web: { body: `\ufeff${policy('enforce')}` } },
      /^bad mta_sts_invalid.*Line 1.*\\ufeff/,
    ],
    ['a valid extension', { web: { body: `${policy('enforce')}x-note: a b\r\n\n` } }, /^good: /],
    ['a redirect', { web: { status: 301 } }, /^bad mta_sts_invalid.*redirects/],
    ['no file', { web: { status: 404 } }, /^bad mta_sts_invalid.*404/],
    ['a web page', { web: { type: 'text/html' } }, /^bad mta_sts_invalid.*text\/html/],
    ['a huge file', { web: { body: policy('enforce').repeat(9000) } }, /^bad mta_sts_invalid.*64 KiB/],
    ['a huge line', { web: { body: `mx: a${' '.repeat(60_000)}a` } }, /^unknown/],
    ['a rate limit', { web: { status: 429 } }, /^unknown/],
    ['an untrusted policy host', { web: { certificate: untrusted } }, /^bad mta_sts_invalid.*self-signed/],
    ['no policy host', { table: { 'mta-sts.acme.test': {} } }, /^bad mta_sts_invalid.*no A or AAAA/],
    ['two records', record('v=STSv1; id=1', 'v=STSv1; id=2'), /^bad mta_sts_invalid.* 2 MTA-STS records/],
    ['a wrong id', record('v=STSv1; id=2026-01-01'), /^bad mta_sts_invalid/],
  ])('MTA-STS with %s', async (_, world, expected) => {
    expect((await check({ ...world, table: { ...sts, ...world.table } })).said('mta_sts')).toMatch(expected)
  })

  const later = { runtime: { ...systemRuntime, wallMs: () => systemRuntime.wallMs() + 9 * dayMs } }
  const anchor = (pem: string) => tlsa(`2 1 1 ${keyHash(pem)}`)
  const presenting = (cert: string) => withTls({ key, cert })

  test.each<[string, () => World, RegExp]>([
    ['a stale record', () => ({ table: tlsa(stale) }), /^bad dane_mismatch.*"3 1 1 [\da-f]{64}"/],
    ['an unsigned zone', () => ({ table: tlsa(stale), signed: [] }), /^absent dane_missing/],
    ['a failed look-up', () => ({ table: { '_25._tcp.mx.acme.test': { fault: 'servfail' } } }), /^unknown/],
    ['no STARTTLS', () => ({ table: tlsa(stale), smtp: withoutTls }), /^bad dane_no_tls/],
    ['unusable records', () => ({ table: tlsa(`1 1 1 ${keyHash(leaf)}`, '3 1 1 ab') }), /^bad dane_unusable/],
    [
      'usage 3 and an untrusted certificate for another name',
      () => ({ table: tlsa(`3 1 1 ${keyHash(untrusted.cert)}`), smtp: withTls(untrusted) }),
      /^good/,
    ],
    ['the intermediate as anchor', () => ({ table: anchor(intermediate) }), /^good/],
    ['an anchor that is not sent', () => ({ table: anchor(root) }), /^bad dane_mismatch/],
    ['an anchor published in full', () => ({ table: tlsa(`2 1 0 ${keyOf(root).toString('hex')}`) }), /^good/],
    [
      'a chain out of order',
      () => ({ table: anchor(root), smtp: presenting(leaf + root + intermediate) }),
      /^good/,
    ],
    [
      'an anchor that has issued nothing in the chain',
      () => ({ table: anchor(untrusted.cert), smtp: presenting(leaf + untrusted.cert) }),
      /^bad dane_mismatch/,
    ],
    [
      'an expired leaf',
      () => ({ table: anchor(intermediate), setting: later }),
      /^bad dane_certificate.*expired/,
    ],
    [
      'a leaf for another name',
      () => ({
        table: {
          'acme.test': { MX: ['10 mx2.acme.test'] },
          'mx2.acme.test': { A: ['127.0.0.1'] },
          '_25._tcp.mx2.acme.test': { TLSA: [`2 1 1 ${keyHash(intermediate)}`] },
        },
      }),
      /^bad dane_certificate.*another name/,
    ],
  ])('DANE with %s', async (_, world, expected) => {
    expect((await check(world())).said('dane')).toMatch(expected)
  })
})
