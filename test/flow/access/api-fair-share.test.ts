/** One customer cannot exhaust the API's shared resources. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { sessionsWaitingForLocks } from '../../support/database/locks.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi({ runtime: new FakeRuntime(), requestRate: { burst: 20, perSecond: 1 } })
})
afterAll(() => api.stop())

test("a customer's blocked requests leave database connections for the others", async () => {
  const busy = await api.customer('Busy')
  const other = await api.customer('Other')
  const contact = { name: 'Ann', methods: [{ kind: 'sms', address: '+61412345678' }] }
  const { blocked } = await api.admin.begin(async (sql) => {
    await sql`select from customers where id = ${busy.id} for update`
    const blocked = Array.from({ length: 12 }, () => busy.ask('POST', '/v1/contacts', contact))
    await expect.poll(() => sessionsWaitingForLocks(sql)).toBeGreaterThanOrEqual(2)
    expect((await other.ask('POST', '/v1/contacts', contact)).status).toBe(201)
    return { blocked }
  })
  expect((await Promise.all(blocked)).map(({ status }) => status)).toEqual(Array(12).fill(201))
})

test("more keys do not raise a customer's request rate indefinitely", async () => {
  const busy = await api.customer('Busy')
  const other = await api.customer('Other')
  const statuses: number[] = []
  for (let keys = 0; keys < 5; keys++) {
    const { body } = await api.operator('POST', '/v1/api-keys', { customer_id: busy.id, scope: 'read' })
    for (let count = 0; count < 20; count++) statuses.push((await api.as(body.key)('GET', '/v1/me')).status)
  }
  expect(statuses).toEqual([...Array(80).fill(200), ...Array(20).fill(429)])
  expect((await other.ask('GET', '/v1/me')).status).toBe(200)
})

test('signing in has a separate rate limit for each customer', async () => {
  const busy = await api.customer('Busy')
  const other = await api.customer('Other')
  const statuses: number[] = []
  for (let count = 0; count < 201; count++) statuses.push((await busy.ask('POST', '/session', {})).status)
  expect(statuses.indexOf(429)).toBe(200)
  expect((await other.ask('POST', '/session', {})).status).toBe(200)
})
