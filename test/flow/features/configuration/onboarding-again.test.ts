/** Repeating an onboarding request keeps what the customer has added or moved, and says what it restores. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Json, startTestApi, type TestApi, testSetup } from '../../../support/coordinator/api.ts'
import { proveGateway } from '../../../support/notifications/proven-gateway.ts'
import { addWorkingProbes } from '../../../support/samples/working-probes.ts'

let api: TestApi
let count = 0
beforeAll(async () => {
  api = await startTestApi({ setup: testSetup({ returnDomains: ['probe.example'] }) })
  await addWorkingProbes(api.admin)
  await proveGateway(api)
})
afterAll(() => api.stop())

const sms = (last: number) => ({ kind: 'sms', address: `+6141200000${last}` })
const person = (name: string, last: number) => ({ external_id: name, name, methods: [sms(last)] })
const step = (after_s: number, ...contacts: string[]) => ({ after_s, contacts })
const imap = { external_id: 'imap', name: 'IMAP', kind: 'imap', target: { host: 'imap.acme.example' } }
const request = {
  name: 'Acme',
  service_level: 'standard',
  contacts: [person('Ann', 1), person('Boss', 2)],
  escalation_policy: { steps: [step(0, 'Ann'), step(3600, 'Boss')], repeat: 1 },
  monitors: [{ ...imap, period_s: 600 }],
}

async function call(method: string, path: string, body?: object): Promise<Json> {
  const answer = await api.operator(method, `/v1/${path}`, body)
  expect(answer.status, answer.body?.detail).toBeLessThan(300)
  return answer.body
}

async function begin() {
  const external_id = `C-${++count}`
  const onboard = (body: object = request) => call('POST', 'customers/onboard', { external_id, ...body })
  const first = await onboard()
  const customer_id = first.customer.id
  await call('POST', 'contacts', { customer_id, name: 'Bob', methods: [sms(3)] })
  const contacts = async (): Promise<Json[]> =>
    (await call('GET', `contacts?customer_id=${customer_id}`)).data
  const policy = `escalation-policies/${first.escalation_policy_id}`
  return {
    onboard,
    customer_id,
    policy,
    monitor: `monitors/${first.monitors[0].id}`,
    contact: async (name: string) => `contacts/${(await contacts()).find((one) => one.name === name).id}`,
    /** As `0 Ann, 120 Bob+Boss`. */
    async steps(): Promise<string> {
      const names = new Map((await contacts()).map(({ id, name }) => [id, name]))
      return (await call('GET', policy)).steps
        .map(
          ({ after_s, contact_ids }: Json) =>
            `${after_s} ${contact_ids.map((id: string) => names.get(id)).join('+')}`,
        )
        .join(', ')
    },
    async setSteps(text: string) {
      const ids = new Map((await contacts()).map(({ id, name }) => [name, id]))
      const steps = text.split(', ').map((one) => {
        const [after, names = ''] = one.split(' ')
        return { after_s: Number(after), contact_ids: names.split('+').map((name) => ids.get(name)) }
      })
      await call('PATCH', policy, { steps })
    },
  }
}

test.each([
  '0 Ann, 120 Bob, 3600 Boss',
  '0 Bob, 300 Ann, 3600 Boss',
  '0 Ann+Boss, 60 Bob',
  '0 Boss, 600 Ann',
  '0 Ann, 900 Bob+Boss',
])('the steps %s stay as the customer made them', async (text) => {
  const { onboard, steps, setSteps } = await begin()
  await setSteps(text)
  for (const _ of ['once', 'again']) expect(await onboard()).toMatchObject({ changes: [], notes: [] })
  expect(await steps()).toBe(text)
})

test('an inserted step stays in a policy that was onboarded before requests were recorded', async () => {
  const { onboard, steps, setSteps, customer_id } = await begin()
  await api.admin`delete from onboarding_records where customer_id = ${customer_id}`
  await setSteps('0 Ann, 120 Bob, 3600 Boss')
  await onboard()
  expect(await steps()).toBe('0 Ann, 120 Bob, 3600 Boss')
})

test.each([
  [[step(0, 'Ann'), step(1800, 'Boss')], '0 Ann, 120 Bob, 1800 Boss'],
  [[step(0, 'Ann')], '0 Ann, 120 Bob'],
  [[step(0, 'Cy'), step(3600, 'Boss')], '0 Cy, 120 Bob, 3600 Boss'],
  [[step(0, 'Ann'), step(600, 'Cy'), step(3600, 'Boss')], '0 Ann, 120 Bob, 480 Cy, 3600 Boss'],
  [[step(0, 'Ann'), step(60, 'Cy'), step(3600, 'Boss')], '0 Ann, 60 Cy, 60 Bob, 3600 Boss'],
  [[step(0, 'Boss'), step(3600, 'Ann')], '0 Boss, 120 Bob, 3600 Ann'],
])('the changed request %j leaves Bob at two minutes', async (given, expected) => {
  const { onboard, steps, setSteps } = await begin()
  await setSteps('0 Ann, 120 Bob, 3600 Boss')
  for (const _ of ['once', 'again'])
    await onboard({ contacts: [person('Cy', 4)], escalation_policy: { steps: given } })
  expect(await steps()).toBe(expected)
})

test('a contact that the customer took out of the policy stays out, and the notes say so', async () => {
  const { onboard, steps, setSteps } = await begin()
  await setSteps('0 Ann, 120 Bob')
  expect((await onboard()).notes).toEqual([expect.stringMatching(/"Boss" .* not put back/)])
  expect(await steps()).toBe('0 Ann, 120 Bob')
})

test('a number that the customer replaced is not added again, unlike a new one', async () => {
  const { onboard, contact } = await begin()
  const path = await contact('Ann')
  const numbers = async () => (await call('GET', path)).methods.map(({ address }: Json) => address.at(-1))
  await call('PATCH', path, { methods: [sms(8)] })
  for (const _ of ['once', 'again'])
    expect(await onboard()).toMatchObject({
      changes: [],
      notes: [expect.stringMatching(/"Ann" .* not added/)],
    })
  expect(await numbers()).toEqual(['8'])
  expect((await onboard({ contacts: [person('Ann', 9)] })).notes).toEqual([])
  expect((await numbers()).toSorted()).toEqual(['8', '9'])
})

test('a monitor that the customer moved stays there, until the request names another target', async () => {
  const { onboard, monitor } = await begin()
  await call('PATCH', monitor, { target: { host: 'new.acme.example' } })
  for (const _ of ['once', 'again'])
    expect(await onboard()).toMatchObject({ changes: [], notes: [expect.stringContaining('not moved back')] })
  await onboard({ monitors: [{ ...imap, target: { host: 'third.acme.example' } }] })
  expect((await call('GET', monitor)).target.host).toBe('third.acme.example')
})

test('the notes name the settings that it restores, but not those that the request changes', async () => {
  const { onboard, monitor, policy } = await begin()
  await call('PATCH', monitor, { period_s: 900 })
  await call('PATCH', policy, { repeat: 5 })
  expect((await onboard({ ...request, name: 'Acme Ltd' })).notes).toEqual([
    expect.stringMatching(/policy "Default" .* repeat/),
    expect.stringMatching(/monitor "IMAP" .* period_s/),
  ])
  expect((await onboard()).notes).toEqual([])
})

test('a deleted contact and monitor are restored with a note, and Bob keeps his time', async () => {
  const { onboard, monitor, contact, steps, setSteps } = await begin()
  await setSteps('0 Ann, 120 Bob')
  await call('DELETE', await contact('Boss'))
  await call('DELETE', monitor)
  expect((await onboard()).notes).toEqual([
    expect.stringMatching(/contact "Boss" .* created again/),
    expect.stringMatching(/monitor "IMAP" .* created again/),
  ])
  expect(await steps()).toBe('0 Ann, 120 Bob, 3480 Boss')
})

test('after the policy was deleted, the notes name a monitor without one, and the restored policy', async () => {
  const { onboard, monitor, policy } = await begin()
  await call('PATCH', monitor, { escalation_policy_id: null })
  await call('DELETE', policy)
  expect((await onboard({ monitors: [{ ...imap, external_id: 'new', name: 'New' }] })).notes).toEqual([
    expect.stringMatching(/"New" has no escalation policy/),
  ])
  expect((await onboard()).notes).toEqual([expect.stringMatching(/policy "Default" .* created again/)])
})
