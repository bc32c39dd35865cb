/** Contact methods and the operator's settings through the API: secrets, masks, limits and warnings. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { rotateSecrets } from '../../../coordinator/flow/monitors/secrets.ts'
import { disableDestination } from '../../../coordinator/store/notifications/destinations.ts'
import {
  type Ask,
  type Json,
  secretKeysOf,
  startTestApi,
  type TestApi,
} from '../../support/coordinator/api.ts'
import { testKeys, testSettings } from '../../support/coordinator/settings.ts'
import {
  botToken,
  type ChatProviders,
  loopbackAllowed,
  startChatProviders,
} from '../../support/notifications/chat-providers.ts'

const settings = testSettings({
  network: loopbackAllowed,
  gateways: [{ name: 'console', kind: 'console', send: async () => ({}) }],
})
let keys = testKeys
let api: TestApi
let providers: ChatProviders
let ask: Ask
beforeAll(async () => {
  ;[api, providers] = await Promise.all([
    startTestApi({ settings, secretKeys: () => keys() }),
    startChatProviders(),
  ])
  ask = (await api.customer('Acme')).ask
})
afterAll(() => Promise.all([api.stop(), providers.close()]))

const create = (methods: object[], headers = {}) =>
  ask('POST', '/v1/contacts', { name: 'Ann', methods }, headers)
const change = ({ id }: Json, methods: object[]) => ask('PATCH', `/v1/contacts/${id}`, { methods })
const tryOut = async ({ id, methods }: Json, index = 0, as = ask) =>
  await as('POST', '/v1/test-messages', { contact_id: id, method_id: methods[index].id })
const errorOf = ({ body }: Json) => `${body.errors?.[0].field} ${body.errors?.[0].message}`

async function everythingStored(): Promise<string> {
  const tables = ['contact_methods', 'secrets', 'settings', 'audit_log', 'idempotency_keys', 'sms_tests']
  const rows = await Promise.all(tables.map((table) => api.admin`select * from ${api.admin(table)}`))
  return JSON.stringify(rows, (_, value) =>
    value?.type === 'Buffer' ? Buffer.from(value.data).toString() : value,
  )
}

test('the session shows at once that a contact has a working channel', async () => {
  expect((await ask('GET', '/session')).body).toMatchObject({ phones_ring: false, has_sms_gateway: false })
  // A stranger must not learn that nobody would be alerted.
  expect((await api.as('')('GET', '/session')).body).toMatchObject({
    phones_ring: true,
    has_sms_gateway: true,
  })
  const { body: contact } = await create([providers.methods.ntfy])
  expect((await ask('GET', '/session')).body).toMatchObject({ phones_ring: true, has_sms_gateway: false })
  await ask('DELETE', `/v1/contacts/${contact.id}`)
})

describe('a contact', () => {
  test('shows a signing secret once, stores no plaintext secret, and keeps secrets when written back', async () => {
    const methods = Object.values(providers.methods)
    const { body: created } = await create(methods, { 'idempotency-key': 'once' })
    expect(created.methods[0].secret).toMatch(/^whsec_/)
    const { body: repeated } = await create(methods, { 'idempotency-key': 'once' })
    const { body: read } = await ask('GET', `/v1/contacts/${created.id}`)
    expect(repeated).toEqual(read)
    expect(read.methods[0]).toMatchObject({
      address: expect.stringMatching(/^http:..[\d.:]+\/\*{3}\w{12}$/),
      secret: null,
    })

    expect((await change(read, read.methods)).body).toEqual(read)
    for (const index of methods.keys()) expect((await tryOut(read, index)).body.outcome).toBe('accepted')
    expect(providers.of('ntfy')[0]?.headers.authorization).toBe('Bearer tk_Secret0123456789')
    expect(JSON.stringify(read) + (await everythingStored())).not.toMatch(/Secret|R0123|whsec_/)

    await ask('DELETE', `/v1/contacts/${read.id}`)
    expect(await api.admin`select from secrets`).toHaveLength(0)
  })

  test('needs its secrets entered again when the host changes', async () => {
    const { ntfy, telegram, pagerduty, webhook } = providers.methods
    const { body: contact } = await create([ntfy, telegram, pagerduty, webhook])
    const [push, bot, duty, hook] = contact.methods
    const again = 'must be entered again, because the host has changed'
    const elsewhere = 'https://elsewhere.example'
    expect(errorOf(await change(contact, [{ ...push, address: `${elsewhere}/topic` }]))).toBe(
      `methods.0.token ${again}`,
    )
    expect(errorOf(await change(contact, [{ ...bot, url: elsewhere }]))).toBe(`methods.0.token ${again}`)
    expect(errorOf(await change(contact, [{ ...duty, url: elsewhere }]))).toBe(`methods.0.address ${again}`)
    const masked = { ...push, address: push.address.replace(providers.origin, elsewhere) }
    expect(errorOf(await change(contact, [masked]))).toContain('is a mask that matches no stored address')

    const moved = async (address: string) =>
      (await change(contact, [{ ...hook, secret: null, address }])).body.methods[0]
    expect((await moved(`${providers.origin}/webhook/other`)).secret).toBeNull()
    expect((await moved(`${elsewhere}/hook`)).secret).toMatch(/^whsec_/)
  })

  test.each([
    [
      { kind: 'webhook', address: 'http://10.0.0.1/hook' },
      'methods.0.address cannot be used: 10.0.0.1 is not a public',
    ],
    [
      { kind: 'webhook', address: 'ftp://files.example/' },
      'methods.0.address must be a URL that starts with https://',
    ],
    [
      { kind: 'telegram', address: '1', token: botToken, url: 'http://192.168.0.1' },
      'methods.0.url cannot be used',
    ],
    [{ kind: 'telegram', address: '1' }, 'methods.0.token is required for telegram'],
    [
      { kind: 'slack', address: 'https://hooks.example/x', token: 'x' },
      'methods.0.token is not a field of slack',
    ],
    [{ kind: 'ntfy', address: 'https://ntfy.example/' }, 'methods.0.address must end with the topic'],
    [{ kind: 'email', address: 'a@b.example, c@d.example' }, 'methods.0.address must be one mail address'],
    [
      { kind: 'voice', address: '+61412345678' },
      'methods.0.kind is not included in the service level standard',
    ],
  ])('cannot have %j', async (method, fault) => {
    expect(errorOf(await create([method]))).toContain(fault)
  })

  test('stays disabled when written back, and is enabled by a new token', async () => {
    const { body: contact } = await create([providers.methods.telegram])
    await disableDestination(api.admin, { customer_id: contact.customer_id, address: '-100123' }, '401')
    const [bot] = (await change(contact, contact.methods)).body.methods
    expect(bot.disabled).toBe(true)
    expect((await change(contact, [{ ...bot, token: '1:new' }])).body.methods[0].disabled).toBe(false)
  })

  test('of another customer cannot be tested, and tests are capped', async () => {
    const other = await api.customer('Other')
    const { body: contact } = await create([providers.methods.slack])
    expect((await tryOut(contact, 0, other.ask)).status).toBe(404)
    await api.admin`
      insert into sms_tests (id, customer_id, channel, address)
      select gen_random_uuid(), ${contact.customer_id}, 'slack', 'x' from generate_series(1, 100)`
    expect(await tryOut(contact)).toMatchObject({
      status: 429,
      body: { detail: expect.stringContaining('100 test') },
    })
    await api.admin`delete from sms_tests`
  })
})

test('a policy warns if it has only e-mail, and any working channel gives a maximum time to alert', async () => {
  const { body: contact } = await create([{ kind: 'email', address: 'ann@acme.example' }])
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  const { body: policy } = await ask('POST', '/v1/escalation-policies', { name: 'Mail', steps })
  expect(policy.notice).toContain('Alerts go only by e-mail, which')
  const { body: monitor } = await ask('POST', '/v1/monitors', {
    name: 'Acme',
    kind: 'roundtrip',
    target: { address: 'scout@acme.example' },
    escalation_policy_id: policy.id,
  })
  const notice = async () => (await ask('GET', `/v1/escalation-policies/${policy.id}`)).body.notice
  const lacks = async () => (await ask('GET', `/v1/monitors/${monitor.id}`)).body.detection_bound_lacks
  expect(await notice()).toContain('to acme.example, which is monitored')
  // There is no SMTP account.
  expect(await lacks()).toContain('contact')

  await change(contact, [...contact.methods, providers.methods.ntfy])
  expect(await notice()).toBeNull()
  expect((await lacks()).filter((lack: string) => /contact|gateway/.test(lack))).toEqual([])
  const { items } = (await api.operator('GET', '/v1/readiness')).body
  const statusOf = (wanted: string) => items.find(({ id }: Json) => id === wanted).status
  expect(['sms_gateways', 'policies', 'contacts'].map(statusOf)).toEqual(['ok', 'ok', 'ok'])
})

describe('the settings', () => {
  const set = (body: object) => api.operator('PATCH', '/v1/settings', body)
  const smtp = {
    host: 'SMTP.example.org',
    port: 465,
    user: 'alerts',
    password: ' Secret ',
    from: 'a@example.org',
  }
  const gateways = [
    { kind: 'twilio', account: 'AC1', secret: 'Secret-token' },
    {
      kind: 'http',
      url: 'https://sms.example/?key=Secret&to={to}&text={text}',
      headers: { 'x-key': 'Secret' },
    },
  ]

  test('apply at once, are masked, and survive being written back', async () => {
    const operator_destinations = [providers.methods.ntfy]
    const { body: saved } = await set({ smtp, sms_gateways: gateways, operator_destinations })
    expect(JSON.stringify(saved) + (await everythingStored())).not.toContain('Secret')
    expect((await set(saved)).body).toEqual(saved)
    expect(settings.smtp).toEqual({ ...smtp, dnsServers: [], host: 'smtp.example.org', tls: 'implicit' })
    const tested = await api.operator('POST', '/v1/test-messages', {
      method_id: saved.operator_destinations[0].id,
    })
    expect(tested.body.outcome).toBe('accepted')

    expect(errorOf(await set({ smtp: { ...saved.smtp, host: 'evil.example' } }))).toContain(
      'smtp.password must be entered',
    )
    const [twilio] = saved.sms_gateways
    expect(errorOf(await set({ sms_gateways: [{ ...twilio, url: 'https://evil.example' }] }))).toContain(
      'sms_gateways.0.secret must be entered again',
    )
    expect(errorOf(await set({ sms_gateways: [{ kind: 'twilio', account: 'AC1' }] }))).toMatch(
      /^sms_gateways.0.*secret/,
    )
  })

  test('keep the secret of a gateway that is renamed, also if another of its kind goes', async () => {
    const twilio = (name: string) => ({
      kind: 'twilio',
      name,
      account: `AC${name}`,
      secret: `of ${name}`,
      sender: '+61491570156',
    })
    const [, second] = (await set({ sms_gateways: [twilio('a'), twilio('b')] })).body.sms_gateways
    expect((await set({ sms_gateways: [{ ...second, name: 'c' }] })).status).toBe(200)
    expect((await set({ sms_gateways: [{ ...second, name: 'd', sender: 'Acme' }] })).status).toBe(200)
    expect(settings.stored.sms_gateways).toMatchObject([{ name: 'd', secret: 'of b' }])
    const moved = { ...second, name: 'e', url: 'https://else.example' }
    expect(errorOf(await set({ sms_gateways: [moved] }))).toContain('secret must be entered again')
  })

  test('are locked if the environment sets them, and inaccessible to customers', async () => {
    expect((await api.operator('GET', '/v1/settings')).body.locked.references).toBe('MAILSCOUT_REFERENCES')
    expect(await set({ references: [] })).toMatchObject({ status: 409 })
    expect((await ask('GET', '/v1/settings')).status).toBe(403)
  })

  test('and the destinations are re-encrypted with a new key', async () => {
    const { body: contact } = await create([providers.methods.slack])
    await set({ smtp })
    await rotateSecrets(api.database, secretKeysOf('the new key', 'key of the tests')())
    keys = secretKeysOf('the new key')
    expect((await api.operator('GET', '/v1/settings')).body.smtp.host).toBe('smtp.example.org')
    expect((await change(contact, [providers.methods.slack])).body).toEqual(contact)
    expect((await tryOut(contact)).body.outcome).toBe('accepted')
  })
})
