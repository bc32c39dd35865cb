/** Alerts leave from the thread that shows monitors, so a longer list must not occupy it for longer. */
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { itemsPerTurn } from '../../../common/in-turns.ts'
import { liveReaders } from '../../../coordinator/api/incidents/live-readers.ts'
import { createInstallation } from '../../../coordinator/flow/monitors/installation.ts'
import { startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { addCustomers, addMonitors } from '../../support/samples/large-installation.ts'

const size = { monitors: 8 * itemsPerTurn, customers: 1, resultsPerLocation: 0, pastIncidents: 0 }
let api: TestApi

beforeAll(async () => {
  api = await startTestApi()
  await addCustomers(api.admin, size)
  await addMonitors(api.admin, size, Date.now())
})
afterAll(() => api.stop())

/** Every monitor that is shown has times, so they measure the work in a turn of the event loop. */
async function mostTimesInOneTurn(work: () => Promise<unknown>): Promise<number> {
  using formatted = vi.spyOn(Date.prototype, 'toISOString')
  let most = 0
  const count = () => {
    most = Math.max(most, formatted.mock.calls.length)
    formatted.mockClear()
  }
  let next = setImmediate(function eachTurn() {
    count()
    next = setImmediate(eachTurn)
  })
  await work().finally(() => clearImmediate(next))
  count()
  return most
}

async function list(count: number): Promise<void> {
  expect((await api.operator('GET', `/v1/monitors?limit=${count}`)).body.data).toHaveLength(count)
}

async function stream(count: number): Promise<void> {
  const rows = await api.admin<{ id: string; customer_id: string }[]>`
    select id, customer_id from monitors limit ${count}`
  const events = rows.map((row) => ({ ...row, kind: 'monitor' as const }))
  const { monitor: read } = liveReaders(createInstallation(api.context, testSetup()))
  expect(await read(api.admin, null, events)).toHaveLength(count)
}

test.each([
  ['a page', list],
  ['the event stream', stream],
])('%s shows few monitors in one turn', async (_, show) => {
  const ofFew = await mostTimesInOneTurn(() => show(itemsPerTurn))
  expect(ofFew).toBeGreaterThanOrEqual(itemsPerTurn)
  expect(await mostTimesInOneTurn(() => show(size.monitors))).toBeLessThan(3 * ofFew)
})
