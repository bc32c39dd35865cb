/** The DNS client against resolvers on loopback. */
import { expect, test } from 'vitest'
import { createDnsClient, type DnsClientOptions } from '../../../common/dns/client.ts'
import { mailauthResolver } from '../../../common/dns/mailauth-resolver.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'
import { type TestResolver, testResolver } from '../../support/servers/resolver.ts'

const clientOf = (resolvers: TestResolver[], options: Partial<DnsClientOptions> = {}) =>
  createDnsClient({
    runtime,
    servers: resolvers.map(({ address }) => address),
    signal: new AbortController().signal,
    lookupsMax: 20,
    ...options,
  })

test('distinguishes records, NODATA and NXDOMAIN, follows aliases, and reports AD', async () => {
  const table = { 'a.test': { MX: ['10 MX.a.test'] }, 'alias.test': { CNAME: 'a.test' } }
  await using resolver = await testResolver(table, ['a.test'])
  const dns = clientOf([resolver])
  expect(await dns.ask('Alias.test.', 'MX')).toMatchObject({
    status: 'found',
    records: [{ exchange: 'mx.a.test', priority: 10 }],
    canonicalName: 'a.test',
    secure: true,
  })
  expect(await dns.ask('a.test', 'TXT')).toMatchObject({ status: 'no_data' })
  expect(await dns.ask('b.test', 'TXT')).toMatchObject({ status: 'no_name', secure: false })
})

test('retries over TCP after truncation, and joins the strings of a TXT record', async () => {
  const text = 'x'.repeat(60_000)
  await using resolver = await testResolver({ 'a.test': { TXT: [text] } })
  expect(await clientOf([resolver]).ask('a.test', 'TXT')).toMatchObject({ records: [text] })
  expect(resolver.asked).toEqual(['TXT a.test', 'TXT a.test TCP'])
})

test('ignores datagrams that are not the response to its query', async () => {
  await using resolver = await testResolver({ 'a.test': { A: ['192.0.2.1'] } })
  resolver.tamper = (response) => {
    const changed = (at: number, bits: number) => {
      const copy = Buffer.from(response).fill(9, response.length - 1)
      return copy.fill(copy.readUInt8(at) ^ bits, at, at + 1)
    }
    // Too short, wrong id, not a response, wrong name.
    return [Buffer.of(1), changed(0, 1), changed(2, 0x80), changed(13, 2), response]
  }
  expect(await clientOf([resolver]).ask('a.test', 'A')).toMatchObject({ records: ['192.0.2.1'] })
})

test('an incomplete response and an alias loop are failures', async () => {
  await using resolver = await testResolver({ 'a.test': { TXT: ['text'] }, 'b.test': { CNAME: 'b.test' } })
  const malformed = { status: 'failed', reason: 'malformed' }
  expect(await clientOf([resolver]).ask('b.test', 'A')).toEqual(malformed)
  resolver.tamper = (response) => [response.subarray(0, 30)]
  expect(await clientOf([resolver]).ask('a.test', 'TXT')).toEqual(malformed)
})

test('switches from a resolver that refuses to the next and stays there, but treats SERVFAIL as final', async () => {
  await using first = await testResolver({ 'a.test': { fault: 'refused' }, 'b.test': { fault: 'servfail' } })
  await using second = await testResolver({ 'a.test': {}, 'b.test': {} })
  const dns = clientOf([first, second])
  expect(await dns.ask('b.test', 'A')).toEqual({ status: 'failed', reason: 'servfail' })
  expect(await dns.ask('a.test', 'A')).toMatchObject({ server: second.address })
  expect(await dns.ask('c.test', 'A')).toMatchObject({ server: second.address })
})

test('gives up on a timeout and on an abort', async () => {
  await using resolver = await testResolver({ 'a.test': { fault: 'silent' } })
  const hasty = clientOf([resolver], { runtime: fastRuntime(100) })
  expect(await hasty.ask('a.test', 'A')).toEqual({ status: 'failed', reason: 'timeout' })
  const abort = new AbortController()
  const answer = clientOf([resolver], { signal: abort.signal }).ask('a.test', 'A')
  abort.abort()
  expect(await answer).toEqual({ status: 'failed', reason: 'aborted' })
})

test('stays within its budget; cached answers and invalid names are free', async () => {
  await using resolver = await testResolver()
  const dns = clientOf([resolver], { lookupsMax: 1 })
  for (const name of ['a.test', 'A.TEST', 'a..test', `${'x'.repeat(64)}.test`])
    expect(await dns.ask(name, 'A')).toMatchObject({ status: 'no_name' })
  expect(await dns.ask('b.test', 'A')).toEqual({ status: 'failed', reason: 'budget' })
  expect(resolver.asked).toEqual(['A a.test'])
})

test("gives mailauth the same results and error codes as Node's resolver", async () => {
  await using resolver = await testResolver({ 'a.test': { TXT: ['text'] }, 'b.test': { fault: 'servfail' } })
  const resolve = mailauthResolver(clientOf([resolver]))
  expect(await resolve('a.test', 'TXT')).toEqual([['text']])
  await expect(resolve('a.test', 'MX')).rejects.toMatchObject({ code: 'ENODATA' })
  await expect(resolve('b.test', 'MX')).rejects.toMatchObject({ code: 'ESERVFAIL' })
  await expect(resolve('c.test', 'MX')).rejects.toMatchObject({ code: 'ENOTFOUND' })
})
