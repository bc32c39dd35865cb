/** One request that creates or updates a customer, keyed by `external_id`. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { deleteCustomer } from '../../../../coordinator/store/access/customers.ts'
import {
  type Ask,
  type Json,
  startTestApi,
  type TestApi,
  testSetup,
} from '../../../support/coordinator/api.ts'
import { sessionsWaitingForLocks } from '../../../support/database/locks.ts'

let api: TestApi
let external_id: string
let count = 0
beforeAll(async () => {
  api = await startTestApi({ setup: testSetup({ returnDomains: ['probe.example'] }) })
  const small = {
    vantages: 1,
    quorum: 1,
    period_min_s: 3600,
    mode: 'seed',
    channels: ['sms'],
    sms_per_day: 5,
  }
  await api.operator('POST', '/v1/service-levels', { ...small, name: 'small', monitors_max: 2 })
})
beforeEach(() => {
  external_id = `C-${++count}`
})
afterAll(() => api.stop())

const sms = (address: string) => ({ kind: 'sms', address })
const ann = { external_id: 'admin', name: 'Ann', methods: [sms('0412 345 678')] }
const mail = {
  external_id: 'mail',
  name: 'Mail',
  kind: 'roundtrip',
  target: { address: 'scout@acme.example' },
}
const imap = { external_id: 'imap', name: 'IMAP', kind: 'imap', target: { host: 'imap.acme.example' } }
const whole = {
  name: 'Acme',
  service_level: 'standard',
  country: 'AU',
  contacts: [ann],
  monitors: [mail, imap],
}

const send = (body: object) => api.operator('POST', '/v1/customers/onboard', { external_id, ...body })
async function onboard(body: object = whole) {
  const answer = await send(body)
  expect(answer.status, answer.body.detail).toBe(200)
  return answer.body
}
const errorsOf = async (body: object) => (await send(body)).body.errors?.map(({ field }: Json) => field)
const get = async (path: string) => (await api.operator('GET', `/v1/${path}`)).body
const keyOf = async ({ customer }: Json): Promise<Ask> =>
  api.as(
    (await api.operator('POST', '/v1/api-keys', { scope: 'customer', customer_id: customer.id })).body.key,
  )
const numbersOf = async ({ id }: Json) =>
  (await get(`contacts/${id}`)).methods.map(({ address }: Json) => address)

test('it creates everything, connects it, and returns the ids and the command of the guide', async () => {
  const first = await onboard({ ...whole, labels: { Server: 'mx7' } })
  const { customer, contacts, monitors, escalation_policy_id } = first
  expect(first).toMatchObject({ created: true })
  expect(customer).toMatchObject({ external_id, labels: { server: 'mx7' }, monitors: 2 })
  expect((await get(`escalation-policies/${escalation_policy_id}`)).steps).toEqual([
    { after_s: 0, contact_ids: [contacts[0].id] },
  ])
  expect(await get(`monitors/${monitors[0].id}`)).toMatchObject({ external_id: 'mail', escalation_policy_id })
  const guide = await get(`monitors/${monitors[0].id}/responder`)
  expect(monitors.map((one: Json) => one.responder_command)).toEqual([guide.one_line.command, null])
  expect((await get('reports')).data).toMatchObject([{ external_id }])
  expect((await get('settings')).operator_destinations).toEqual([])

  const log = await get(`audit-log?customer_id=${customer.id}`)
  expect(await onboard({ ...whole, labels: { server: 'mx7' } })).toEqual({
    ...first,
    created: false,
    changes: [],
  })
  expect(await get(`audit-log?customer_id=${customer.id}`)).toEqual(log)
})

test('twenty identical requests at once create one customer', async () => {
  const answers = await Promise.all(Array.from({ length: 20 }, () => onboard()))
  expect(answers.filter(({ created }) => created)).toHaveLength(1)
  expect(new Set(answers.map(({ monitors }) => JSON.stringify(monitors))).size).toBe(1)
  expect((await get(`customers?external_id=${external_id}`)).data).toMatchObject([{ monitors: 2 }])
})

test('omitted fields, monitors and labels stay, and defaults follow what they depend on', async () => {
  const auth = { user: 'scout', password: 'hunter2 hunter2' }
  const { monitors } = await onboard({
    ...whole,
    time_zone: 'Australia/Sydney',
    labels: { plan: 'gold', server: 'mx7' },
    monitors: [mail, { ...imap, timeout_s: 45, target: { ...imap.target, auth } }],
  })
  const { customer, changes } = await onboard({
    labels: { plan: null, rack: 'b' },
    contacts: [{ external_id: 'admin', name: 'Ann Lee' }],
    monitors: [{ external_id: 'imap', vantages: 1, target: imap.target }],
  })
  expect(customer).toMatchObject({ name: 'Acme', time_zone: 'Australia/Sydney', monitors: 2 })
  expect(customer.labels).toEqual({ server: 'mx7', rack: 'b' })
  expect(changes.map(({ type }: Json) => type)).toEqual(['customer', 'contact', 'monitor'])
  expect(await get(`monitors/${monitors[1].id}`)).toMatchObject({
    name: 'IMAP',
    timeout_s: 45,
    quorum: 1,
    target: { auth: { user: 'scout' } },
  })
})

test('what the customer added survives a sync, and what the sync set is replaced', async () => {
  const first = await onboard()
  const ask = await keyOf(first)
  const [contact] = first.contacts
  const policy = `escalation-policies/${first.escalation_policy_id}`
  await ask('PATCH', `/v1/contacts/${contact.id}`, { methods: [sms('+61412345678'), sms('+61412000002')] })
  const bob = (await ask('POST', '/v1/contacts', { name: 'Bob', methods: [sms('+61412000003')] })).body
  const later = { after_s: 600, contact_ids: [bob.id] }
  await ask('PATCH', `/v1/${policy}`, { steps: [{ after_s: 0, contact_ids: [contact.id, bob.id] }, later] })
  await ask('PATCH', `/v1/monitors/${first.monitors[0].id}`, {
    escalation_policy_id: null,
    labels: { a: 'b' },
  })
  const system = (await ask('POST', '/v1/mail-systems', { name: 'Theirs' })).body
  const theirs = (await ask('POST', '/v1/escalation-policies', { name: 'Theirs', steps: [later] })).body
  const moved = { mail_system_id: system.id, escalation_policy_id: theirs.id }
  expect((await ask('PATCH', `/v1/monitors/${first.monitors[1].id}`, moved)).status).toBe(200)
  expect((await onboard()).changes).toEqual([])

  const cy = { external_id: 'tech', name: 'Cy', methods: [sms('+61412000004')] }
  const { contacts } = await onboard({
    ...whole,
    contacts: [{ ...ann, methods: [sms('+61412000009')] }, cy],
    escalation_policy: { steps: [{ after_s: 60, contacts: ['tech'] }] },
  })
  expect(await numbersOf(contact)).toEqual(['+61412000002', '+61412000009'])
  expect((await get(policy)).steps).toEqual([{ after_s: 60, contact_ids: [contacts[1].id, bob.id] }, later])
  expect(await get(`monitors/${first.monitors[0].id}`)).toMatchObject({
    escalation_policy_id: null,
    labels: { a: 'b' },
  })
})

test('nothing is adopted by name, but an existing customer can be linked by its external_id', async () => {
  const namesake = await api.customer('Acme')
  const { external_id: _, ...own } = mail
  const theirs = (await namesake.ask('POST', '/v1/monitors', own)).body
  await namesake.ask('POST', '/v1/contacts', { name: 'Ann', methods: [sms('+61412000002')] })
  expect((await onboard()).customer.id).not.toBe(namesake.id)

  external_id = 'linked'
  await api.operator('PATCH', `/v1/customers/${namesake.id}`, { external_id })
  expect((await onboard()).customer).toMatchObject({ id: namesake.id, monitors: 3 })
  expect((await namesake.ask('GET', '/v1/contacts')).body.data).toHaveLength(2)
  expect(await get(`monitors/${theirs.id}`)).toMatchObject({ external_id: null, escalation_policy_id: null })
})

test('later contacts join the first step, and later monitors get the policy', async () => {
  const bare = await onboard({ ...whole, contacts: [] })
  expect(bare.escalation_policy_id).toBeNull()
  const { escalation_policy_id } = await onboard({ contacts: [ann] })
  await onboard({ contacts: [{ ...ann, external_id: 'second' }] })
  const { monitors } = await onboard({ monitors: [mail, { ...imap, external_id: 'other' }] })
  expect((await get(`escalation-policies/${escalation_policy_id}`)).steps[0].contact_ids).toHaveLength(2)
  for (const { id } of monitors) expect(await get(`monitors/${id}`)).toMatchObject({ escalation_policy_id })
})

test('a contact that the request drops leaves a later step, which stays for those that the customer added', async () => {
  const stepsOf = (...ids: string[]) => ({ steps: ids.map((id) => ({ after_s: 60, contacts: [id] })) })
  const contacts = [ann, { ...ann, external_id: 'gone' }]
  const first = await onboard({ ...whole, contacts, escalation_policy: stepsOf('admin', 'gone') })
  const ask = await keyOf(first)
  const policy = `escalation-policies/${first.escalation_policy_id}`
  const bob = (await ask('POST', '/v1/contacts', { name: 'Bob', methods: [sms('+61412000003')] })).body
  const { steps } = await get(policy)
  steps[1].contact_ids.push(bob.id)
  await ask('PATCH', `/v1/${policy}`, { steps })
  await onboard({ escalation_policy: stepsOf('admin') })
  expect((await get(policy)).steps).toEqual([steps[0], { after_s: 60, contact_ids: [bob.id] }])
})

test("a monitor with the customer's own external_id is changed only once the operator takes it over", async () => {
  const ask = await keyOf(await onboard({ ...whole, monitors: [] }))
  const own = (await ask('POST', '/v1/monitors', { ...imap, name: 'Own' })).body
  expect(await errorsOf(whole)).toEqual(['monitors.1.external_id'])
  await api.operator('PATCH', `/v1/monitors/${own.id}`, { external_id: 'imap' })
  expect((await onboard()).monitors[1].id).toBe(own.id)
})

test('a request that waits for the deletion of its customer creates a new one', async () => {
  const { customer } = await onboard()
  const { waiting } = await api.admin.begin(async (sql) => {
    await deleteCustomer(sql, customer.id)
    const waiting = onboard()
    await expect.poll(() => sessionsWaitingForLocks(api.admin)).toBe(1)
    return { waiting }
  })
  expect((await waiting).created).toBe(true)
})

test('a change of service level adjusts all monitors', async () => {
  const { monitors } = await onboard()
  const { changes } = await onboard({ service_level: 'Small', monitors: [mail] })
  expect(changes).toMatchObject([{ differences: [{ field: 'service_level', to: 'small' }] }])
  for (const { id } of monitors) expect(await get(`monitors/${id}`)).toMatchObject({ period_s: 3600 })
  expect((await send({ monitors: [{ ...mail, external_id: 'third' }] })).body.detail).toContain('at most 2')
})

test.each([
  [{}, ['name', 'service_level']],
  [{ ...whole, service_level: 'platinum' }, ['service_level']],
  [
    { ...whole, monitors: [mail, { external_id: 'new', name: 'x' }] },
    ['monitors.1.kind', 'monitors.1.target'],
  ],
  [{ ...whole, monitors: [mail, { ...imap, external_id: 'mail' }] }, ['monitors.1.external_id']],
  [{ ...whole, monitors: [{ ...mail, slow_s: 900 }] }, ['monitors.0.slow_s']],
  [{ ...whole, contacts: [{ ...ann, methods: [sms('12')] }] }, ['contacts.0.methods.0.address']],
  [{ ...whole, labels: { 'a b': 'c' } }, ['labels.a b']],
  [{ ...whole, labels: { rack: 7 } }, ['labels.rack']],
  [
    { ...whole, escalation_policy: { steps: [{ after_s: 0, contacts: ['admin', 'Ann'] }] } },
    ['escalation_policy.steps.0.contacts.1'],
  ],
])('an invalid request names its fields and creates nothing: %j', async (body, fields) => {
  expect(await errorsOf(body)).toEqual(fields)
  expect((await get(`customers?external_id=${external_id}`)).data).toEqual([])
})

test('an export moves the customer to another installation, where the sync goes on', async () => {
  const { customer } = await onboard({ ...whole, name: 'Mover', labels: { monitor: 'x', contact_id: 'y' } })
  const other = await startTestApi()
  try {
    await other.operator('POST', '/v1/config/apply', await get(`config?customer=${customer.id}`))
    const { body } = await other.operator('POST', '/v1/customers/onboard', {
      ...whole,
      name: 'Mover',
      external_id,
    })
    expect(body).toMatchObject({ changes: [], customer: { labels: customer.labels } })
    expect(body.notes).toContainEqual(expect.stringContaining('No probe has enrolled'))
  } finally {
    await other.stop()
  }
})
