import type { Resolver } from 'node:dns/promises'
import { expect, test } from 'vitest'
import { checkSenderSpf } from '../../../common/deliverability/sender-spf.ts'

test.each([
  ['v=spf1 a -all', '192.0.2.1', 'pass'],
  ['V=SPF1  MX ~ALL ', '2001:db8::1', 'pass'],
  ['v=spf1 a -all', '192.0.2.2', 'fail'],
  ['v=spf1 a/24 -all', '192.0.2.2', 'pass'],
  ['v=spf1 ip4:192.0.2.0/24 ip6:2001:db8::/32', '2001:db8::7', 'pass'],
  ['v=spf1 -ip4:192.0.2.1 a', '192.0.2.1', 'fail'],
  ['v=spf1 include:other.test a -all', '192.0.2.1', 'pass'],
  ['v=spf1 redirect=other.test', '198.51.100.1', 'pass'],
  ['v=spf1 include:probe.test', '192.0.2.1', 'invalid'],
  ['v=spf1 ip4:192.0.2', '192.0.2.1', 'invalid'],
  ['v=spf1 a|v=spf1 mx', '192.0.2.1', 'invalid'],
  ['v=spf1 exists:%{i}.other.test', '192.0.2.1', 'pass'],
  ['v=spf1 exists:%{l}.gone.test -all', '192.0.2.1', 'unknown'],
  ['v=spf1 include:failing.test -all', '192.0.2.1', null],
  ['something else', '192.0.2.1', 'none'],
])('%s for %s: %s', async (records, ip, verdict) => {
  const resolve = async (name: string, type: string) => {
    if (name.endsWith('failing.test')) throw Object.assign(new Error('failed'), { code: 'ESERVFAIL' })
    if (name.endsWith('gone.test')) throw Object.assign(new Error('no name'), { code: 'ENOTFOUND' })
    const texts = name === 'probe.test' ? records.split('|') : ['v=spf1 ip4:198.51.100.1 -all']
    const MX = [{ exchange: 'mx.test', priority: 10 }]
    return { TXT: texts.map((text) => [text]), A: ['192.0.2.1'], AAAA: ['2001:db8::1'], MX }[type]
  }
  expect(await checkSenderSpf('probe.test', ip, { resolve } as Resolver)).toBe(verdict)
})
