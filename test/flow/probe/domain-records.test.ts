/** The domain checks that need only DNS. */
import { generateKeyPairSync } from 'node:crypto'
import { expect, test } from 'vitest'
import { meaningOf } from '../../../common/deliverability/meaning.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'
import { type CheckSetting, checkAcme, soundDomain } from '../../support/probe/domain-check.ts'
import { type Table, testResolver } from '../../support/servers/resolver.ts'

async function check(changes: Table, setting: CheckSetting = {}) {
  await using resolver = await testResolver({ ...soundDomain(), ...changes })
  return await checkAcme(resolver, setting)
}

const times = <T>(count: number, make: (at: number) => T) =>
  Array.from({ length: count }, (_, at) => make(at))
const apex = (entry: Table[string]): Table => ({ 'acme.test': { ...soundDomain()['acme.test'], ...entry } })
const selectors = [{ domain: 'acme.test', selector: 's1' }]
/** Skips the delay before a SERVFAIL is retried, and leaves the timeouts unchanged. */
const withoutPause = {
  ...systemRuntime,
  setTimer: (ms: number, callback: () => void) => systemRuntime.setTimer(ms > 1000 ? ms : 0, callback),
}

test('a healthy domain has no bad result, and its records are reported', async () => {
  const { having, records, said } = await check({})
  expect(having('good')).toEqual(['mx', 'spf', 'dmarc'])
  expect(having('absent')).toEqual(['dnssec', 'mta_sts', 'tls_rpt', 'dane'])
  expect(said('spf')).toBe('good: SPF needs 1 of 10 look-ups.')
  expect(records).toEqual([
    { kind: 'mx', name: 'acme.test', values: ['10 mx.acme.test'] },
    { kind: 'spf', name: 'acme.test', values: ['v=spf1 mx -all'] },
    { kind: 'dmarc', name: '_dmarc.acme.test', values: ['v=DMARC1; p=reject'] },
    { kind: 'mta_sts', name: '_mta-sts.acme.test', values: [] },
    { kind: 'tls_rpt', name: '_smtp._tls.acme.test', values: [] },
  ])
})

test('a name that does not exist is absent everywhere', async () => {
  const { results, having } = await check({}, { domain: 'intern.acme.test', selectors })
  expect(having('absent')).toHaveLength(results.length)
})

test.each(['servfail', 'refused', 'silent'] as const)(
  '%s is unknown, and reports no record',
  async (fault) => {
    await using resolver = await testResolver({ '*.test': { fault } })
    const runtime = fault === 'silent' ? fastRuntime(100) : systemRuntime
    const { results, having, records } = await checkAcme(resolver, { selectors, runtime })
    expect(having('unknown')).toHaveLength(results.length)
    expect(records).toEqual([])
  },
)

test('at the time limit, unfinished checks are unknown and the others keep their results', async () => {
  const includes = times(10, (at) => `include:${at}.slow.test`).join(' ')
  const table = { ...soundDomain(), ...apex({ TXT: [`v=spf1 ${includes}`] }) }
  await using resolver = await testResolver({ ...table, '*.slow.test': { fault: 'silent' } })
  let expire = () => {}
  const setTimer = (ms: number, callback: () => void) => {
    if (ms > 30_000) expire = callback
    return systemRuntime.setTimer(ms, callback)
  }
  resolver.tamper = (response, asked) => {
    if (asked === 'TXT _dmarc.test') setImmediate(expire)
    return [response]
  }
  const { said } = await checkAcme(resolver, { runtime: { ...systemRuntime, setTimer } })
  expect(said('spf')).toBe('unknown: The TXT look-up of 0.slow.test did not finish in time.')
  expect(said('dmarc')).toMatch(/^good/)
})

test('broken signatures fail only the DNSSEC check, and only through a validating resolver', async () => {
  await using resolver = await testResolver({ ...soundDomain(), ...apex({ fault: 'bogus' }) })
  const { having, results, said } = await checkAcme(resolver, { selectors, runtime: withoutPause })
  expect(said('dnssec')).toMatch(/^bad dnssec_broken/)
  expect(having('unknown')).toHaveLength(results.length - 1)
  resolver.validates = false
  expect((await checkAcme(resolver)).having('unknown')).toEqual(['dnssec', 'dane'])
})

test('a transient SERVFAIL is not broken DNSSEC', async () => {
  await using resolver = await testResolver({ ...soundDomain(), ...apex({ fault: 'servfail' }) }, [
    'acme.test',
  ])
  resolver.tamper = (response, asked) => {
    if (asked === 'MX acme.test') resolver.table = soundDomain()
    return [response]
  }
  expect((await checkAcme(resolver, { runtime: withoutPause })).having('good')).toContain('dnssec')
})

test.each([
  [[], /^absent mx_missing/],
  [['0 .'], /^bad mx_null/],
  [['0 .', '10 mx.acme.test'], /^bad mx_unresolvable.*null MX/],
  [['10 mx.acme.test', '20 gone.acme.test'], /^bad mx_unresolvable.*host gone.acme.test/],
  [['10 192.0.2.1'], /^bad mx_all_unresolvable/],
  [['10 mx.acme.test', '20 failing.test'], /^unknown.*failing.test failed with SERVFAIL/],
])('MX %j', async (MX, expected) => {
  expect((await check({ ...apex({ MX }), 'failing.test': { fault: 'servfail' } })).said('mx')).toMatch(
    expected,
  )
})

const included: Table = {
  '*.ok.test': { TXT: ['v=spf1 ip4:192.0.2.0/24 -all'], A: ['192.0.2.1'] },
  'five.test': { TXT: [`v=spf1 ${times(4, (at) => `a:${at}.ok.test`).join(' ')} ~all`] },
  'open.test': { TXT: ['v=spf1 +all'] },
  'loop.test': { TXT: ['v=spf1 include:acme.test'] },
  'typo.test': { TXT: ['v=spf1 ip:192.0.2.1'] },
  'v6.test': { AAAA: ['2001:db8::1'] },
  'many.test': { MX: times(11, (at) => `10 ${at}.ok.test`) },
  'failing.test': { fault: 'servfail' },
}

test.each([
  ['other text', /^absent spf_missing/],
  ['v=spf1 mx -all|v=spf1 a -all', /^bad spf_duplicate.* 2 SPF records/],
  ['v=spf1 include:five.test include:five.test -all', /^good: SPF needs 10 of 10/],
  ['v=spf1 ip4:127.0.0.1 mx include:five.test redirect=five.test', /^bad spf_too_many_lookups.* 11 look-ups/],
  ['v=spf1 mx -all include:gone.test redirect=gone.test', /^good partly_ignored: SPF needs 1 of/],
  ['v=spf1 mx -all ip4:192.0.2', /^bad spf_invalid.*"ip4:192.0.2"/],
  ['v=spf1 mx\u00a0-all', /^bad spf_invalid.*mx\\u00a0-all/],
  ['v=spf1 redirect=a.ok.test redirect=b.ok.test', /^bad spf_invalid.*more than one/],
  ['v=spf1 a:a.gone.test mx:b.gone.test -all', /^good/],
  ['v=spf1 a:a.gone.test/24 mx:b.gone.test exists:c.gone.test -all', /^bad spf_void_lookups.* 3 look-ups/],
  ['v=spf1 a:v6.test a:v6.test//64 a:v6.test/24//64 -all', /^good/],
  ['v=spf1 include:gone.test -all', /^bad spf_broken_term.*leads to no SPF record/],
  ['v=spf1 include:loop.test -all', /^bad spf_broken_term.*of loop.test.*leads back/],
  ['v=spf1 include:typo.test -all', /^bad spf_broken_term.*"ip:192.0.2.1"/],
  ['v=spf1 mx:many.test -all', /^bad spf_broken_term.* 11 MX hosts/],
  ['v=spf1 mx all', /^bad spf_allows_all/],
  ['v=spf1 ip4:0.0.0.0/0 -all', /^bad spf_allows_all/],
  ['v=spf1 include:open.test -all', /^bad spf_allows_all.*"include:open.test"/],
  ['v=spf1 mx -include:open.test', /^good/],
  ['v=spf1 exists:%{i}.a.test exists:%{l}.b.test include:%{ir}.%{v}.%{d}.c.test ptr ~all', /^good.* 4 of 10/],
  ['v=spf1 include:failing.test -all', /^unknown.*failing.test/],
  ['v=spf1 include:failing.test include:five.test include:five.test', /^bad.*at least 11/],
])('SPF %s', async (texts, expected) => {
  expect((await check({ ...included, ...apex({ TXT: texts.split('|') }) })).said('spf')).toMatch(expected)
})

test('an endless tree of includes costs a bounded number of look-ups', async () => {
  const level = (at: number) => [`v=spf1 ${times(20, () => `include:${at + 1}.tree.test`).join(' ')}`]
  const tree = Object.fromEntries(times(100, (at) => [`${at}.tree.test`, { TXT: level(at) }]))
  await using resolver = await testResolver({ ...soundDomain(), ...tree, ...apex({ TXT: level(0) }) })
  expect((await checkAcme(resolver)).said('spf')).toMatch(/^bad spf_too_many_lookups.*more than 30/)
  expect(resolver.asked.length).toBeLessThan(45)
})

test.each([
  ['other text', /^absent dmarc_missing/],
  ['v=DMARC1; rua=mailto:a@acme.test', /^good: The DMARC policy is none/],
  ['v=DMARC1; p=none|v=DMARC1; p=reject', /^bad dmarc_invalid.* 2 DMARC records/],
  ['p=reject; v=DMARC1', /^bad dmarc_invalid.*does not start/],
  ['v=dmarc1; p=reject', /^bad dmarc_invalid.*does not start/],
  ['v=DMARC1; p=rejct; rua=mailto:a@acme.test', /^bad dmarc_invalid.*"p=rejct"/],
  ['v=DMARC1; p=none; p=reject', /^bad dmarc_invalid.*twice/],
  ['v=DMARC1', /^bad dmarc_invalid.*no p tag/],
])('DMARC %s', async (texts, expected) => {
  expect((await check({ '_dmarc.acme.test': { TXT: texts.split('|') } })).said('dmarc')).toMatch(expected)
})

test('a subdomain inherits DMARC, and a failed look-up of a parent is not a missing record', async () => {
  const eu = async (parent: Table[string]) =>
    await check({ 'eu.acme.test': {}, '_dmarc.acme.test': parent }, { domain: 'eu.acme.test' })
  const { said, records } = await eu({ TXT: ['v=DMARC1; p=reject; sp=quarantine'] })
  expect(said('dmarc')).toBe('good: The DMARC policy is quarantine, inherited from acme.test.')
  expect(records.map(({ name }) => name)).toContain('_dmarc.acme.test')
  expect((await eu({ fault: 'servfail' })).said('dmarc')).toMatch(/^unknown/)
  expect((await check({ '_dmarc.test': { fault: 'servfail' } })).said('dmarc')).toMatch(/^good/)
})

const spki = { type: 'spki', format: 'der' } as const
const rsa = (modulusLength: number) =>
  generateKeyPairSync('rsa', { modulusLength }).publicKey.export(spki).toString('base64')
const ed25519 = generateKeyPairSync('ed25519').publicKey.export(spki).subarray(-32).toString('base64')
const key = rsa(1024)

test.each([
  ['an RSA key', [`v=DKIM1; k=rsa; p=${key}`], /^good.*1024 bits/],
  ['an Ed25519 key', [`v=DKIM1; k=ed25519; p=${ed25519}`], /^good.*Ed25519/],
  ['a short key', [`p=${rsa(512)}`], /^bad dkim_weak.*512 bits/],
  ['SHA-1 only', [`h=sha1; p=${key}`], /^bad dkim_weak/],
  ['no key', [], /^absent dkim_key_unusable/],
  ['a revoked key', ['v=DKIM1; p='], /^bad dkim_key_unusable.*revoked/],
  ['half a key', [`v=DKIM1; p=${key.slice(0, 100)}`], /^bad dkim_key_unusable.*not a valid/],
  ['two keys', [`p=${key}`, `p=${ed25519}`], /^bad dkim_key_unusable.* 2 TXT/],
])('DKIM with %s', async (_, TXT, expected) => {
  const { said, results } = await check({ 's1._domainkey.acme.test': { TXT } }, { selectors })
  expect(said('dkim')).toMatch(expected)
  expect(results.map(({ subject }) => subject)).toContain('s1._domainkey.acme.test')
})

test('order, case and whitespace do not count as a change unless they change the meaning', async () => {
  const recordsOf = async (MX: string[], spf: string, dmarc: string) =>
    (await check({ ...apex({ MX, TXT: [spf] }), '_dmarc.acme.test': { TXT: [dmarc] } })).records.map(
      meaningOf,
    )
  const mx = ['10 a.test', '20 b.test']
  const dmarc = 'v=DMARC1; p=none; adkim=s'
  const before = await recordsOf(mx, 'v=spf1 a mx -ip4:192.0.2.1 ~all', dmarc)
  const shuffled = 'V=SPF1  +MX a -ip4:192.0.2.1 ~all '
  expect(await recordsOf(['20 B.test', '10 a.test'], shuffled, 'v=DMARC1;adkim=s ;p = none;')).toEqual(before)
  expect(await recordsOf(mx, 'v=spf1 a -ip4:192.0.2.1 mx ~all', dmarc)).not.toEqual(before)
})

test('huge and binary records give a small, printable report in which a change still shows', async () => {
  const reportWith = async (end: string) => {
    const huge = (start: string) => ({ TXT: [`${start}${' '.repeat(30_000)}${'a'.repeat(30_000)}${end}`] })
    const { results, records } = await check(
      {
        ...apex({ ...huge('v=spf1 a:'), MX: times(500, (at) => `${at} \x1b[2J${at}.test`) }),
        '_dmarc.acme.test': { TXT: times(200, (at) => `v=DMARC1; ${at}=${'\0'.repeat(200)}`) },
        '_mta-sts.acme.test': huge('v=STSv1; id='),
        '*._domainkey.acme.test': huge('p='),
      },
      { selectors: times(8, (at) => ({ domain: 'acme.test', selector: `s${at}` })) },
    )
    return JSON.stringify({ results, records })
  }
  const report = await reportWith('b')
  expect(report.length).toBeLessThan(25_000)
  expect(report).not.toMatch(/[^ -~]|[^\\]\\u00/)
  expect(await reportWith('c')).not.toBe(report)
})

test('records are reported as they are published', async () => {
  const [spf, dmarc] = ['v=spf1 MX  include:x.test -all', 'v=DMARC1;adkim=s; p=rej ect;']
  const { records, said } = await check({ ...apex({ TXT: [spf] }), '_dmarc.acme.test': { TXT: [dmarc] } })
  expect(records.flatMap(({ values }) => values)).toEqual(expect.arrayContaining([spf, dmarc]))
  expect(said('dmarc')).toMatch(/^bad dmarc_invalid/)
})
