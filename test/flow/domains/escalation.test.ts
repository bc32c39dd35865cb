/** Severe warnings that run through the steps of a policy. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { describeAlert } from '../../../coordinator/core/notifications/message.ts'
import { sendDue } from '../../support/alerting/phone-links.ts'
import { dropEarlierAlerts } from '../../support/alerting/time.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { checkedDomain, result } from '../../support/samples/checked-domain.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const both = ['eu', 'us']
const severe = [result('dane', 'bad', 'dane_mismatch')]

/** Both steps have the same phone, which gets no warnings by default. */
async function escalating() {
  const domain = await checkedDomain(api, { steps: [{ after_s: 0 }, { after_s: 600 }], repeat: 1 })
  const { customerId, policyId } = domain.monitor
  await api.operator('PATCH', `/v1/escalation-policies/${policyId}`, { escalate_warnings: true })
  const pages = () => api.admin`select * from pages where customer_id = ${customerId} order by id`
  return {
    ...domain,
    pages,
    /** Advances the time, and returns everything that was sent. */
    async sentAfter(seconds: number) {
      await domain.monitor.passTime(seconds)
      await api.admin`
        update finding_reviews set due_at = due_at - ${seconds} * interval '1 s' where customer_id = ${customerId}`
      await domain.monitor.reviewWarnings()
      return (await pages()).map(({ kind, round, step }) => `${kind} ${round}.${step}`)
    },
  }
}

test('a severe warning runs every step and round on schedule, and opens no incident', async () => {
  const { monitor, report, sentAfter, pages, findings } = await escalating()
  await report(both, severe)
  expect(await sentAfter(500)).toEqual(['warning 0.0'])
  expect(describeAlert((await pages())[0]?.facts, null).level).toBe('alert')
  for (const seconds of [101, 901, 601]) await sentAfter(seconds)
  expect(await sentAfter(9000)).toEqual(['warning 0.0', 'warning 0.1', 'warning 1.0', 'warning 1.1'])
  expect(await findings()).toMatchObject([{ escalating: false }])
  expect((await api.operator('GET', `/v1/incidents?monitor_id=${monitor.id}`)).body.data).toEqual([])
})

test('acknowledging it on any monitor of the domain stops the steps, but its clearing is still reported', async () => {
  const { monitor, report, sentAfter } = await escalating()
  await dropEarlierAlerts(api.admin)
  const second = await checkedDomain(api, { beside: monitor })
  await report(both, severe)
  // Its SMS waits this long for a test to fail.
  await monitor.passTime(120)
  expect(await sendDue(monitor)).toHaveLength(1)
  const [twin] = await second.findings()
  expect(twin.escalating).toBe(true)
  const { body } = await api.operator('POST', `/v1/findings/${twin.id}/acknowledge`, {})
  expect(body).toMatchObject({ escalating: false, acknowledged_at: expect.any(String), state: 'open' })
  expect(await sentAfter(9000)).toEqual(['warning 0.0'])
  await report(both, [result('dane', 'good')])
  expect(await sentAfter(0)).toEqual(['warning 0.0', 'warning_cleared 0.0'])
})

test('a warning that reopens has lost its acknowledgement, and its steps go on', async () => {
  const { report, sentAfter, findings } = await escalating()
  const good = [result('dane', 'good')]
  await report(both, severe)
  await sentAfter(700)
  for (const results of [good, severe]) await report(both, results)
  const [{ id }] = await findings()
  await api.operator('POST', `/v1/findings/${id}/acknowledge`, {})
  const sent = await sentAfter(601)
  for (const results of [good, severe]) await report(both, results)
  expect((await findings())[0]).toMatchObject({ id, state: 'open', acknowledged_at: null, escalating: true })
  expect(await sentAfter(1)).toEqual([...sent, 'warning 0.1'])
})

test('a less severe warning does not escalate', async () => {
  const { report, sentAfter, findings } = await escalating()
  await report(both, [result('dmarc', 'good')])
  await report(both, [result('dmarc', 'absent', 'dmarc_missing')])
  expect([await sentAfter(9000), await findings()]).toMatchObject([
    [],
    [{ kind: 'dmarc', escalating: false }],
  ])
})

test('the steps pause during maintenance, and while checks are inconclusive', async () => {
  const { monitor, report, sentAfter } = await escalating()
  const [starts_at, ends_at] = [-1, 1].map((hours) => new Date(Date.now() + hours * 3_600_000).toISOString())
  const window = await api.operator('POST', '/v1/maintenance-windows', {
    customer_id: monitor.customerId,
    name: 'Rotation',
    starts_at,
    ends_at,
  })
  await report(both, severe)
  expect(await sentAfter(301)).toEqual([])
  await api.operator('DELETE', `/v1/maintenance-windows/${window.body.id}`)
  expect(await sentAfter(301)).toEqual(['warning 0.0'])
  await report(both, [result('dane', 'unknown')])
  expect(await sentAfter(601)).toEqual(['warning 0.0'])
  await report(both, severe)
  expect(await sentAfter(0)).toEqual(['warning 0.0', 'warning 0.1'])
})
