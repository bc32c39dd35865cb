/** Each channel against a mock of its provider: what it sends, and how it interprets the responses. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { Destination, OutgoingMessage } from '../../../coordinator/channels/channel.ts'
import { directNetwork } from '../../../coordinator/channels/http/network.ts'
import { channels, sendTo } from '../../../coordinator/channels/kinds.ts'
import type { Alert } from '../../../coordinator/core/notifications/alert.ts'
import { describeAlert } from '../../../coordinator/core/notifications/message.ts'
import {
  botToken,
  type ChatProviders,
  loopbackAllowed,
  type Reply,
  startChatProviders,
} from '../../support/notifications/chat-providers.ts'

let providers: ChatProviders
beforeAll(async () => {
  providers = await startChatProviders()
})
beforeEach(() => providers.reset())
afterAll(() => providers.close())

type Kind = keyof ChatProviders['methods']
const kinds: Kind[] = ['webhook', 'ntfy', 'slack', 'teams', 'discord', 'telegram', 'pagerduty']
const link = 'https://scout.example/a/Ab_c-0123456'
const down = {
  type: 'down',
  monitor_name: 'Acme mail',
  code: 'K7QX',
  cause: 'no connection to mx.acme.example',
  since_ms: 1_795_448_028_000,
  failing_regions: ['eu', 'us'],
  passing_regions: ['ap'],
  location_count: 3,
  flapping: false,
} satisfies Alert

function send(kind: Kind, alert: Alert = down, customer = 'Acme Ltd', network = loopbackAllowed) {
  const outgoing: OutgoingMessage = {
    id: 'page-1',
    created_ms: down.since_ms,
    alert,
    link,
    escalated: false,
    message: describeAlert(alert, customer),
    customer: { id: 'customer-1', name: customer },
    incident: { id: 'incident-1', monitor_id: 'monitor-1' },
  }
  const destination: Destination = providers.methods[kind]
  const outlets = { gateways: [], smtp: null, voice: null, network }
  return sendTo(destination, outgoing, { outlets, runtime, isCustomers: true })
}
const sentBody = () => providers.received.at(-1)?.body

describe.each(kinds)('%s', (kind) => {
  test('carries the customer, the cause, the locations and the link', async () => {
    expect(await send(kind)).toMatchObject({ outcome: 'accepted' })
    for (const part of ['Acme Ltd', 'Acme mail', down.cause, 'eu, us', link])
      expect(providers.received[0]?.raw).toContain(part)
  })

  test.each(['<&>*_', '郵', '👩‍👩‍👧', 'e\u0301'])(
    'fits the limits when every text is a long run of %s',
    async (part) => {
      const name = part.repeat(120).slice(0, 120)
      const long = part.repeat(5000)
      const alert = {
        ...down,
        monitor_name: name,
        cause: long,
        failing_regions: [long],
        passing_regions: [long],
      }
      expect(await send(kind, alert, name)).toMatchObject({ outcome: 'accepted' })
      expect(providers.received[0]?.raw).toContain(link)
      // Teams accepts a card that is too large, and drops it later.
      if (kind === 'teams') expect(Buffer.byteLength(providers.received[0]?.raw ?? '')).toBeLessThan(20_000)
    },
  )

  test('keeps its secrets and the link out of a response that quotes them', async () => {
    const { address, ...more } = providers.methods[kind]
    const quoted = `${address.replace(providers.origin, '')} ${'token' in more ? more.token : ''} ${link}`
    providers.answer(kind, { status: 500, body: `cannot handle ${quoted}` })
    const { outcome, said } = await send(kind)
    expect([outcome, said]).toEqual(['unknown', expect.stringContaining('500 cannot handle')])
    expect(said).not.toMatch(/Secret|R0123|Ab_c/)
  })

  test('follows no redirect, and reaches no private address unless that is allowed', async () => {
    providers.answer(kind, { status: 307, headers: { location: `${providers.origin}/webhook` } })
    expect((await send(kind)).said).toContain('redirects are not followed')
    expect((await send(kind, down, 'Acme', directNetwork)).said).toContain('allowed for alerts')
    expect(providers.received).toHaveLength(1)
  })
})

describe("a server's response is shown as plain text", () => {
  const cause = '550 <!channel> @everyone <@U1> [click](https://evil.example) *now*\r\nBcc: x'
  const hostile = { ...down, cause }

  test('in Slack and Mattermost', async () => {
    await send('slack', hostile)
    const { text, blocks } = sentBody()
    expect(blocks.slice(0, 2).map((block: { text: { type: string } }) => block.text.type)).toEqual([
      'plain_text',
      'plain_text',
    ])
    expect(text + blocks[1].text.text).not.toMatch(/<|@everyone/)
    expect(text).toContain(String.raw`\[click\](https://evil.example) \*now\* Bcc: x`)
  })

  test('in Discord', async () => {
    await send('discord', hostile)
    expect(sentBody()).toMatchObject({ allowed_mentions: { parse: [] }, flags: 4 })
    expect(sentBody().content).not.toMatch(/(?<!\\)[<[]|@everyone/)
  })

  test('in Telegram', async () => {
    await send('telegram', hostile)
    expect(sentBody().parse_mode).toBeUndefined()
    expect(sentBody().text).not.toContain('@everyone')
  })

  test('in Teams', async () => {
    await send('teams', hostile)
    const types = providers.received[0]?.raw.match(/(?<="type":")[\w.]+/g)
    expect(new Set(types)).toEqual(
      new Set(['message', 'AdaptiveCard', 'RichTextBlock', 'TextRun', 'Action.OpenUrl']),
    )
  })
})

const telegramRefusal = (status: number, description: string, parameters = {}): Reply => ({
  status,
  body: { ok: false, error_code: status, description, parameters },
})

test.each<[Kind, Reply, string, number?]>([
  ['webhook', { status: 400 }, 'unavailable'],
  ['webhook', { status: 410 }, 'gone'],
  ['webhook', { status: 429, headers: { 'retry-after': '120' } }, 'unavailable', 120_000],
  ['ntfy', { status: 429, body: { code: 42901, error: 'limit reached: too many requests' } }, 'unavailable'],
  ['ntfy', { status: 403, body: { code: 40301, error: 'forbidden' } }, 'unavailable'],
  ['ntfy', { status: 200, body: '<html>Welcome</html>' }, 'refused'],
  ['slack', { status: 400, body: 'invalid_payload' }, 'refused'],
  ['slack', { status: 400, body: 'invalid_token' }, 'gone'],
  ['slack', { status: 404, body: 'no_service' }, 'gone'],
  ['slack', { status: 410, body: 'channel_is_archived' }, 'gone'],
  ['slack', { status: 429, headers: { 'retry-after': '30' } }, 'unavailable', 30_000],
  ['teams', { status: 502 }, 'unavailable'],
  ['discord', { status: 404, body: { code: 10015, message: 'Unknown Webhook' } }, 'gone'],
  ['discord', { status: 429, body: { retry_after: 0.6457, global: false } }, 'unavailable', 646],
  ['telegram', telegramRefusal(400, 'Bad Request: chat not found'), 'gone'],
  ['telegram', telegramRefusal(403, 'Forbidden: bot was blocked by the user'), 'gone'],
  ['telegram', telegramRefusal(429, 'Too Many Requests', { retry_after: 9 }), 'unavailable', 9000],
  ['pagerduty', { status: 400, body: 'Invalid routing key' }, 'refused'],
  ['pagerduty', { status: 429 }, 'unavailable'],
])('%s: %j means %s', async (kind, reply, outcome, retryAfterMs) => {
  providers.answer(kind, reply)
  const sent = await send(kind)
  expect([sent.outcome, sent.retryAfterMs ?? undefined]).toEqual([outcome, retryAfterMs])
})

test('a Telegram group that became a supergroup gets the message at its new ID', async () => {
  providers.answer(
    'telegram',
    telegramRefusal(400, 'Bad Request: group chat was upgraded', { migrate_to_chat_id: -1009 }),
  )
  expect(await send('telegram')).toMatchObject({ outcome: 'accepted' })
  expect(providers.received.map(({ body }) => body.chat_id)).toEqual(['-100123', '-1009'])
})

test('PagerDuty is left with no open alert after a test or a past outage', async () => {
  await send('pagerduty', { type: 'test' })
  await send('pagerduty', { ...down, type: 'past', ended_ms: down.since_ms + 60_000 })
  expect(providers.received.map(({ body }) => body.event_action)).toEqual([
    'trigger',
    'resolve',
    'trigger',
    'resolve',
  ])
})

test.each([
  ['ntfy', 'address', 'ntfy.sh/my-topic/', 'https://ntfy.sh/my-topic'],
  [
    'slack',
    'address',
    '<HTTPS://Hooks.Slack.com/services/T/B/x#top>',
    'https://hooks.slack.com/services/T/B/x',
  ],
  ['email', 'address', 'Ann <Ann@Example.ORG>', 'Ann@example.org'],
  ['telegram', 'token', `bot${botToken}`, botToken],
  ['pagerduty', 'url', 'https://events.eu.pagerduty.com/', 'https://events.eu.pagerduty.com'],
  ['voice', 'address', '+61 412 345 678', 'tel:+61412345678'],
] as const)('%s reads the %s %s', (kind, field, typed, stored) => {
  expect(channels[kind].fields[field]?.read(typed, null)).toBe(stored)
})
