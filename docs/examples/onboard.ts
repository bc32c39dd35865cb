/** Onboards a customer, waits for its first round trip, and verifies a webhook. See guides/billing.md. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import createClient from 'openapi-fetch'
import { Webhook } from 'standardwebhooks'
import type { components, paths, webhooks } from './mailscout.d.ts'

type Schemas = components['schemas']
type WebhookEvent = webhooks[keyof webhooks]['post']['requestBody']['content']['application/json']

const { URL: baseUrl, KEY, WEBHOOK_PORT = '9099' } = process.env
const [address, host] = process.argv.slice(2)
if (!baseUrl || !KEY || !address) throw new Error('Usage: URL=… KEY=… node onboard.ts ADDRESS [HOST:PORT]')

const api = createClient<paths>({ baseUrl, headers: { authorization: `Bearer ${KEY}` } })

function ok<T>({ data, error }: { data?: T; error?: Schemas['Problem'] }): T {
  if (data === undefined) throw new Error(`${error?.code}: ${error?.detail}`)
  return data
}

// A real integration keeps this secret, and receives webhooks at a public HTTPS address.
const secret = `whsec_${randomBytes(32).toString('base64')}`
const receiver = createServer(async (request, response) => {
  try {
    const headers = request.headers as Record<string, string>
    const event = new Webhook(secret).verify(await text(request), headers) as WebhookEvent
    console.log(`Verified webhook: ${event.type} for ${event.data.customer?.external_id}`)
    response.writeHead(204).end()
  } catch {
    response.writeHead(400).end()
  }
})
await once(receiver.listen(Number(WEBHOOK_PORT), '127.0.0.1'), 'listening')

const webhook = { kind: 'webhook', address: `http://127.0.0.1:${WEBHOOK_PORT}/`, secret } as const
const body: Schemas['Onboarding'] = {
  external_id: 'C-1042',
  name: 'Acme',
  service_level: 'standard',
  labels: { server: 'mx7' },
  contacts: [{ external_id: 'billing', name: 'Billing system', methods: [webhook] }],
  escalation_policy: {
    steps: [
      { after_s: 0, contacts: ['billing'] },
      { after_s: 600, contacts: ['billing'] },
    ],
  },
  monitors: [
    {
      external_id: 'mail',
      name: 'Acme mail',
      kind: 'roundtrip',
      preset: 'quick',
      target: { address, ...(host && { host }) },
    },
  ],
}
const { created, contacts, monitors, notes } = ok(await api.POST('/v1/customers/onboard', { body }))
const [contact] = contacts
const [monitor] = monitors
if (!contact || !monitor) throw new Error('The response lists every contact and monitor of the request')
console.log(created ? 'Created the customer.' : 'The customer exists already.', ...notes)
console.log(`If the mail server has no responder yet, run there:\n  ${monitor.responder_command}`)

const byId = (id: string) => ({ params: { path: { id } } })
while (ok(await api.GET('/v1/monitors/{id}', byId(monitor.id))).decision !== 'up') await setTimeout(1000)
console.log('The round trip is up.')

const { methods } = ok(await api.GET('/v1/contacts/{id}', byId(contact.id)))
for (const { id } of methods.filter(({ kind }) => kind === 'webhook'))
  ok(await api.POST('/v1/test-messages', { body: { contact_id: contact.id, method_id: id } }))
receiver.close()
