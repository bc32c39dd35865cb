/** What providers' responses mean, and that whatever can be saved can be sent. */
import { afterAll, beforeEach, expect, test } from 'vitest'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { Destination } from '../../../coordinator/channels/channel.ts'
import { channels, sendTo, standaloneMessage } from '../../../coordinator/channels/kinds.ts'
import { twimlOf } from '../../../coordinator/channels/voice/render.ts'
import { loopbackAllowed, startChatProviders } from '../../support/notifications/chat-providers.ts'
import { submissionServer } from '../../support/servers/submission-server.ts'

const providers = await startChatProviders()
beforeEach(providers.reset)
afterAll(providers.close)

const outlets = { gateways: [], smtp: null, voice: null, network: loopbackAllowed }
const way = { outlets, runtime, isCustomers: true }
const message = standaloneMessage('page-1', { type: 'test' }, 0)
const send = (destination: Destination, outgoing = message) => sendTo(destination, outgoing, way)

const connectorError = (status: number) =>
  `Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error ${status}`
const webPage = '\n<!DOCTYPE html><html><title>Sign in</title></html>'

test.each([
  ['teams', 400, { error: { code: 'WorkflowTriggerIsNotEnabled', message: "state 'Suspended'" } }, 'gone'],
  ['teams', 404, { error: { code: 'WorkflowNotFound' } }, 'gone'],
  ['teams', 200, connectorError(429), 'unavailable'],
  ['teams', 200, connectorError(413), 'refused'],
  ['teams', 200, 'Webhook message delivery failed with error: timeout', 'refused'],
  ['teams', 202, { error: { code: 'InvalidRequestContent' } }, 'refused'],
  ['teams', 200, webPage, 'refused'],
  ['teams', 200, '1', 'accepted'],
  ['slack', 404, 'no_active_hooks', 'gone'],
  ['slack', 200, 'invalid_payload', 'refused'],
  ['slack', 200, { ok: false, error: 'not_authed' }, 'refused'],
  ['slack', 200, webPage, 'refused'],
  ['slack', 200, { success: true }, 'accepted'],
  ['discord', 200, webPage, 'refused'],
  ['discord', 200, { code: 50006, message: 'Cannot send an empty message' }, 'refused'],
  ['ntfy', 200, { error: 'limit reached' }, 'refused'],
  ['pagerduty', 202, { status: 'invalid event', errors: ['Length of routing_key is incorrect'] }, 'refused'],
  ['pagerduty', 200, webPage, 'refused'],
  ['webhook', 200, { success: false }, 'refused'],
  ['webhook', 200, { errors: [], error: 'none', status: 'open' }, 'accepted'],
  ['webhook', 200, { ok: true, error: 'a duplicate' }, 'accepted'],
  ['webhook', 200, webPage, 'accepted'],
] as const)('%s answers %i %j: %s', async (kind, status, body, outcome) => {
  providers.answer(kind, { status, body })
  expect(await send(providers.methods[kind])).toMatchObject({ outcome })
})

test.each(['*', '&', '@', '"', '語', '😀', '\u0301'])(
  'the longest names of %s fit every channel',
  async (one) => {
    const name = one.repeat(120)
    const alert = {
      type: 'down',
      monitor_name: name,
      code: 'K7QX',
      cause: one.repeat(1000),
      since_ms: 0,
      flapping: false,
    } as const
    const regions = { failing_regions: [name, name], passing_regions: [name], location_count: 3 }
    const link = `${'https://scout.example/'.padEnd(300, 'x')}/a/0123456789abcd`
    const outgoing = { ...standaloneMessage('page-1', { ...alert, ...regions }, 0, { id: '1', name }), link }
    for (const method of Object.values(providers.methods))
      expect(await send(method, outgoing), method.kind).toMatchObject({ outcome: 'accepted' })
    expect(twimlOf(outgoing, link.padEnd(360, 'x')).length).toBeLessThanOrEqual(4000)
  },
)

test.each(['100%sure', 'pä@ss'])('a URL with the password %s is sent as it was typed', async (password) => {
  const typed = providers.methods.webhook.address.replace('//', `//ann:${password}@`)
  await send({ kind: 'webhook', address: channels.webhook.fields.address.read(typed, null) })
  const login = Buffer.from(`ann:${password}`).toString('base64')
  expect(providers.received[0]?.headers.authorization).toBe(`Basic ${login}`)
})

test.each(['https://hooks.example:0/x', 'https://hooks..example/x', `https://${'a'.repeat(64)}.example/x`])(
  '%s can never be reached, and is not saved',
  (typed) => expect(() => channels.webhook.fields.address.read(typed, null)).toThrow('host name and port'),
)

test('unusual e-mail addresses are sent to as they were saved', async () => {
  const { port, envelopes } = await submissionServer({ password: 'secret', portFor: () => null })
  const login = { user: 'alerts', password: 'secret' }
  const smtp = { host: '127.0.0.1', port, tls: 'none', from: 'alerts@scout.example', ...login } as const
  const typed = ["O'Neil+a=b@Example.org", `${'a'.repeat(64)}@${'b'.repeat(63)}.example`]
  const saved = typed.map((text) => channels.email.fields.address.read(text, null))
  for (const address of saved)
    await sendTo({ kind: 'email', address }, message, { ...way, outlets: { ...outlets, smtp } })
  expect(envelopes.map(({ to }) => to)).toEqual(saved)
})
