/** When the lanes of a queue run. */
import { expect, onTestFinished, test } from 'vitest'
import { pollMs, Worker, type WorkerOptions } from '../../../coordinator/flow/queues/worker.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

/** Its items are done at once, except `slow`, which lasts until the end of the test. */
function start(options: Partial<WorkerOptions> = {}) {
  const runtime = new FakeRuntime()
  const due: string[] = []
  const taken: string[] = []
  const slow = Promise.withResolvers<void>()
  const stopping = new AbortController()
  const runBatch = async () => {
    const item = due.shift()
    if (item === undefined) return false
    if (item === 'error') throw new Error('the database is away')
    taken.push(item)
    if (item === 'slow') await slow.promise
    return true
  }
  const nextDue = async () => null
  const { signal } = stopping
  const worker = new Worker({ runtime, signal, lanes: () => 1, runBatch, nextDue, onError() {}, ...options })
  onTestFinished(() => {
    stopping.abort()
    slow.resolve()
    return worker.stopped()
  })
  const poll = async (lagMs: number | null, times = 1) => {
    for (let count = 0; count < times; count++) {
      worker.countPoll()
      worker.observe(lagMs)
      await runtime.advanceAsync(pollMs)
    }
  }
  return { runtime, worker, due, taken, poll }
}

test('a slow item occupies its own lane and blocks no other work', async () => {
  const { runtime, worker, due, taken, poll } = start({ lanes: () => 2 })
  due.push('slow')
  await poll(0, 3)
  due.push('news')
  worker.wake()
  await runtime.advanceAsync(0)
  expect(taken).toEqual(['slow', 'news'])
  due.push('unannounced')
  await poll(0)
  expect(taken).toEqual(['slow', 'news', 'unannounced'])
})

test('a lane that is no longer wanted ends after its batch, and the other goes on', async () => {
  let lanes = 2
  const running: (() => void)[] = []
  const runBatch = () => new Promise<boolean>((resolve) => running.push(() => resolve(taken++ < 5)))
  let taken = 0
  const { runtime, worker } = start({ lanes: () => lanes, runBatch })
  worker.wake()
  expect(running).toHaveLength(2)
  lanes = 1
  while (running.length > 0) {
    if (taken < 5) worker.wake()
    for (const finish of running.splice(0)) finish()
    await runtime.advanceAsync(0)
    expect(running.length).toBeLessThanOrEqual(1)
  }
  expect(taken).toBeGreaterThan(5)
})

test('an idle queue asks nothing of its own', async () => {
  const { due, taken, poll } = start()
  due.push('not due')
  await poll(null, 5)
  await poll(-30_000, 5)
  expect(taken).toEqual([])
})

test('an error causes a pause, after which the work continues', async () => {
  const { runtime, worker, due, taken } = start()
  due.push('error', 'item')
  worker.wake()
  await runtime.advanceAsync(400)
  expect(taken).toEqual([])
  await runtime.advanceAsync(200)
  expect(taken).toEqual(['item'])
})

test('work that is due between two polls runs on time, even if a later poll has not seen it', async () => {
  const { runtime, worker, due, taken } = start()
  due.push('item')
  worker.observe(-300)
  worker.observe(-800)
  await runtime.advanceAsync(299)
  expect(taken).toEqual([])
  await runtime.advanceAsync(1)
  expect(taken).toEqual(['item'])
})

test('work that is announced while the lane asks for the next due time is not missed', async () => {
  const asking = Promise.withResolvers<null>()
  const { runtime, worker, due, taken } = start({ nextDue: () => asking.promise })
  worker.wake()
  await runtime.advanceAsync(0)
  due.push('item')
  worker.wake()
  asking.resolve(null)
  await runtime.advanceAsync(0)
  expect(taken).toEqual(['item'])
})

test.each([
  ['has nothing to do', {}, null, 0],
  ['waits for work that is not due yet', {}, -30_000, 0],
  ['cannot claim the work that is due', { nextDue: async () => ({ due_ms: 0, now_ms: 1 }) }, 0, 3_000],
  ['fails each time', { runBatch: () => Promise.reject(new Error('no such column')) }, 0, 3_000],
])('the stall of a worker that %s', async (_what, options, lagMs, stalledMs) => {
  const { worker, poll } = start(options)
  await poll(lagMs, 3)
  expect(worker.stalledMs).toBe(stalledMs)
})

test('a worker whose only lane hangs is stalled, and a suspended process is not', async () => {
  const { runtime, worker, due, poll } = start()
  due.push('slow')
  await poll(0)
  await poll(null, 2)
  expect(worker.stalledMs).toBe(3_000)
  await runtime.advanceAsync(600_000)
  expect(worker.stalledMs).toBe(3_000)
})
