/** Outgoing HTTP against a proxy, a name server and web servers, all on loopback. */
import { createSocket } from 'node:dgram'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { reachCoordinator } from '../../../common/doctor/examine.ts'
import { readProxies } from '../../../common/http/proxies.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { type ExchangeOptions, exchange } from '../../../coordinator/channels/http/exchange.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { createAccessTokens } from '../../../probe/inbox/oauth.ts'
import { selfSigned } from '../../../probe/inbox/self-signed.ts'
import { dial } from '../../../probe/link/socket.ts'
import type { Store } from '../../../probe/store.ts'
import { forwardProxy } from '../../support/servers/forward-proxy.ts'

const networkOf = (environment: Record<string, string>) => readCoordinatorConfig(environment).network
const get = (url: string, options: Omit<ExchangeOptions, 'runtime'>) =>
  exchange('test', { url: new URL(url), method: 'GET', headers: {} }, { runtime, ...options })

const echo: RequestListener = ({ headers, url }, response) =>
  response
    .setHeader('retry-after', '7')
    .end(`${headers.host}${url} ${headers['proxy-authorization'] ?? ''}`.trim())

/** With `tlsName` it speaks HTTPS, with a certificate that is trusted during the test. */
async function serve(listener = echo, tlsName?: string) {
  const certificate = tlsName === undefined ? undefined : selfSigned(tlsName, runtime)
  if (certificate !== undefined) {
    const trusted = getCACertificates()
    setDefaultCACertificates([certificate.cert])
    onTestFinished(() => setDefaultCACertificates(trusted))
  }
  const server = certificate === undefined ? createServer(listener) : createTlsServer(certificate, listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { server, port: (server.address() as AddressInfo).port }
}

/** Answers A queries by the first label of the name, and never answers for other names. */
async function nameServer(table: Record<string, string[]>) {
  const socket = createSocket('udp4').on('message', (query, from) => {
    const addresses = table[query.toString('latin1', 13, 13 + query.readUInt8(12)).toLowerCase()]
    if (addresses === undefined) return
    const end = query.indexOf(0, 12) + 5
    const records = (query.readUInt16BE(end - 4) === 1 ? addresses : []).map((address) =>
      Buffer.from([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, ...address.split('.').map(Number)]),
    )
    const flags = Buffer.from([0x81, 0x80, 0, 1, 0, records.length, 0, 0, 0, 0])
    socket.send([query.subarray(0, 2), flags, query.subarray(12, end), ...records], from.port, from.address)
  })
  await once(socket.bind(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void socket.close())
  return [`127.0.0.1:${socket.address().port}`]
}

test('HTTPS goes through a tunnel, and only the proxy sees its credentials', async () => {
  const proxy = await forwardProxy({ login: 'me:p@ss%' })
  const { port } = await serve(echo, 'api.test')
  const network = networkOf({ https_proxy: `http://me:p%40ss%@${proxy.address}` })
  expect(await get(`https://api.test:${port}/a?b`, { network })).toMatchObject({
    body: `api.test:${port}/a?b`,
    retryAfterMs: 7000,
  })
  expect(proxy.asked).toEqual([`CONNECT api.test:${port}`])
  await expect(get(`https://other.test:${port}/`, { network })).rejects.toMatchObject({
    code: 'GATEWAY_UNAVAILABLE',
    message: expect.stringContaining('does not match certificate'),
  })
})

test('through a proxy, only a request that may have arrived has an unknown outcome', async () => {
  const proxy = await forwardProxy()
  const { server, port } = await serve(({ socket }) => socket.destroy())
  const fails = (HTTP_PROXY: string) =>
    expect(get(`http://api.test:${port}/`, { network: networkOf({ HTTP_PROXY }) })).rejects
  await fails(proxy.address).toMatchObject({ code: 'GATEWAY_OUTCOME_UNKNOWN' })
  await once(server.close(), 'close')
  await fails(proxy.address).toMatchObject({ code: 'GATEWAY_UNAVAILABLE' })
  await fails(`127.0.0.1:${port}`).toMatchObject({ code: 'GATEWAY_UNAVAILABLE' })
})

test.for([true, false])('a wrong proxy password sends nothing (tunnels: %s)', async (tunnels) => {
  const proxy = await forwardProxy({ login: 'me:right', tunnels })
  const network = networkOf({ HTTP_PROXY: `http://me:s3cret@${proxy.address}` })
  const error = await get(`http://api.test:${(await serve()).port}/`, { network }).catch((error) => error)
  expect(error).toMatchObject({ code: 'GATEWAY_UNAVAILABLE', message: expect.stringContaining('407') })
  expect(error.message).not.toContain('s3cret')
})

test('plain HTTP is forwarded if the proxy allows no tunnel, and loopback bypasses the proxy', async () => {
  const proxy = await forwardProxy({ tunnels: false })
  const { port } = await serve()
  const network = networkOf({ HTTP_PROXY: proxy.address })
  for (const host of ['api.test', '127.0.0.1', 'localhost'])
    expect((await get(`http://${host}:${port}/a`, { network })).body).toBe(`${host}:${port}/a`)
  expect(proxy.asked).toEqual([`CONNECT api.test:${port}`, `GET http://api.test:${port}/a`])
})

test("a customer's URL is refused if any of its addresses is not allowed", async () => {
  const { port } = await serve()
  const nameServers = await nameServer({ good: ['127.0.0.1'], mixed: ['127.0.0.1', '127.0.0.2'] })
  const ask = (host: string, MAILSCOUT_ALLOW_TARGETS: string) =>
    get(`http://${host}:${port}/`, {
      network: { ...networkOf({ MAILSCOUT_ALLOW_TARGETS }), nameServers },
      isCustomers: true,
    })
  const refusal = { code: 'GATEWAY_REFUSED', message: expect.stringContaining('allowed for alerts') }
  for (const host of ['good.test', 'localhost', '127.0.0.1']) {
    await expect(ask(host, '')).rejects.toMatchObject(refusal)
    expect((await ask(host, '127.0.0.1')).body).toBe(`${host}:${port}/`)
  }
  await expect(ask('mixed.test', '127.0.0.1')).rejects.toMatchObject(refusal)
})

test("the proxy gets the checked address of a customer's URL, never the name", async () => {
  const open = await forwardProxy()
  const strict = await forwardProxy({ tunnels: false })
  const { port } = await serve(echo, 'hook.test')
  const nameServers = await nameServer({ hook: ['192.0.2.7'] })
  const ask = (scheme: string, MAILSCOUT_ALLOW_TARGETS: string) => {
    const settings = { HTTPS_PROXY: open.address, HTTP_PROXY: strict.address, MAILSCOUT_ALLOW_TARGETS }
    const network = { ...networkOf(settings), nameServers }
    return get(`${scheme}://hook.test:${port}/`, { network, isCustomers: true })
  }
  await expect(ask('https', '')).rejects.toMatchObject({ code: 'GATEWAY_REFUSED' })
  expect((await ask('https', '192.0.2.7')).body).toBe(`hook.test:${port}/`)
  await expect(ask('http', '192.0.2.7')).rejects.toMatchObject({ code: 'GATEWAY_UNAVAILABLE' })
  expect([...open.asked, ...strict.asked]).toEqual(Array(2).fill(`CONNECT 192.0.2.7:${port}`))
})

test('names whose DNS hangs delay no other lookup', async () => {
  const { port } = await serve()
  const nameServers = await nameServer({ good: ['127.0.0.1'] })
  const network = { ...networkOf({ MAILSCOUT_ALLOW_TARGETS: '127.0.0.1' }), nameServers }
  const stopping = new AbortController()
  const hanging = Array.from({ length: 8 }, (_, index) =>
    get(`http://slow${index}.test/`, { network, isCustomers: true, signal: stopping.signal }).catch(String),
  )
  await Promise.all([get(`http://good.test:${port}/`, { network, isCustomers: true }), lookup('localhost')])
  stopping.abort()
  for (const message of await Promise.all(hanging)) expect(message).toContain('the coordinator is stopping')
})

test("the probe's link, its doctor and its OAuth requests use the proxy", async () => {
  const proxy = await forwardProxy()
  const proxies = readProxies({ HTTPS_PROXY: proxy.address })
  const { server, port } = await serve((_, response) => response.end('{"access_token":"t1"}'), 'scout.test')
  new WebSocketServer({ server }).on('connection', (socket) => socket.send('hello'))
  const link = `wss://scout.test:${port}/probe`
  const heard = (url: string) =>
    new Promise<string>((resolve) => {
      const frame = async (text: string) => socket.close(text)
      const socket = dial(url, { runtime, proxies }, { opened() {}, frame, closed: resolve })
    })
  expect(await heard(link)).toBe('hello')
  expect(await reachCoordinator(link, proxies)).toBeGreaterThan(0)
  const client = { tokenUrl: `https://scout.test:${port}/token`, id: 'id', secret: 'secret' }
  expect((await createAccessTokens({ client, store: {} as Store, runtime, proxies }).current()).text).toBe(
    't1',
  )
  expect(proxy.asked).toEqual(Array(4).fill(`CONNECT scout.test:${port}`))
  server.close()
  expect(await heard(link)).toContain('answered 503')
})
