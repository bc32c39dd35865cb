import { expect, test } from 'vitest'
import type { JobCause } from '../../../common/wire/assignment.ts'
import { jobOrder, type MonitorOrder, targetOf } from '../../../probe/runner/test-order.ts'
import { placeMsMax, placesPerServer, ServerTurns } from '../../../probe/schedule/server-turns.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { testPlan } from '../../support/probe/plans.ts'

type Wish = { server?: string; customer?: string; cause?: JobCause; monitor?: string }

/** The places for any server are taken, so each further test has to find its own. */
function busyProbe() {
  const runtime = new FakeRuntime()
  const turns = new ServerTurns({ runtime, findServer: async (order) => [targetOf(order).host ?? ''] })
  const started: string[] = []
  const orderOf = (id: string, { server = 'a', customer = 'acme', cause = 'open', monitor = id }: Wish) => {
    const plan = testPlan({ monitor_id: monitor, target: { address: 'scout@acme.example', host: server } })
    return jobOrder(id, { id, cause, plan, customer_id: customer })
  }
  const request = (order: MonitorOrder) =>
    turns.request({ order, start: () => started[started.push(order.id) - 1] })
  const ask = async (prefix: string, count: number, wish: Wish = {}) => {
    for (let n = 1; n <= count; n++) request(orderOf(`${prefix}${n}`, wish))
    await runtime.advanceAsync(0)
  }
  void ask('any', placesPerServer)
  const takeStarted = () => started.splice(0)
  takeStarted()
  return { runtime, turns, ask, request, orderOf, takeStarted }
}

test('a server gets the next test when it has answered one, and others do not wait for it', async () => {
  const { turns, ask, takeStarted } = busyProbe()
  await ask('t', 2000)
  expect(takeStarted()).toHaveLength(placesPerServer)
  turns.ended('t3')
  expect(takeStarted()).toEqual(['t11'])
  await ask('other', 1, { server: 'b' })
  expect(takeStarted()).toEqual(['other1'])
})

test('a server that answers nothing still gets a few tests', async () => {
  const { runtime, ask, takeStarted } = busyProbe()
  await ask('t', 2000)
  await runtime.advanceAsync(4 * placeMsMax)
  expect(takeStarted()).toHaveLength(5 * placesPerServer)
})

test('customers take turns, and "Test now" goes before the others of its customer', async () => {
  const { turns, ask, takeStarted } = busyProbe()
  await ask('t', 100)
  await ask('small', 2, { customer: 'small' })
  await ask('now', 1, { cause: 'test_now' })
  takeStarted()
  for (const id of ['t1', 't2', 't3', 't4']) turns.ended(id)
  expect(takeStarted()).toEqual(['now1', 'small1', 't11', 'small2'])
})

test('dead domains hold up nobody at a server that answers for others', async () => {
  const { runtime, turns, ask, takeStarted } = busyProbe()
  await ask('dead', 15)
  takeStarted()
  turns.answered('a', runtime.monotonicMs() + 1)
  expect(takeStarted()).toEqual([])
  await runtime.advanceAsync(5000)
  turns.answered('a', runtime.monotonicMs())
  expect(takeStarted()).toHaveLength(5)
})

test("a monitor waits with one test, which is the probe's own if it has one", async () => {
  const { runtime, ask, request, orderOf, takeStarted } = busyProbe()
  await ask('t', placesPerServer)
  await ask('job', 3, { monitor: 'one' })
  request({ ...orderOf('own', { monitor: 'one' }), cause: 'open' })
  await ask('later', 1, { monitor: 'one' })
  takeStarted()
  await runtime.advanceAsync(placeMsMax)
  expect(takeStarted()).toEqual(['own'])
})

test('a service check never waits', async () => {
  const { ask, request, orderOf, takeStarted } = busyProbe()
  await ask('t', 100)
  takeStarted()
  request({
    ...orderOf('check', {}),
    plan: testPlan({ kind: 'smtp', target: { host: 'a', port: 25, tls: 'none' } }),
  })
  expect(takeStarted()).toEqual(['check'])
})

test('stopping returns what waited, and leaves no timer', async () => {
  const { runtime, turns, ask } = busyProbe()
  await ask('t', placesPerServer + 2)
  expect([turns.stop().map(({ id }) => id), runtime.timerCount]).toEqual([['t11', 't12'], 0])
})
