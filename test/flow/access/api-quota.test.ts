/** The optional monitor quota of a service level. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Ask, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const grants = { vantages: 3, quorum: 2, period_min_s: 60, mode: 'seed', channels: ['sms'], sms_per_day: 9 }
const addLevel = async (name: string, monitors_max: number) =>
  (await api.operator('POST', '/v1/service-levels', { name, ...grants, monitors_max })).body
const monitor = { name: 'M', kind: 'roundtrip', target: { address: 'scout@x.example' } }
const add = (ask: Ask) => ask('POST', '/v1/monitors', monitor)
const shown = async (id: string) => (await api.operator('GET', `/v1/customers/${id}`)).body

test('presets, and levels created without a quota, are unlimited', async () => {
  await api.operator('POST', '/v1/service-levels', { name: 'plain', ...grants })
  const { data } = (await api.operator('GET', '/v1/service-levels')).body
  expect(data).toMatchObject(Array(4).fill({ monitors_max: null }))
})

test('concurrent requests get exactly the quota, and a deleted monitor makes room', async () => {
  await addLevel('three', 3)
  const { ask } = await api.customer('Acme', 'three')
  const answers = await Promise.all(Array.from({ length: 12 }, () => add(ask)))
  expect(answers.map(({ status }) => status).sort()).toEqual([...Array(3).fill(201), ...Array(9).fill(422)])
  expect(answers.find(({ status }) => status === 422)?.body).toMatchObject({
    code: 'SERVICE_LEVEL_EXCEEDED',
    detail: expect.stringContaining('three allows at most 3 monitors'),
  })
  await ask('DELETE', `/v1/monitors/${answers.find(({ status }) => status === 201)?.body.id}`)
  expect((await add(ask)).status).toBe(201)
})

test('a mail system that exceeds the quota is not created at all', async () => {
  await addLevel('two', 2)
  const { id, ask } = await api.customer('Acme', 'two')
  const { status } = await ask('POST', '/v1/mail-systems', { name: 'S', monitors: Array(3).fill(monitor) })
  expect([status, (await shown(id)).monitors]).toEqual([422, 0])
})

test('a customer cannot move to a level with too small a quota, even while it adds monitors', async () => {
  await addLevel('one', 1)
  const move = (id: string) => api.operator('PATCH', `/v1/customers/${id}`, { service_level: 'one' })
  for (let round = 0; round < 5; round++) {
    const { id, ask } = await api.customer('Acme')
    await add(ask)
    const answers = await Promise.all([add(ask), move(id)])
    expect(answers.filter(({ status }) => status === 422)).toHaveLength(1)
  }
  const { id, ask } = await api.customer('Acme')
  await Promise.all([add(ask), add(ask)])
  expect((await move(id)).body.detail).toContain('has 2 monitors')
})

test('lowering a quota keeps existing monitors editable, and null removes it', async () => {
  const level = await addLevel('shrinking', 5)
  const setQuota = (monitors_max: number | null) =>
    api.operator('PATCH', `/v1/service-levels/${level.id}`, { monitors_max })
  const { id, ask } = await api.customer('Acme', 'shrinking')
  const [{ body }] = await Promise.all([add(ask), add(ask)])
  await setQuota(1)
  expect((await ask('PATCH', `/v1/monitors/${body.id}`, { name: 'N' })).status).toBe(200)
  const renamed = await api.operator('PATCH', `/v1/customers/${id}`, {
    name: 'B',
    service_level: 'shrinking',
  })
  expect(renamed.status).toBe(200)
  expect((await add(ask)).status).toBe(422)
  await setQuota(null)
  expect((await add(ask)).status).toBe(201)
})
