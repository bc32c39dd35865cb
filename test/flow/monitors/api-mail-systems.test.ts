/** The monitors of one mail system are created, shown and named together. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

/** A customer whose policy alerts Ann. */
async function customer(name: string) {
  const one = await api.customer(name)
  const { body: contact } = await one.ask('POST', '/v1/contacts', {
    name: 'Ann',
    methods: [{ kind: 'sms', address: '+61412345678' }],
  })
  const { body: policy } = await one.ask('POST', '/v1/escalation-policies', {
    name: 'Night',
    steps: [{ after_s: 0, contact_ids: [contact.id] }],
  })
  return { ...one, policyId: policy.id as string }
}

const host = 'mx.acme.example'
const all = [
  { kind: 'roundtrip', target: { address: 'scout@acme.example' } },
  { kind: 'smtp', target: { host } },
  { kind: 'imap', target: { host, auth: { user: 'scout', password: 'correct horse' } } },
  { kind: 'pop3', target: { host }, period_s: 300, name: 'Old phones' },
]

test('a customer sets up all four monitors in one request, with what they share given once', async () => {
  const { ask, policyId } = await customer('Acme')
  const { status, body } = await ask('POST', '/v1/mail-systems', {
    name: 'Acme mail',
    escalation_policy_id: policyId,
    period_s: 600,
    monitors: all,
  })
  expect(status).toBe(201)
  expect(body.monitors.map(({ name, kind, period_s }: Json) => [name, kind, period_s])).toEqual([
    ['Acme mail IMAP', 'imap', 600],
    ['Acme mail SMTP', 'smtp', 600],
    ['Acme mail round trip', 'roundtrip', 600],
    ['Old phones', 'pop3', 300],
  ])
  for (const monitor of body.monitors)
    expect(monitor).toMatchObject({
      escalation_policy_id: policyId,
      mail_system_id: body.id,
      mail_system_name: 'Acme mail',
    })
  expect((await ask('GET', `/v1/mail-systems/${body.id}`)).body).toEqual(body)
  expect((await ask('GET', '/v1/mail-systems')).body).toEqual({ data: [body], next_cursor: null })
  const [row] = await api.admin`select count(*)::int as waiting from monitors
    where mail_system_id = ${body.id} and assign_at is not null`
  expect(row?.waiting).toBe(4)
  expect(body.monitors[0].target.auth).toEqual({ user: 'scout' })
  expect(await api.admin`select from secrets where customer_id = ${body.customer_id}`).toHaveLength(1)
})

describe('an invalid request creates nothing, and names the field', () => {
  test.each([
    [
      'of the schema',
      { monitors: [all[0], { kind: 'imap', target: { host: 'mx acme' } }] },
      ['monitors.1.target.host'],
    ],
    [
      'that depends on the kind',
      { monitors: [all[0], { kind: 'imap', target: {} }, { kind: 'smtp', target: { host, messages: {} } }] },
      ['monitors.1.target.host', 'monitors.2.target.messages'],
    ],
    ['of one monitor', { monitors: [all[0], { ...all[1], slow_s: 900 }] }, ['monitors.1.slow_s']],
    ['of a shared setting', { slow_s: 3600, monitors: all.slice(0, 2) }, ['slow_s']],
    [
      'against the contract',
      { monitors: [all[0], { ...all[1], period_s: 1, open_period_s: 1 }] },
      ['monitors.1.period_s', 'monitors.1.open_period_s'],
    ],
  ])('%s', async (_, request, fields) => {
    const { ask } = await customer('Faulty')
    const { status, body } = await ask('POST', '/v1/mail-systems', { name: 'Faulty mail', ...request })
    expect(status).toBeGreaterThanOrEqual(400)
    expect(body.errors.map(({ field }: Json) => field)).toEqual(fields)
    expect((await ask('GET', '/v1/mail-systems')).body.data).toEqual([])
    expect((await ask('GET', '/v1/monitors')).body.data).toEqual([])
  })
})

test('an existing monitor joins and leaves by its setting', async () => {
  const { ask } = await customer('Gathering')
  const { body: monitor } = await ask('POST', '/v1/monitors', { name: 'Mail', ...all[0] })
  const { body: system } = await ask('POST', '/v1/mail-systems', { name: 'All mail' })
  expect(system.monitors).toEqual([])
  const move = (mail_system_id: string | null) =>
    ask('PATCH', `/v1/monitors/${monitor.id}`, { mail_system_id })
  expect((await move(system.id)).body).toMatchObject({ mail_system_name: 'All mail', generation: 1 })
  expect((await ask('GET', `/v1/mail-systems/${system.id}`)).body.monitors).toMatchObject([{ name: 'Mail' }])
  expect((await move(null)).body).toMatchObject({ mail_system_id: null, mail_system_name: null })
  expect((await ask('GET', `/v1/mail-systems/${system.id}`)).body.monitors).toEqual([])
})

test('a mail system can be renamed, and its monitors survive its deletion', async () => {
  const { ask } = await customer('Moving')
  const { body: system } = await ask('POST', '/v1/mail-systems', { name: 'Old', monitors: all })
  const renamed = await ask('PATCH', `/v1/mail-systems/${system.id}`, { name: 'New' })
  expect(renamed.body.monitors.map(({ mail_system_name }: Json) => mail_system_name)).toEqual(
    all.map(() => 'New'),
  )
  expect((await ask('DELETE', `/v1/mail-systems/${system.id}`)).status).toBe(204)
  expect((await ask('GET', `/v1/mail-systems/${system.id}`)).status).toBe(404)
  const { data } = (await ask('GET', '/v1/monitors')).body
  expect(data.map(({ mail_system_id }: Json) => mail_system_id)).toEqual(all.map(() => null))
})

test("another customer's mail system cannot be seen or joined", async () => {
  const acme = await customer('Acme Two')
  const other = await customer('Other')
  const { body: system } = await acme.ask('POST', '/v1/mail-systems', { name: 'Acme mail' })
  expect((await other.ask('GET', `/v1/mail-systems/${system.id}`)).status).toBe(404)
  expect((await other.ask('PATCH', `/v1/mail-systems/${system.id}`, { name: 'Mine' })).status).toBe(404)
  const joining = await other.ask('POST', '/v1/monitors', {
    name: 'Mail',
    mail_system_id: system.id,
    ...all[0],
  })
  expect(joining).toMatchObject({ status: 400, body: { errors: [{ field: 'mail_system_id' }] } })
})

test('a mail system is found by its name, however many are newer', async () => {
  const { ask } = await customer('Many')
  for (const name of ['old.example', 'new.example'])
    await ask('POST', '/v1/mail-systems', { name, monitors: [{ kind: 'smtp', target: { host } }] })
  const { body } = await ask('GET', '/v1/mail-systems?name=old.example&limit=1')
  expect(body).toMatchObject({
    data: [{ name: 'old.example', monitors: [{ kind: 'smtp' }] }],
    next_cursor: null,
  })
})
