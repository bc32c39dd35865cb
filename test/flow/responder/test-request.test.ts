/** The responder's installer asks for a test, with the token in its command. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { callbackUrls } from '../../support/notifications/calling-back.ts'
import { addAssignment, addProbe } from '../../support/samples/records.ts'

let api: TestApi
let probeId: string
beforeAll(async () => {
  api = await startTestApi({ callbackUrls, setup: testSetup({ returnDomains: ['probe.example'] }) })
  probeId = (await addProbe(api.admin, 'eu')).id
})
afterAll(() => api.stop())

const tokenIn = (command: string) => / --request-test (\S+)/.exec(command)?.[1]
const ask = async (token?: string) => (await api.as('')('POST', `/responder/tests/${token}`)).status

async function onboard(external_id: string) {
  const target = { address: `scout@${external_id}.example` }
  const { body } = await api.operator('POST', '/v1/customers/onboard', {
    ...{ external_id, name: external_id, service_level: 'standard' },
    monitors: [{ external_id, name: 'Mail', kind: 'roundtrip', target }],
  })
  const { id, responder_command } = body.monitors[0]
  await addAssignment(api.admin, { id, customer_id: body.customer.id }, probeId)
  const jobs = async () => (await api.admin`select from jobs where monitor_id = ${id}`).length
  return { id, customerId: body.customer.id, token: tokenIn(responder_command), jobs }
}

test('the command from onboarding gets a test without a key, a few times', async () => {
  const { id, token, jobs } = await onboard('acme')
  expect([await ask(token), await jobs()]).toEqual([204, 1])
  const [entry] = (await api.operator('GET', '/v1/audit-log')).body.data
  expect(JSON.stringify(entry)).toMatch(new RegExp(`monitor.test.*${id}|${id}.*monitor.test`))
  expect([await ask(token), await ask(token), await ask(token)]).toEqual([204, 204, 429])
})

test('its token tests no other monitor, and none that is paused or deleted', async () => {
  const [one, other] = [await onboard('one'), await onboard('other')]
  expect(await ask(one.token?.replace(one.id, other.id))).toBe(404)
  await api.operator('POST', `/v1/monitors/${one.id}/pause`, {})
  expect(await ask(one.token)).toBe(409)
  await api.operator('DELETE', `/v1/monitors/${one.id}`)
  expect(await ask(one.token)).toBe(404)
  expect([await one.jobs(), await other.jobs()]).toEqual([0, 0])
})

test('neither a read-only key nor the command of the Debian package gets the token', async () => {
  const { id, customerId, token } = await onboard('reader')
  const { body } = await api.operator('POST', '/v1/api-keys', { customer_id: customerId, scope: 'read' })
  const path = `/v1/monitors/${id}/responder`
  const { one_line } = (await api.operator('GET', path)).body
  expect([one_line.command, one_line.debian_command].map(tokenIn)).toEqual([token ?? '', undefined])
  expect(JSON.stringify((await api.as(body.key)('GET', path)).body)).not.toContain(token)
})
