/** What a monitor stores of a request, at every entrance. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { isService, type Kind, kinds } from '../../../common/monitor-types/kinds.ts'
import { derivedNames } from '../../../coordinator/core/monitors/settings/wish.ts'
import {
  importLookUpQueue,
  importProposalQueue,
  importQueue,
} from '../../../coordinator/features/imports/manage/queues.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { withHeavyWork } from '../../support/coordinator/heavy-work.ts'
import { nextOf } from '../../support/coordinator/queues.ts'
import { testKeys } from '../../support/coordinator/settings.ts'
import { addProbe } from '../../support/samples/records.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
  for (const region of ['eu', 'us']) await addProbe(api.admin, region)
})
afterAll(() => api.stop())

async function ask(method: string, path: string, body?: object): Promise<Json> {
  const answer = await api.operator(method, `/v1/${path}`, body)
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
  return answer.body
}

const address = 'scout@acme.example'
const host = 'mail.acme.example'
const auth = { user: address, password: 'secret' }
const targets: Record<Kind, object> = {
  roundtrip: { address },
  forward: { address },
  mailbox: { address, mailbox: { protocol: 'imap', host, auth } },
  outgoing: { address, host, auth },
  smtp: { host },
  imap: { host },
  pop3: { host },
}
const timingOf = (monitor: Json) => Object.fromEntries(derivedNames.map((name) => [name, monitor[name]]))
const roundTrip = { name: 'M', kind: 'roundtrip', target: { address } }

let customers = 0
/** It has one policy. */
async function addCustomer(service_level = 'premium') {
  const name = `Customer ${++customers}`
  const { id: customer_id } = await ask('POST', 'customers', { name, external_id: name, service_level })
  const methods = [{ kind: 'sms', address: '+61412345678' }]
  const contact = await ask('POST', 'contacts', { customer_id, name: 'Ann', methods })
  const steps = [{ after_s: 0, contact_ids: [contact.id] }]
  const addPolicy = (title: string) => ask('POST', 'escalation-policies', { customer_id, name: title, steps })
  return {
    name,
    customer_id,
    addPolicy,
    policy: await addPolicy('Main'),
    create: (monitor: object) => ask('POST', 'monitors', { customer_id, ...monitor }),
    monitors: async () => (await ask('GET', `monitors?customer_id=${customer_id}`)).data,
  }
}
type Customer = Awaited<ReturnType<typeof addCustomer>>

const advanceImports = nextOf<Parameters<typeof importQueue>[0]>(
  importProposalQueue,
  importLookUpQueue,
  importQueue,
)

const entrances: Record<string, (customer: Customer, monitor: Json) => Promise<unknown>> = {
  api: (customer, monitor) => customer.create(monitor),
  wizard: ({ customer_id }, monitor) =>
    ask('POST', 'mail-systems', { customer_id, name: 'S', monitors: [monitor] }),
  onboarding: ({ name }, monitor) =>
    ask('POST', 'customers/onboard', { external_id: name, monitors: [{ ...monitor, external_id: 'm' }] }),
  file: ({ name }, monitor) =>
    ask('POST', 'config/apply', {
      customers: [{ name, monitors: [{ ...monitor, escalation_policy: 'Main' }] }],
    }),
  async import({ name }, { kind, preset }) {
    const csv = `Customer,${isService(kind) ? 'Host' : 'Address'},Types\n${name},${isService(kind) ? host : address},${kind}`
    const { id } = await ask('POST', `imports${preset ? `?preset=${preset}` : ''}`, { csv })
    await ask('POST', `imports/${id}/start`)
    const keys = { keys: { rootX: '', rootKid: '' }, secretKeys: testKeys, logger: silentLogger }
    while (await advanceImports(withHeavyWork({ ...api.context, ...keys })));
  },
}

test.each(
  kinds.flatMap((kind) =>
    (isService(kind) ? [{}] : [{}, { preset: 'quick' }]).map((wish) => ({ kind, wish })),
  ),
)('a $kind with the wish $wish gets the same settings at every entrance', async ({ kind, wish }) => {
  const { customer_id } = await addCustomer()
  const { settings } = await ask(
    'GET',
    `monitors/preview?${new URLSearchParams({ customer_id, kind, ...wish })}`,
  )
  expect(settings).toMatchObject({
    vantages: 2,
    quorum: 2,
    ...(isService(kind) && { mode: 'seed', retest_wait_s: 75 }),
  })
  for (const [entrance, create] of Object.entries(entrances)) {
    // A spreadsheet has no logins.
    if (entrance === 'import' && (kind === 'mailbox' || kind === 'outgoing')) continue
    const customer = await addCustomer()
    await create(customer, { name: 'M', kind, target: targets[kind], ...wish })
    const expected = { ...settings, set_fields: Object.keys(wish), escalation_policy_id: customer.policy.id }
    expect(await customer.monitors(), entrance).toMatchObject([expected])
  }
})

describe('a value', () => {
  const change = ({ id }: Json, body: object) => ask('PATCH', `monitors/${id}`, body)

  test('that is sent back stays derived, also beside another speed', async () => {
    const monitor = await (await addCustomer()).create({ ...roundTrip, timeout_s: 900 })
    const echo = { ...timingOf(monitor), preset: monitor.preset }
    expect(await change(monitor, echo)).toMatchObject({ set_fields: ['timeout_s'], generation: 1 })
    expect(await change(monitor, { ...echo, preset: 'quick' })).toMatchObject({
      period_s: 600,
      follow_up: true,
      set_fields: ['preset', 'timeout_s'],
    })
    expect(await change(monitor, { preset: 'classic', period_s: 600 })).toMatchObject({
      period_s: 600,
      follow_up: false,
    })
  })

  test('never releases the speed by set_fields, and stores a speed that is chosen alone', async () => {
    const monitor = await (await addCustomer()).create(roundTrip)
    expect((await change(monitor, { preset: 'classic' })).set_fields).toEqual(['preset'])
    expect((await change(monitor, { set_fields: ['quorum'] })).set_fields).toEqual(['preset', 'quorum'])
  })

  test('is released by null in a repeated onboarding, and derived by null in a new monitor', async () => {
    const onboard = (period_s: number | null) =>
      ask('POST', 'customers/onboard', {
        external_id: 'nulls',
        name: 'Nulls',
        service_level: 'standard',
        monitors: [{ ...roundTrip, external_id: 'm', period_s, timeout_s: null }],
      })
    const shown = ({ monitors }: Json) => ask('GET', `monitors/${monitors[0].id}`)
    expect(await shown(await onboard(600))).toMatchObject({ period_s: 600, set_fields: ['period_s'] })
    expect(await shown(await onboard(null))).toMatchObject({ period_s: 1200, set_fields: [] })
  })

  test('is set by set_fields, and released by null', async () => {
    const monitor = await (await addCustomer()).create(roundTrip)
    expect((await change(monitor, { set_fields: ['vantages'] })).set_fields).toEqual(['vantages'])
    expect(await change(monitor, { period_s: 120 })).toMatchObject({ period_s: 120, open_period_s: 120 })
    expect(await change(monitor, { period_s: null, vantages: null })).toMatchObject({
      ...timingOf(monitor),
      set_fields: [],
    })
    expect((await ask('GET', `monitors/${monitor.id}/time-changes`)).data).toMatchObject([
      { reason: 'edit', after_s: monitor.detection_bound_s },
      { reason: 'edit', before_s: monitor.detection_bound_s },
    ])
  })
})

test('a quorum that a lower level does not allow hinders no other edit', async () => {
  const { id, customer_id } = await (await addCustomer()).create({ ...roundTrip, quorum: 4 })
  await ask('PATCH', `customers/${customer_id}`, { service_level: 'standard' })
  expect(await ask('PATCH', `monitors/${id}`, { name: 'Other' })).toMatchObject({ quorum: 3 })
})

test('an export has only the wish, and applying it changes nothing', async () => {
  const customer = await addCustomer()
  await customer.create({ ...roundTrip, preset: 'quick', timeout_s: 600, escalation_policy_id: null })
  const file = await ask('GET', `config?customer=${customer.customer_id}`)
  expect(file.customers[0].monitors).toEqual([{ ...roundTrip, preset: 'quick', timeout_s: 600 }])
  expect((await ask('POST', 'config/apply', file)).changes).toEqual([])
})

test('a service level names the speed of monitors that have none', async () => {
  const limits = { vantages: 1, quorum: 1, period_min_s: 60, mode: 'seed', channels: ['sms'], sms_per_day: 9 }
  await ask('POST', 'service-levels', { name: 'swift', preset: 'quick', ...limits })
  const { create } = await addCustomer('swift')
  expect(await create(roundTrip)).toMatchObject({ preset: 'quick', period_s: 300, set_fields: [] })
  expect(await create({ ...roundTrip, preset: 'classic' })).toMatchObject({ period_s: 1200 })
})

test('no policy is chosen among several, nor for a file that names none', async () => {
  const customer = await addCustomer()
  await ask('POST', 'config/apply', { customers: [{ name: customer.name, monitors: [roundTrip] }] })
  await customer.addPolicy('Other')
  await customer.create(roundTrip)
  expect(await customer.monitors()).toMatchObject([
    { escalation_policy_id: null },
    { escalation_policy_id: null },
  ])
})
