import { expect, test } from 'vitest'
import { checkSpf } from '../../../common/smtp/spf.ts'

test.each([
  ['v=spf1 a -all', '192.0.2.1', 'pass'],
  ['V=SPF1  MX ~ALL ', '2001:db8::1', 'pass'],
  ['v=spf1 a -all', '192.0.2.2', 'fail'],
  ['v=spf1 a/24 -all', '192.0.2.2', 'pass'],
  ['v=spf1 ip4:192.0.2.0/24 ip6:2001:db8::/32', '2001:db8::7', 'pass'],
  ['v=spf1 -ip4:192.0.2.1 a', '192.0.2.1', 'fail'],
  ['v=spf1 include:other a -all', '192.0.2.1', 'pass'],
  ['v=spf1 redirect=other', '198.51.100.1', 'pass'],
  ['v=spf1 include:probe', '192.0.2.1', 'invalid'],
  ['v=spf1 ip4:192.0.2', '192.0.2.1', 'invalid'],
  ['v=spf1 a|v=spf1 mx', '192.0.2.1', 'invalid'],
  ['v=spf1 exists:%{i}.other', '192.0.2.1', 'unknown'],
  ['something else', '192.0.2.1', 'none'],
])('%s for %s: %s', async (records, ip, verdict) => {
  const dns = {
    texts: async (name: string) => (name === 'probe' ? records.split('|') : ['v=spf1 ip4:198.51.100.1 -all']),
    addresses: async () => ['192.0.2.1', '2001:db8::1'],
    exchangers: async () => ['mx'],
  }
  expect(await checkSpf('probe', ip, dns)).toBe(verdict)
})
