import { expect, test } from 'vitest'
import { queueLimits, WorkerQueue } from '../../coordinator/process/worker-pool/queue.ts'
import { FakeRuntime } from '../support/fake-runtime.ts'

function setUp(workers: number) {
  const runtime = new FakeRuntime()
  const queue = new WorkerQueue(workers, runtime)
  const started = [] as string[]
  const refused = [] as string[]
  const ends = new Map<string, () => void>()
  /** The first letter of a task is its owner. */
  const ask = async (tasks: string[], signal?: AbortSignal) => {
    for (const task of tasks)
      queue.take(task.charAt(0), signal).then(
        (end) => ends.set(task, end) && started.push(task),
        ({ code }) => refused.push(`${task} ${code}`),
      )
    await runtime.advanceAsync(0)
  }
  const end = async (task: string) => {
    ends.get(task)?.()
    await runtime.advanceAsync(0)
  }
  return { runtime, started, refused, ask, end }
}

test('one owner gets a second worker after a while, and never the last one', async () => {
  const { runtime, started, ask } = setUp(3)
  await ask(['a1', 'a2', 'a3'])
  expect(started).toEqual(['a1'])
  await runtime.advanceAsync(10 * queueLimits.secondAfterMs)
  expect(started).toEqual(['a1', 'a2'])
  await ask(['b1'])
  expect(started).toEqual(['a1', 'a2', 'b1'])
})

test('owners take turns, however long their queues are', async () => {
  const { started, ask, end } = setUp(1)
  await ask(['a1', 'a2', 'a3', 'b1', 'b2', 'c1'])
  for (let turn = 0; turn < 5; turn++) await end(started.at(-1) ?? '')
  expect(started).toEqual(['a1', 'b1', 'c1', 'a2', 'b2', 'a3'])
})

test('waiting ends when the caller aborts, after a minute, or at once in a full queue', async () => {
  const { runtime, started, refused, ask, end } = setUp(1)
  const leaving = new AbortController()
  await ask(['a1', 'b1'], leaving.signal)
  leaving.abort()
  await ask(Array(queueLimits.waitingPerOwner + 1).fill('c'))
  expect(refused.toSorted()).toEqual(['b1 NOT_READY', 'c RATE_LIMITED'])
  await runtime.advanceAsync(queueLimits.waitMs)
  expect(refused).toHaveLength(queueLimits.waitingPerOwner + 2)
  await end('a1')
  await ask(['d1'])
  expect(started).toEqual(['a1', 'd1'])
})
