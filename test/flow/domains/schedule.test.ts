/** Which probes are asked to check a domain, when, and for what. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { expediteChecksForIncidents } from '../../../coordinator/store/domains/schedule.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { checkedDomain, result } from '../../support/samples/checked-domain.ts'
import { addIncident } from '../../support/samples/records.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

const both = ['eu', 'us']
const minute = 60
const hour = 4000

/** A domain that has had its first check. */
async function settledDomain() {
  const domain = await checkedDomain(api)
  const asked = async (seconds: number) => Object.keys(await domain.askedAfter(seconds))
  expect(await asked(5)).toEqual(both)
  await domain.report(both, [result('spf', 'good')])
  return { ...domain, asked }
}

test('a healthy domain is checked hourly, by each location in turn', async () => {
  const { asked } = await settledDomain()
  expect(await asked(50 * minute)).toEqual([])
  const turns = [await asked(hour), await asked(hour)]
  expect([turns.map(({ length }) => length), turns.flat().sort()]).toEqual([[1, 1], both])
})

test('a problem is checked from all locations, but not indefinitely if they disagree', async () => {
  const { asked, report } = await settledDomain()
  await asked(hour)
  const rounds = []
  for (let round = 0; round < 4; round++) {
    await report(['eu'], [result('spf', 'bad', 'spf_duplicate')])
    rounds.push(await asked(minute))
  }
  expect(rounds).toEqual([both, both, both, []])
})

test('a problem that was just confirmed is checked again after 15 minutes', async () => {
  const { asked, report } = await settledDomain()
  await report(['eu'], [result('spf', 'bad', 'spf_duplicate')])
  await asked(minute)
  await report(['us'], [result('spf', 'bad', 'spf_duplicate')])
  expect(await asked(15 * minute)).toHaveLength(1)
})

test('a new address and selector are looked up soon, and a shared address at the next regular check', async () => {
  const { sample, askedAfter } = await settledDomain()
  await sample(['eu'], [])
  expect((await askedAfter(minute)).us).toMatchObject({
    addresses: [{ address: '192.0.2.25', shared: false }],
    selectors: [{ domain: 'customer.example', selector: 's1' }],
  })
  for (const address of ['198.51.100.1', '198.51.100.2'])
    await sample(['eu'], [], { sender: { address, shared: true } })
  expect(await askedAfter(minute)).toEqual({})
  expect(Object.values(await askedAfter(hour))).toMatchObject([
    { addresses: [{ address: '192.0.2.25' }, { address: '198.51.100.2', shared: true }] },
  ])
})

test('a user or an incident triggers a check, at most every 30 seconds', async () => {
  const { id, monitor, asked } = await settledDomain()
  expect((await api.operator('POST', `/v1/domains/${id}/check`, {})).status).toBe(200)
  expect([await asked(0), await asked(30)]).toEqual([[], both])

  const { id: incident } = await addIncident(
    api.admin,
    { id: monitor.id, customer_id: monitor.customerId },
    monitor.probe('eu').id,
    'DNS3',
  )
  await api.admin`update incidents set opened_at = now() where id = ${incident}`
  await expediteChecksForIncidents(monitor.sql)
  expect(await asked(30)).toEqual(both)
  await expediteChecksForIncidents(monitor.sql)
  expect(await asked(0)).toEqual([])
})

test('a domain follows its monitor, and is deleted with the last one', async () => {
  const { id, ask } = await api.customer('Acme')
  const names = async () =>
    (await ask('GET', '/v1/domains')).body.data.map(({ name }: { name: string }) => name)
  const create = async (kind: string, target: object) => {
    const created = await ask('POST', '/v1/monitors', { name: kind, kind, target })
    expect(created.status, JSON.stringify(created.body)).toBe(201)
    return created.body.id
  }
  await create('smtp', { address: 'a@service.example' })
  await create('roundtrip', { address: 'a@[192.0.2.1]' })
  const monitor = await create('roundtrip', { address: 'a@One.example' })
  expect(await names()).toEqual(['one.example'])
  await ask('PATCH', `/v1/monitors/${monitor}`, { target: { address: 'a@two.example' } })
  expect(await names()).toEqual(['two.example'])
  await ask('DELETE', `/v1/monitors/${monitor}`)
  expect(await names()).toEqual([])
  await api.admin`update domains set due_at = now() where customer_id = ${id}`
  await (await checkedDomain(api)).askedAfter(0)
  expect(await api.admin`select from domains where customer_id = ${id}`).toHaveLength(0)
})
