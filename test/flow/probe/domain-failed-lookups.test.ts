/** Which failed look-ups are held against the domain, and so become a problem if they last. */
import { expect, test } from 'vitest'
import { checkAcme, soundDomain } from '../../support/probe/domain-check.ts'
import { type Table, testResolver } from '../../support/servers/resolver.ts'

const fails = { fault: 'servfail' } as const
const tlsa = '_25._tcp.mx.acme.test'
const backup = { 'acme.test': { MX: ['10 mx.acme.test', '20 backup.acme.test'] } }

test.each<[string, Table, string[], string[]?]>([
  ['TLSA', { [tlsa]: fails }, ['dane unknown dane_lookup_failing']],
  ['TLSA without a valid signature', { [tlsa]: { fault: 'bogus' } }, ['dane bad dane_bogus']],
  ['TLSA in an unsigned zone', { [tlsa]: fails }, [], []],
  [
    'TLSA of a signed host of an unsigned domain',
    { [tlsa]: fails },
    ['dane unknown dane_lookup_failing'],
    ['mx.acme.test'],
  ],
  [
    'TLSA beside a host that cannot be checked',
    {
      ...backup,
      [tlsa]: { TLSA: [`3 1 1 ${'ab'.repeat(32)}`] },
      'backup.acme.test': { A: ['127.0.0.1'] },
      '*.backup.acme.test': fails,
    },
    ['dane unknown dane_lookup_failing'],
  ],
  ['DMARC', { '_dmarc.acme.test': fails }, ['dmarc unknown lookup_failing']],
  ['DMARC of the top-level domain', { '_dmarc.acme.test': {}, '_dmarc.test': fails }, []],
  ['the only MX host', { 'mx.acme.test': fails }, ['mx unknown mx_lookup_failing']],
  ['a backup MX host', { ...backup, 'backup.acme.test': fails }, ['mx unknown lookup_failing']],
  ['the whole zone', { 'acme.test': fails, '*.acme.test': fails }, ['mx unknown mx_lookup_failing']],
  ['our resolver', { '.': fails, 'acme.test': fails, '*.acme.test': fails }, []],
  ['a query that our resolver refuses', { [tlsa]: { fault: 'refused' } }, []],
  ['TLS-RPT', { '_smtp._tls.acme.test': fails }, []],
])('%s', async (_, table, expected, signed = ['acme.test']) => {
  await using resolver = await testResolver({ ...soundDomain(), ...table }, signed)
  const { results } = await checkAcme(resolver)
  const held = results.filter(({ status, code }) => status !== 'absent' && code !== undefined)
  expect(held.map(({ check, status, code }) => `${check} ${status} ${code}`)).toEqual(expected)
})
