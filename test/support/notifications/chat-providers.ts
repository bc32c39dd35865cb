/** Fakes of the hosted providers. Each validates and answers requests as its documentation says. */
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { createAddressPolicy } from '../../../common/smtp/address-policy.ts'
import { directNetwork, type Network } from '../../../coordinator/channels/http/network.ts'
import type { Json } from '../coordinator/api.ts'

export type Received = { kind: string; url: URL; headers: IncomingHttpHeaders; raw: string; body: Json }
export type Reply = { status: number; body?: unknown; headers?: Record<string, string> } | 'hang'

export const loopbackAllowed: Network = { ...directNetwork, targets: createAddressPolicy(['127.0.0.0/8']) }

export const routingKey = 'R0123456789abcdefghijklmnopqrstu'
export const botToken = '123456:bot-Secret_0123456789'

const isText = (text: unknown, lengthMax: number): boolean =>
  typeof text === 'string' && text.length > 0 && text.length <= lengthMax

const providers: Record<string, (request: Received) => Reply> = {
  webhook: () => ({ status: 204 }),
  ntfy({ url, body }) {
    if (url.pathname !== '/ntfy/' || !isText(body.topic, 64))
      return { status: 400, body: { code: 40009, http: 400, error: 'invalid request: topic invalid' } }
    if (Buffer.byteLength(body.message) > 4095)
      return {
        status: 400,
        body: { code: 40014, http: 400, error: 'invalid request: attachments not allowed' },
      }
    return { status: 200, body: { id: 'hwQ2YpKdmg', event: 'message', topic: body.topic } }
  },
  slack({ body }) {
    if (!isText(body.text, 40_000)) return { status: 400, body: 'no_text' }
    const fits = ({ type, text }: Json) => isText(text.text, type === 'header' ? 150 : 3000)
    return body.blocks.every(fits) ? { status: 200, body: 'ok' } : { status: 400, body: 'invalid_blocks' }
  },
  // A Teams workflow responds before it validates the card.
  teams: () => ({ status: 202 }),
  discord({ url, body }) {
    if (!isText(body.content, 2000))
      return { status: 400, body: { code: 50035, message: 'Invalid Form Body' } }
    return url.searchParams.get('wait') === 'true' ? { status: 200, body: { id: '1042' } } : { status: 204 }
  },
  telegram({ url, body }) {
    const refusal = (status: number, description: string) => ({
      status,
      body: { ok: false, error_code: status, description },
    })
    if (url.pathname !== `/telegram/bot${botToken}/sendMessage`) return refusal(401, 'Unauthorized')
    if (!isText(body.text, 4096)) return refusal(400, 'Bad Request: message is too long')
    return { status: 200, body: { ok: true, result: { message_id: 7 } } }
  },
  pagerduty({ url, body: { routing_key, event_action, dedup_key, payload } }) {
    const isTrigger =
      isText(payload?.summary, 1024) &&
      isText(payload?.source, 1024) &&
      ['critical', 'error', 'warning', 'info'].includes(payload?.severity)
    const isValid =
      url.pathname === '/pagerduty/v2/enqueue' &&
      routing_key === routingKey &&
      isText(dedup_key, 255) &&
      (event_action === 'trigger' ? isTrigger : ['acknowledge', 'resolve'].includes(event_action))
    return isValid
      ? { status: 202, body: { status: 'success', message: 'Event processed', dedup_key } }
      : { status: 400, body: { status: 'invalid event', message: 'Event object is invalid' } }
  },
}

export type ChatProviders = Awaited<ReturnType<typeof startChatProviders>>

export async function startChatProviders() {
  const received: Received[] = []
  /** Scripted responses for the next requests, by channel kind. */
  const scripted = new Map<string, Reply[]>()
  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? '/', 'http://provider')
    const raw = await readText(request)
    const one = {
      kind: url.pathname.split('/')[1] ?? '',
      url,
      headers: request.headers,
      raw,
      body: JSON.parse(raw),
    }
    received.push(one)
    const reply = scripted.get(one.kind)?.shift() ?? providers[one.kind]?.(one) ?? 'hang'
    if (reply === 'hang') return
    const { status, body = '', headers } = reply
    response.writeHead(status, headers).end(typeof body === 'string' ? body : JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return {
    origin,
    received,
    methods: {
      webhook: { kind: 'webhook', address: `${origin}/webhook/Secret0123456789` },
      ntfy: { kind: 'ntfy', address: `${origin}/ntfy/Secret0123456789`, token: 'tk_Secret0123456789' },
      slack: { kind: 'slack', address: `${origin}/slack/T1/B1/Secret0123456789` },
      teams: { kind: 'teams', address: `${origin}/teams/invoke?sig=Secret0123456789` },
      discord: { kind: 'discord', address: `${origin}/discord/1/Secret0123456789` },
      telegram: { kind: 'telegram', address: '-100123', token: botToken, url: `${origin}/telegram` },
      pagerduty: { kind: 'pagerduty', address: routingKey, url: `${origin}/pagerduty` },
    } as const,
    of: (kind: string) => received.filter((one) => one.kind === kind),
    answer: (kind: string, ...replies: Reply[]) => void scripted.set(kind, replies),
    reset() {
      received.length = 0
      scripted.clear()
      server.closeAllConnections()
    },
    async close() {
      server.closeAllConnections()
      await once(server.close(), 'close')
    },
  }
}
