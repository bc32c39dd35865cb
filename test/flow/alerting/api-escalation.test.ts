/** How changing a policy or contact affects an open incident, through the API and on a real database. */

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { sendDue } from '../../support/alerting/phone-links.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { reviewAlerts } from '../../support/notifications/sending.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())
beforeEach(async () => {
  await dropEarlierAlerts(api.admin)
})

const change = async (path: string, body: object) => {
  const answer = await api.operator('PATCH', `/v1/${path}`, body)
  expect(answer.status).toBe(200)
  return answer.body
}
const steps = async () => {
  await reviewAlerts(monitor.context)
}
const paged = async () =>
  (await monitor.pages()).map(({ kind, step, round, address }) => `${kind} ${round}.${step} ${address}`)
const contact = async (address: string): Promise<string> => {
  const methods = [{ kind: 'sms', address }]
  return (
    await api.operator('POST', '/v1/contacts', { customer_id: monitor.customerId, name: address, methods })
  ).body.id
}

test('a policy that is assigned while the monitor is down sends alerts', async () => {
  monitor = await WatchedMonitor.create(api, { settings: { escalation_policy_id: null } })
  await monitor.goDown()
  await steps()
  expect([await paged(), await monitor.events()]).toEqual([[], ['opened', 'no_policy']])
  await change(`monitors/${monitor.id}`, { escalation_policy_id: monitor.policyId })
  await steps()
  expect(await paged()).toEqual(['down 0.0 +61400000001'])
})

test('a contact who replaces others in the policy is alerted, and the others get no further alerts', async () => {
  monitor = await WatchedMonitor.create(api, { steps: [{ after_s: 0 }, { after_s: 1800 }] })
  await monitor.goDown()
  await sendDue(monitor)
  await change(`escalation-policies/${monitor.policyId}`, {
    steps: [{ after_s: 0, contact_ids: [await contact('+61400000003')] }],
  })
  await steps()
  await monitor.passTime(86_400)
  await steps()
  expect(await paged()).toEqual(['down 0.0 +61400000001', 'down 0.0 +61400000003'])
  expect((await monitor.events()).slice(-2)).toEqual(['policy_changed', 'policy_exhausted'])
})

test('a number corrected after the last step is alerted once, and a name change alerts nobody', async () => {
  monitor = await WatchedMonitor.create(api)
  await monitor.goDown()
  expect(await monitor.events()).toEqual(['opened', 'paged', 'policy_exhausted'])
  const right = { methods: [{ kind: 'sms', address: '+61400000009' }] }
  for (const body of [right, { name: 'Alice Example' }, right]) {
    await change(`contacts/${monitor.contactId}`, body)
    await steps()
  }
  expect(await paged()).toEqual(['down 0.0 +61400000001', 'down 0.0 +61400000009'])
})

test('a changed contact is not alerted about an acknowledged incident', async () => {
  monitor = await WatchedMonitor.create(api)
  const id = await monitor.goDown()
  await api.operator('POST', `/v1/incidents/${id}/acknowledge`, {})
  await change(`contacts/${monitor.contactId}`, { methods: [{ kind: 'sms', address: '+61400000009' }] })
  await steps()
  expect(await paged()).toEqual(['down 0.0 +61400000001'])
})

test('a policy repeats until acknowledged only if configured to', async () => {
  monitor = await WatchedMonitor.create(api)
  const policy = {
    customer_id: monitor.customerId,
    name: 'Night',
    steps: [{ after_s: 0, contact_ids: [monitor.contactId] }],
  }
  const create = async (body: object) => (await api.operator('POST', '/v1/escalation-policies', body)).body
  expect(await create(policy)).toMatchObject({ repeat_until_acknowledged: false })
  expect(await create({ ...policy, repeat_until_acknowledged: true })).toMatchObject({
    repeat_until_acknowledged: true,
  })

  const path = `escalation-policies/${monitor.policyId}`
  await change(path, { repeat_until_acknowledged: true })
  expect(await change(path, { name: 'Day' })).toMatchObject({ repeat: 0, repeat_until_acknowledged: true })
  const id = await monitor.goDown()
  const sentInAnHour = async () => {
    await sendDue(monitor)
    await monitor.passTime(3600)
    return (await sendDue(monitor)).length
  }
  for (let hour = 0; hour < 12; hour++) expect(await sentInAnHour()).toBe(1)
  await monitor.acknowledge(id, 'Alice')
  expect(await sentInAnHour()).toBe(0)
})
