/** What the monitor list offers the overview: groups, uptime and recent tests. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import { filterIdsMax } from '../../../coordinator/core/monitors/search-words.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addNewMonitors } from '../../support/samples/large-installation.ts'
import { Scene } from '../../support/samples/seeded-scene.ts'

let api: TestApi
let acme: Awaited<ReturnType<Scene['addCustomer']>>

beforeAll(async () => {
  api = await startTestApi()
  const scene = new Scene(api)
  await scene.addProbes(['ap', 'eu', 'us'])
  acme = await scene.addCustomer('Acme', 'm.example')
  for (const [name, host] of [
    ['A', 'imap.z.example'],
    ['Z', 'imap.a.example'],
    ['B', 'a.example'],
  ])
    await scene.setStatus(
      await scene.send('POST', '/monitors', {
        customer_id: acme.imap.customer_id,
        name,
        kind: 'imap',
        target: { host },
      }),
      'up',
    )
  await scene.fail(acme.roundTrip)
})
afterAll(() => api.stop())

const get = async (path: string, ask = api.operator): Promise<Json> =>
  (await ask('GET', `/v1/monitors${path}`)).body

test('pages keep the monitors of a domain together, after those that are not up', async () => {
  const seen: string[] = []
  for (let cursor = ''; cursor !== null;) {
    const page = await get(`?order=grouped&limit=2${cursor && `&cursor=${cursor}`}`)
    seen.push(...page.data.map(({ group, name }: Json) => `${group} ${name[0]}`))
    cursor = page.next_cursor
  }
  expect(seen).toEqual([
    'm.example R',
    'a.example B',
    'a.example Z',
    'm.example I',
    'm.example S',
    'z.example A',
  ])
  expect((await get('?group=a.example')).data).toMatchObject([{ name: 'B' }, { name: 'Z' }])
})

test('a summary has the uptime of /availability and the newest results, and only on request', async () => {
  const { id } = acme.roundTrip
  const [{ summary }] = (await get(`?ids=${id.toUpperCase()}&include=summary`)).data
  expect(summary.uptime.outages).toBe(1)
  expect(summary.uptime).toEqual(await get(`/${id}/availability?to=${summary.uptime.to}`))
  expect((await get(`/${id}/results?limit=30`)).data.toReversed()).toMatchObject(summary.recent_tests)
  expect((await get(`?ids=${id}`)).data[0]).not.toHaveProperty('summary')
})

test('another customer finds nothing by id or group', async () => {
  const { ask } = await api.customer('Other')
  for (const filter of [`ids=${acme.imap.id}`, 'group=m.example'])
    expect((await get(`?order=grouped&include=summary&${filter}`, ask)).data).toEqual([])
})

test('a page with summaries ends after 50 monitors, and ids filter up to their limit', async () => {
  await api.admin`update monitors set kind = 'roundtrip', target = '{"address": "a@a.example"}'`
  await addNewMonitors(api.admin, 50)
  const { data, next_cursor } = await get('?include=summary&limit=500')
  expect(data).toHaveLength(50)
  expect((await get(`?include=summary&cursor=${next_cursor}`)).data).toHaveLength(6)
  const ids = data.slice(0, filterIdsMax).map(({ id }: Json) => id)
  expect((await get(`?ids=${ids.join(',+')}`)).data).toHaveLength(filterIdsMax)
  expect((await get('?ids=1,2')).errors).toMatchObject([{ field: 'ids' }])
})
