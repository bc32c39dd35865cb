import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { type AddressInfo, createServer as createTcpServer, type Socket } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { gatewayMsMax } from '../../../coordinator/channels/http/exchange.ts'
import { createGateways, parseGateways } from '../../../coordinator/channels/sms/gateways/config.ts'
import { sendThrough, unknownLast } from '../../../coordinator/channels/sms/gateways/failover.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { freePort } from '../../../demo/free-port.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

const sms = {
  to: '+61400000000',
  text: 'MAIL DOWN: "Ünïversity" & co <50 %> since 12:00',
  reference: 'page-1',
}

type Seen = {
  method: string
  path: string
  query: URLSearchParams
  headers: IncomingMessage['headers']
  body: string
}

let server: Server
let origin: string
let seen: Seen[]
let answer: (response: ServerResponse, request: IncomingMessage) => void

beforeAll(async () => {
  server = createServer((request, response) => {
    void readText(request).then((body) => {
      const url = new URL(request.url ?? '', 'http://gateway')
      seen.push({
        method: request.method ?? '',
        path: url.pathname,
        query: url.searchParams,
        headers: request.headers,
        body,
      })
      answer(response, request)
    })
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
})

afterAll(() => {
  server.closeAllConnections()
  server.close()
})

const gatewaysOf = (settings: object[], runtime = systemRuntime): Gateway[] =>
  createGateways(parseGateways(JSON.stringify(settings)), { runtime, write: () => {} })

function gatewayOf(value: object, runtime = systemRuntime): Gateway {
  const settings = { name: 'first', kind: 'http', url: `${origin}/send?to={to}&text={text}`, ...value }
  const [gateway] = gatewaysOf([settings], runtime)
  if (gateway === undefined) throw new Error('no gateway was made')
  return gateway
}

function gatewayThat(reply: typeof answer, value: object = {}, runtime = systemRuntime): Gateway {
  seen = []
  answer = reply
  return gatewayOf(value, runtime)
}

const accept = (response: ServerResponse) => response.writeHead(202).end('0: Accepted for delivery')

describe('the request', () => {
  test('carries the message in the URL, and no character in it can add a parameter', async () => {
    await gatewayThat(accept, {
      url: `${origin}/cgi-bin/sendsms?user=u&to={to}&text={text}&ref={reference}`,
    }).send(sms)
    expect(seen).toHaveLength(1)
    expect(seen[0]).toMatchObject({ method: 'GET', path: '/cgi-bin/sendsms', body: '' })
    expect(Object.fromEntries(seen[0]?.query ?? [])).toEqual({
      user: 'u',
      to: sms.to,
      text: sms.text,
      ref: 'page-1',
    })
  })

  const bodies: [string, string, (body: string) => unknown, unknown][] = [
    [
      'application/json',
      '{"to":"{to}","text":"{text}"}',
      (body) => JSON.parse(body),
      { to: sms.to, text: sms.text },
    ],
    [
      'application/x-www-form-urlencoded',
      'to={to}&text={text}',
      (body) => Object.fromEntries(new URLSearchParams(body)),
      { to: sms.to, text: sms.text },
    ],
    [
      'text/xml; charset=utf-8',
      '<sms to="{to}">{text}</sms>',
      (body) => body,
      `<sms to="${sms.to}">MAIL DOWN: &quot;Ünïversity&quot; &amp; co &lt;50 %&gt; since 12:00</sms>`,
    ],
    ['text/plain', 'To: {to}\n\n{text}', (body) => body, `To: ${sms.to}\n\n${sms.text}`],
  ]
  test.each(bodies)('escapes a body of type %s', async (type, body, parse, expected) => {
    await gatewayThat(accept, { url: `${origin}/send`, headers: { 'Content-Type': type }, body }).send(sms)
    expect(seen[0]).toMatchObject({ method: 'POST' })
    expect(seen[0]?.headers['content-type']).toBe(type)
    expect(parse(seen[0]?.body ?? '')).toEqual(expected)
  })

  test('carries the number with its plus sign or, as {digits}, without it', async () => {
    await gatewayThat(accept, { url: `${origin}/?to={to}&msisdn={digits}&text={text}` }).send(sms)
    expect(Object.fromEntries(seen[0]?.query ?? [])).toMatchObject({
      to: '+61400000000',
      msisdn: '61400000000',
    })
  })

  test('a body given as JSON is sent as JSON, with templates anywhere in it', async () => {
    const body = { messages: [{ to: '{to}', parts: ['{text}', 7, true, null] }], id: 'x-{reference}' }
    await gatewayThat(accept, {
      url: `${origin}/send`,
      method: 'PUT',
      headers: { 'Idempotency-Key': '{reference}' },
      body,
    }).send(sms)
    expect(seen[0]).toMatchObject({
      method: 'PUT',
      headers: { 'content-type': 'application/json', 'idempotency-key': 'page-1' },
    })
    expect(JSON.parse(seen[0]?.body ?? '')).toEqual({
      messages: [{ to: sms.to, parts: [sms.text, 7, true, null] }],
      id: 'x-page-1',
    })
  })

  test('a text that looks like a placeholder is not filled again', async () => {
    await gatewayThat(accept).send({ ...sms, text: '{to} {reference} $& $1' })
    expect(seen[0]?.query.get('text')).toBe('{to} {reference} $& $1')
  })

  test('a user and password in the URL become basic authentication', async () => {
    await gatewayThat(accept, { url: `${origin.replace('//', '//user:p%40ss@')}/?to={to}&text={text}` }).send(
      sms,
    )
    expect(seen[0]?.headers.authorization).toBe(`Basic ${Buffer.from('user:p@ss').toString('base64')}`)
  })
})

describe('the response', () => {
  const respond =
    (status: number, body = '', headers: Record<string, string> = {}) =>
    (response: ServerResponse) =>
      response.writeHead(status, headers).end(body)

  const table: [string, typeof answer, object, object][] = [
    ['200', respond(200), {}, { said: 'status 200' }],
    ['202 with words', respond(202, '0: Accepted'), {}, { said: '0: Accepted' }],
    [
      'an id in JSON',
      respond(200, '{"sid":"SM42"}'),
      { provider_id: '"sid":"([^"]+)"' },
      { providerId: 'SM42' },
    ],
    ['an id as the whole match', respond(200, 'OK 12345'), { provider_id: '\\d+' }, { providerId: '12345' }],
    ['no id where one was looked for', respond(200, 'OK'), { provider_id: '\\d+' }, { said: 'OK' }],
    ['a body that matches', respond(200, 'OK: 1'), { success: { body: '^OK' } }, { said: 'OK: 1' }],
    ['a status that was named', respond(302), { success: { status: [302] } }, { said: 'status 302' }],
    ['more than is read', respond(200, 'x'.repeat(1_000_000)), {}, { said: 'x'.repeat(200) }],
    [
      'a good status and half a body',
      (response) =>
        response.writeHead(200, { 'content-length': '100' }).write('half', () => response.destroy()),
      {},
      { said: 'half' },
    ],
  ]
  test.each(table)('%s is accepted', async (_, reply, value, expected) => {
    expect(await gatewayThat(reply, value).send(sms)).toMatchObject(expected)
  })

  const refusals: [string, typeof answer, object, string, string][] = [
    ['400', respond(400, 'bad number'), {}, 'GATEWAY_REFUSED', 'first answered 400: bad number'],
    ['403', respond(403, 'Authorization failed for sendsms'), {}, 'GATEWAY_REFUSED', 'Authorization failed'],
    [
      'a redirect',
      respond(302, '', { location: '/other' }),
      {},
      'GATEWAY_REFUSED',
      'redirects are not followed',
    ],
    [
      'a good status with a bad body',
      respond(200, 'ERR 7'),
      { success: { body: '^OK' } },
      'GATEWAY_REFUSED',
      'does not match',
    ],
    [
      'an escape sequence',
      respond(400, '\u001b[2Jx\u202ey'),
      {},
      'GATEWAY_REFUSED',
      'first answered 400: [2Jx y',
    ],
    ['408', respond(408), {}, 'GATEWAY_UNAVAILABLE', '408'],
    ['429', respond(429, 'slow down'), {}, 'GATEWAY_UNAVAILABLE', 'slow down'],
    ['500, which may come after the message was taken', respond(500), {}, 'GATEWAY_OUTCOME_UNKNOWN', '500'],
    [
      '502, from a proxy that lost the answer',
      respond(502, 'Bad Gateway'),
      {},
      'GATEWAY_OUTCOME_UNKNOWN',
      'Bad Gateway',
    ],
    ['503', respond(503), {}, 'GATEWAY_OUTCOME_UNKNOWN', '503'],
    ['504', respond(504), {}, 'GATEWAY_OUTCOME_UNKNOWN', '504'],
    [
      'what Kannel has and cannot send',
      respond(202, '3: Queued for later delivery'),
      {},
      'GATEWAY_QUEUED',
      '3: Queued',
    ],
    [
      'bad credentials inside a 200',
      respond(200, '{"error":"bad credentials"}'),
      { success: { body: '"status": ?"ok"' } },
      'GATEWAY_REFUSED',
      'bad credentials',
    ],
    [
      'no answer, the connection closed',
      (response) => response.destroy(),
      {},
      'GATEWAY_OUTCOME_UNKNOWN',
      'first (',
    ],
    [
      'something that is not HTTP',
      (response) => response.socket?.end('SMTP ready\r\n'),
      {},
      'GATEWAY_OUTCOME_UNKNOWN',
      'first (',
    ],
    [
      'half of the body that decides',
      (response) => response.writeHead(200, { 'content-length': '100' }).write('O', () => response.destroy()),
      { success: { body: '^OK' } },
      'GATEWAY_OUTCOME_UNKNOWN',
      'truncated',
    ],
  ]
  test.each(refusals)('%s is reported with its error code', async (_, reply, value, code, text) => {
    const error = await gatewayThat(reply, value)
      .send(sms)
      .catch((fault: unknown) => fault)
    expect(error).toMatchObject({ code, message: expect.stringContaining(text) })
    expect(seen).toHaveLength(1)
  })
})

describe('timeouts', () => {
  test('no response within 10 s leaves the outcome unknown', async () => {
    const runtime = new FakeRuntime()
    const gateway = gatewayThat(() => runtime.advance(gatewayMsMax), {}, runtime)
    await expect(gateway.send(sms)).rejects.toMatchObject({
      code: 'GATEWAY_OUTCOME_UNKNOWN',
      message: expect.stringContaining('10 s'),
    })
    expect(runtime.timerCount).toBe(0)
  })

  test('a body that never ends does not override a success status', async () => {
    const runtime = new FakeRuntime()
    const drip = (response: ServerResponse) => response.writeHead(200).write('first')
    // Published when the client has the status line.
    const onStatus = () => {
      unsubscribe('http.client.response.finish', onStatus)
      setImmediate(() => runtime.advance(gatewayMsMax))
    }
    subscribe('http.client.response.finish', onStatus)
    const gateway = gatewayThat(drip, {}, runtime)
    await expect(gateway.send(sms)).resolves.toEqual({ said: 'first' })
    expect(runtime.timerCount).toBe(0)
  })

  test('an abort leaves the outcome unknown once the request is sent, and counts as unsent before that', async () => {
    const controller = new AbortController()
    const gateway = gatewayThat(() => controller.abort())
    await expect(gateway.send({ ...sms, signal: controller.signal })).rejects.toMatchObject({
      code: 'GATEWAY_OUTCOME_UNKNOWN',
    })
    await expect(gateway.send({ ...sms, signal: controller.signal })).rejects.toMatchObject({
      code: 'GATEWAY_UNAVAILABLE',
    })
    expect(seen).toHaveLength(1)
  })
})

describe('the connection', () => {
  test('refused: nothing was sent, and the error omits the password in the URL', async () => {
    const port = await freePort()
    const url = `http://user:secret@127.0.0.1:${port}/?password=hidden&to={to}&text={text}`
    const error = await gatewayOf({ url })
      .send(sms)
      .catch((fault: unknown) => fault)
    expect(error).toMatchObject({
      code: 'GATEWAY_UNAVAILABLE',
      message: expect.stringContaining(`127.0.0.1:${port}`),
    })
    expect(String(error)).not.toMatch(/secret|hidden/)
  })

  test('a response that quotes the request leaks none of its secrets', async () => {
    const echo = (response: ServerResponse, { url, headers }: IncomingMessage) =>
      response.writeHead(404).end(`no ${url} for ${headers.authorization}`)
    const value = {
      url: `${origin}/sms?user=scout&password=hunt%20er2&to={to}&text={text}`,
      headers: { authorization: 'Bearer t0psecret' },
    }
    const error = await gatewayThat(echo, value)
      .send(sms)
      .catch((fault: unknown) => fault)
    expect(String(error)).toMatch(/user=scout&password=….* for Bearer …/)
    expect(String(error)).not.toMatch(/hunt|t0psecret/)
  })

  test('a TLS handshake that never ends: nothing was sent', async () => {
    const runtime = new FakeRuntime()
    const sockets: Socket[] = []
    const mute = createTcpServer((socket) => {
      sockets.push(socket)
      socket.once('data', () => runtime.advance(gatewayMsMax))
      socket.on('error', () => {})
    }).listen(0, '127.0.0.1')
    await once(mute, 'listening')
    const url = `https://127.0.0.1:${(mute.address() as AddressInfo).port}/?to={to}&text={text}`
    await expect(gatewayOf({ url }, runtime).send(sms)).rejects.toMatchObject({ code: 'GATEWAY_UNAVAILABLE' })
    for (const socket of sockets) socket.destroy()
    mute.close()
  })
})

describe('failover over real gateways', () => {
  test('the second gateway sends what the first cannot, and each attempt is reported', async () => {
    seen = []
    answer = (response, request) =>
      response.writeHead(request.url?.startsWith('/busy') ? 429 : 200).end('{"id":"A1"}')
    const gateways = gatewaysOf([
      { name: 'busy', kind: 'http', url: `${origin}/busy?to={to}&text={text}` },
      { name: 'good', kind: 'http', url: `${origin}/good?to={to}&text={text}`, provider_id: '"id":"(\\w+)"' },
    ])
    const delivery = await sendThrough(gateways, sms, { runtime: systemRuntime })
    expect(delivery).toMatchObject({
      outcome: 'accepted',
      gateway: 'good',
      providerId: 'A1',
      attempts: [
        { gateway: 'busy', outcome: 'unavailable', error: expect.stringContaining('429') },
        { gateway: 'good', outcome: 'accepted' },
      ],
    })
    expect(unknownLast(gateways, 'busy').map(({ name }) => name)).toEqual(['good', 'busy'])
  })
})

test.each(['ERR: 001, Authentication failed', '{"success":false}'])(
  '200 with %s is a rejection',
  async (body) => {
    const gateway = gatewayThat((response) => response.end(body))
    await expect(gateway.send(sms)).rejects.toMatchObject({ code: 'GATEWAY_REFUSED' })
  },
)
