/** The `external_id` and labels of customers and monitors. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Ask, type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const smtp = (name: string) => ({ name, kind: 'smtp', target: { host: 'mx.acme.example' } })
const add = (ask: Ask, customer_id: string, name: string, more = {}) =>
  ask('POST', '/v1/monitors', { ...smtp(name), customer_id, ...more })
const names = async (ask: Ask, path: string) =>
  (await ask('GET', `/v1/${path}`)).body.data.map(({ name }: Json) => name).toSorted()

test("lists filter by id and label, and a monitor has its customer's labels unless the operator gave it others", async () => {
  const one = await api.customer('One')
  const two = await api.customer('Two')
  await add(one.ask, one.id, 'inherits', { external_id: 'm', labels: { server: 'mine' } })
  const labels = { server: 'MX7', owner: 'Lee, Ann' }
  await api.operator('PATCH', `/v1/customers/${one.id}`, { external_id: 'gid://shop/1', labels })
  expect(await names(api.operator, 'monitors?label=server=mine')).toEqual([])
  await add(api.operator, one.id, 'moved', { labels: { server: 'mx8' } })
  await add(api.operator, two.id, 'own', { external_id: 'm', labels: { ' Server ': ' mx7 ' } })
  for (const order of ['newest', 'worst_first', 'grouped'])
    expect(await names(api.operator, `monitors?order=${order}&label=server=mx7`)).toEqual(['inherits', 'own'])
  expect(await names(api.operator, 'monitors?label=SERVER = mx7, owner=Lee, Ann')).toEqual(['inherits'])
  expect(await names(api.operator, 'monitors?external_id=m')).toEqual(['inherits', 'own'])
  expect(await names(two.ask, 'monitors?external_id=m&label=server=mx7')).toEqual(['own'])
  for (const filter of ['label=server=mx7', 'external_id=gid://shop/1']) {
    expect(await names(api.operator, `customers?${filter}`)).toEqual(['One'])
    expect(await names(two.ask, `customers?${filter}`)).toEqual([])
  }
  expect((await api.operator('GET', '/v1/monitors?label=mx7')).body.detail).toContain('NAME=VALUE')
})

test('an external_id is used once, also by concurrent requests, and is free again after a deletion', async () => {
  const { id } = await api.customer('Unique')
  const statuses = async (ask: () => Promise<{ status: number }>) =>
    (await Promise.all([ask(), ask(), ask(), ask()])).map(({ status }) => status).toSorted()
  const customer = { name: 'x', service_level: 'standard', external_id: 'same' }
  expect(await statuses(() => api.operator('POST', '/v1/customers', customer))).toEqual([201, 409, 409, 409])
  const addSame = () => add(api.operator, id, 'x', { external_id: 'same' })
  expect(await statuses(addSame)).toEqual([201, 409, 409, 409])
  const [monitor] = (await api.operator('GET', '/v1/monitors?external_id=same')).body.data
  await api.operator('DELETE', `/v1/monitors/${monitor.id}`)
  expect((await addSame()).status).toBe(201)
})

test("a customer sets ids and labels of its own, but cannot change the operator's", async () => {
  const { id, ask } = await api.customer('Locked')
  await api.operator('PATCH', `/v1/customers/${id}`, { labels: { plan: 'gold' } })
  const { body } = await add(api.operator, id, 'm', { external_id: 'mail', labels: { server: 'mx7' } })
  const edit = async (change: object) => (await ask('PATCH', `/v1/monitors/${body.id}`, change)).body
  for (const [change, field] of [
    [{ external_id: null }, 'external_id'],
    [{ external_id: 'mine' }, 'external_id'],
    [{ labels: { server: 'mx8' } }, 'labels.server'],
    [{ labels: { plan: 'platinum' } }, 'labels.plan'],
  ] as const)
    expect(await edit(change)).toMatchObject({ status: 403, errors: [{ field }] })
  expect(await edit({ external_id: 'mail', labels: { team: 'ops' } })).toMatchObject({
    labels: { server: 'mx7', team: 'ops' },
    locked_fields: ['external_id', 'labels.server'],
  })
  expect((await edit({ labels: {} })).labels).toEqual({ server: 'mx7' })
  const own = (await add(ask, id, 'own', { external_id: 'a' })).body
  expect((await ask('PATCH', `/v1/monitors/${own.id}`, { external_id: 'b' })).status).toBe(200)
  const contact = { name: 'x', methods: [{ kind: 'sms', address: '+61412345678' }], external_id: 'admin' }
  expect((await ask('POST', '/v1/contacts', contact)).status).toBe(403)
})

test('apply keeps what a file omits, follows a renamed entry by its id, and respects the locks', async () => {
  const { id, ask } = await api.customer('Applied')
  await api.operator('PATCH', `/v1/customers/${id}`, { external_id: 'A', labels: { plan: 'gold' } })
  const labels = { server: 'mx7', monitor_id: 'x' }
  const { body } = await add(api.operator, id, 'm', { external_id: 'mail', labels })
  const apply = async (as: Ask, customer: object) =>
    (await as('POST', '/v1/config/apply?prune=true', { customers: [{ name: 'Applied', ...customer }] })).body
  for (const as of [api.operator, ask]) {
    expect((await apply(as, { monitors: [smtp('m')] })).changes).toEqual([])
    const [exported] = (await as('GET', `/v1/config?customer=${id}`)).body.customers
    expect(exported).toMatchObject({ external_id: 'A', monitors: [{ external_id: 'mail', labels }] })
    expect((await apply(as, exported)).changes).toEqual([])
  }
  const refused = await apply(ask, { monitors: [{ ...smtp('m'), labels: { server: 'mx8' } }] })
  expect(refused.errors).toMatchObject([{ field: 'customers.0.monitors.0.labels.server' }])
  expect((await apply(ask, { labels: {} })).errors).toMatchObject([{ field: 'customers.0.labels' }])

  const renamed = { ...smtp('new'), external_id: 'mail', labels: { monitor_id: 'y' } }
  await apply(api.operator, { name: 'Renamed', external_id: 'A', monitors: [renamed] })
  const { customer_name, name, labels: after } = (await ask('GET', `/v1/monitors/${body.id}`)).body
  expect([customer_name, name, after]).toEqual(['Renamed', 'new', { monitor_id: 'y' }])
  const namesake = await apply(api.operator, { name: 'Renamed', external_id: 'B', service_level: 'standard' })
  expect(namesake.changes).toMatchObject([{ action: 'create' }])
})
