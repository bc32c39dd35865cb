/** Which requests wait for a worker process. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import type { HeavyWork } from '../../../coordinator/flow/heavy-work.ts'
import { readinessFrom } from '../../../coordinator/flow/operations/readiness.ts'
import { keepingSmallWork, smallSizes } from '../../../coordinator/flow/small-work.ts'
import { type Ask, startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { heavyWorkHere } from '../../support/coordinator/heavy-work.ts'
import { testKeys } from '../../support/coordinator/settings.ts'
import { addNewMonitors } from '../../support/samples/large-installation.ts'

let api: TestApi
let small: Awaited<ReturnType<TestApi['customer']>>
let large: typeof small
const inWorkers: string[] = []

const context = () => ({
  ...api.context,
  keys: { rootX: '', rootKid: '' },
  secretKeys: testKeys,
  setup: testSetup(),
})
const workers: HeavyWork = {
  run(turn, task, input) {
    inWorkers.push(turn.name)
    return heavyWorkHere(context()).run(turn, task, input)
  },
}
const heavyWork: HeavyWork = {
  run: (turn, task, input) => keepingSmallWork(context(), workers).run(turn, task, input),
}

const addPolicies = (customerId: string, count: number) => api.admin`
  insert into escalation_policies (customer_id, id, name, steps)
  select ${customerId}, gen_random_uuid(), 'Policy ' || n, '[]' from generate_series(1, ${count}::int) n`

beforeAll(async () => {
  api = await startTestApi({ heavyWork })
  small = await api.customer('Small')
  large = await api.customer('Large')
  await large.ask('POST', '/v1/monitors', {
    name: 'Mail',
    kind: 'roundtrip',
    target: { address: 'a@b.example' },
  })
  await addNewMonitors(api.admin, smallSizes.monitors.monitors)
  await addPolicies(large.id, smallSizes.policies.escalation_policies + 1)
})
afterAll(() => api.stop())
beforeEach(() => void inWorkers.splice(0))

async function usesWorker(ask: Ask, path: string): Promise<boolean> {
  expect((await ask('GET', `/v1/${path}`)).status).toBe(200)
  return inWorkers.splice(0).length > 0
}

test.each(['escalation-policies', 'mail-systems', 'metrics'])(
  'the list %s needs a worker only for a large customer, or for all customers',
  async (path) => {
    expect(await usesWorker(small.ask, path)).toBe(false)
    expect(await usesWorker(api.operator, `${path}?customer_id=${small.id}`)).toBe(false)
    expect(await usesWorker(large.ask, path)).toBe(true)
    expect(await usesWorker(api.operator, `${path}?customer_id=${large.id}`)).toBe(true)
    expect(await usesWorker(api.operator, path)).toBe(true)
  },
)

test('a report needs a worker for a large customer, or for much more than a month', async () => {
  expect(await usesWorker(small.ask, `reports/${small.id}`)).toBe(false)
  expect(await usesWorker(api.operator, `reports/${small.id}?format=html`)).toBe(false)
  const from = `reports/${small.id}?first_day=2020-01-01`
  expect(await usesWorker(small.ask, `${from}&last_day=2020-01-31`)).toBe(false)
  expect(await usesWorker(small.ask, `${from}&last_day=2020-12-31`)).toBe(true)
  expect(await usesWorker(api.operator, `reports/${large.id}`)).toBe(true)
  expect(await usesWorker(api.operator, 'reports')).toBe(true)
})

test('a report needs a worker if few monitors have failed very often', async () => {
  const flaky = await api.customer('Flaky')
  const monitor = { name: 'Mail', kind: 'roundtrip', target: { address: 'a@flaky.example' } }
  const { id } = (await flaky.ask('POST', '/v1/monitors', monitor)).body
  expect(await usesWorker(flaky.ask, `reports/${flaky.id}`)).toBe(false)
  await api.admin`
    insert into failure_runs (customer_id, monitor_id, after_gap, since_at, last_fail_at, until_at)
    select ${flaky.id}, ${id}, false, at, at, at
    from generate_series(0, ${smallSizes.uptime.failure_runs}::int) n, to_timestamp(n) at`
  expect(await usesWorker(flaky.ask, `reports/${flaky.id}`)).toBe(true)
})

test("a customer's own size decides, whichever customer its request names", async () => {
  await large.ask('GET', `/v1/escalation-policies?customer_id=${small.id}`)
  expect(inWorkers).toHaveLength(1)
})

test.each(['schedules?customer_id=x', 'reports/x', 'schedules?customer_id=x&customer_id=y'])(
  'the wrong input in %s gets its usual error',
  async (path) => expect((await api.operator('GET', `/v1/${path}`)).status).toBe(400),
)

test('readiness needs a worker only with very many policies', async () => {
  expect(await usesWorker(api.operator, 'readiness')).toBe(false)
  await readinessFrom(heavyWork)
  expect(inWorkers).toEqual([])
  await addPolicies(large.id, smallSizes.readiness.escalation_policies)
  expect(await usesWorker(api.operator, 'readiness')).toBe(true)
  await readinessFrom(heavyWork)
  expect(inWorkers).toEqual(['readiness'])
})
