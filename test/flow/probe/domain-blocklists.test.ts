/** Blocklists. The addresses are only looked up, and never contacted. */

import { expect, test } from 'vitest'
import { type BlocklistSetting, blocklistOf } from '../../../common/deliverability/blocklists.ts'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { type CheckSetting, checkAcme } from '../../support/probe/domain-check.ts'
import { type Table, testResolver } from '../../support/servers/resolver.ts'

let lists = 0

/** Each test gets its own list, because the results of test points are cached. */
async function blocklist(entries: Table, setting: BlocklistSetting = { zone: 'bl.example' }) {
  const list = blocklistOf(setting)
  const zone = `secretkey.bl${++lists}.test`
  const resolver = await testResolver()
  const publish = (table: Table) => {
    resolver.table = Object.fromEntries(
      Object.entries(table).map(([name, entry]) => [`${name}.${zone}`, entry]),
    )
  }
  publish(entries)
  const ask = async (address = '192.0.2.1', shared = false, setting: CheckSetting = {}) => {
    const { results, said } = await checkAcme(resolver, {
      customer_id: null,
      addresses: [{ address, shared }],
      blocklists: [{ ...list, zone }],
      policy: createAddressPolicy(['192.0.2.0/24', '2001:db8::/32']),
      ...setting,
    })
    expect(results).toMatchObject([{ check: 'blocklist', subject: `${address} ${list.name}` }])
    expect(JSON.stringify(results)).not.toContain('secretkey')
    return said('blocklist')
  }
  return { ...resolver, publish, ask }
}

const answer = (...A: string[]) => ({ A })
const working = { '2.0.0.127': answer('127.0.0.2') }
const ours = '1.2.0.192'

test.each<[string, Table, RegExp]>([
  ['no entry', working, /^good/],
  ['a listing', { ...working, [ours]: answer('127.0.0.4') }, /^bad listed: .*127.0.0.4/],
  ['an error code', { ...working, [ours]: answer('127.0.0.255') }, /^unknown blocklist_unusable/],
  ['a refusal beside a code', { ...working, [ours]: answer('127.0.0.2', '127.255.255.254') }, /^unknown/],
  ['SERVFAIL for the address', { ...working, [ours]: { fault: 'servfail' } }, /^unknown: /],
  ['a listing for everything', { '*': answer('127.0.0.2') }, /^unknown blocklist_unusable.*every address/],
  ['a parked domain', { '*': answer('198.51.100.7') }, /^unknown blocklist_unusable.*198.51.100.7/],
  ['no test entry', { [ours]: answer('127.0.0.2') }, /^unknown blocklist_unusable.*shut down/],
  ['REFUSED', { '*': { fault: 'refused' } }, /^unknown blocklist_unusable.*refused/],
])('a list with %s', async (_, entries, expected) => {
  using list = await blocklist(entries)
  expect(await list.ask()).toMatch(expected)
})

test.each([
  ['127.0.0.11', /^bad listed: .*PBL/],
  ['127.0.0.20', /^bad listed: .*AuthBL/],
  ['127.0.0.50', /^unknown blocklist_unusable/],
  ['127.255.255.254', /^unknown blocklist_unusable.*refuses queries through this resolver/],
])('Spamhaus answers %s', async (code, expected) => {
  using list = await blocklist({ ...working, [ours]: answer(code) }, { zone: 'zen.spamhaus.org' })
  expect(await list.ask()).toMatch(expected)
})

const hostkarma = { zone: 'hostkarma.junkemailfilter.com' }
const own = { zone: 'bl.example', codes: '127.0.0.[4..6;200], 127.0.1.1' }

test.each<[BlocklistSetting, string, RegExp]>([
  [hostkarma, '127.0.0.5', /^good: .*not listed.*do not block/],
  [hostkarma, '127.0.0.3', /^good/],
  [hostkarma, '127.0.0.1 127.0.1.1', /^good/],
  [hostkarma, '127.0.0.2 127.0.1.2', /^bad listed/],
  [{ ...hostkarma, codes: '127.0.0.[2;4]' }, '127.0.0.4', /^bad listed/],
  [{ zone: 'rep.mailspike.net' }, '127.0.0.18', /^good/],
  [{ zone: 'rep.mailspike.net' }, '127.0.0.11', /^bad listed/],
  [{ zone: 'combined.mail.abusix.zone' }, '127.0.0.200', /^bad listed/],
  [own, '127.0.0.5', /^bad listed/],
  [own, '127.0.0.200', /^bad listed/],
  [own, '127.0.1.1', /^bad listed/],
  [own, '127.0.0.3', /^good/],
  [own, '127.0.0.255', /^unknown blocklist_unusable/],
])('%j answers %s', async (setting, codes, expected) => {
  using list = await blocklist({ ...working, [ours]: answer(...codes.split(' ')) }, setting)
  expect(await list.ask()).toMatch(expected)
})

test('a list that gives every address the same harmless code is unusable', async () => {
  using list = await blocklist({ '*': answer('127.0.0.1') }, own)
  expect(await list.ask()).toMatch(/^unknown blocklist_unusable/)
})

test('a shared address has its own code, and a private one is not looked up', async () => {
  using list = await blocklist({ ...working, [ours]: answer('127.0.0.2') })
  expect(await list.ask('192.0.2.1', false, { policy: createAddressPolicy() })).toMatch(
    /^unknown.*not looked/,
  )
  expect(await list.ask('1.2')).toMatch(/^unknown.*not an IP address/)
  expect(list.asked).toEqual([])
  expect(await list.ask('192.0.2.1', true)).toMatch(/^bad listed_shared/)
})

test('test points are cached, but queried again before a listing is trusted', async () => {
  using list = await blocklist(working)
  await list.ask()
  await list.ask()
  expect(list.asked).toHaveLength(4)
  list.publish({ '*': answer('127.0.0.2') })
  expect(await list.ask()).toMatch(/^unknown blocklist_unusable/)
})

test('IPv6 is queried by nibbles, on a list that has the IPv6 test entry', async () => {
  const nibbles = (hex: string) => [...hex.padStart(32, '0')].reverse().join('.')
  const listing = { [nibbles(`20010db8${'1'.padStart(24, '0')}`)]: answer('127.0.0.2') }
  using both = await blocklist({ ...listing, [nibbles('ffff7f000002')]: answer('127.0.0.2') })
  expect(await both.ask('2001:db8::1')).toMatch(/^bad listed/)
  using onlyIpv4 = await blocklist(working)
  expect(await onlyIpv4.ask('2001:db8::1')).toMatch(/^unknown: .*IPv6/)
})
