import { setImmediate as settle } from 'node:timers/promises'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { KeyedLimiter, type Limits } from '../../../common/keyed-limiter.ts'

/** A task's key is the first letter of its name. It runs until `end` is called. */
function limiterWith(limits: Limits) {
  const limiter = new KeyedLimiter(limits)
  const running = new Map<string, () => void>()
  const started: string[] = []
  const refused: string[] = []
  const work = (name: string) =>
    new Promise<void>((resolve) => {
      started.push(name)
      running.set(name, resolve)
    })
  return {
    running,
    started,
    refused,
    async add(names: string) {
      for (const name of names.split(' '))
        void limiter.run(
          name.charAt(0),
          () => work(name),
          () => void refused.push(name),
        )
      await settle()
    },
    async end(names: string) {
      for (const name of names.split(' ')) {
        running.get(name)?.()
        running.delete(name)
        await settle()
      }
    },
  }
}

test.for<[string, Limits, { add: string; end: string; started: string; refused?: string }]>([
  [
    'a key runs its tasks in order, and holds up no other key',
    { runningPerKeyMax: 1 },
    { add: 'a1 a2 a3 b1', end: 'b1 a1', started: 'a1 b1 a2' },
  ],
  [
    'keys take turns',
    { runningMax: 1 },
    { add: 'a1 a2 a3 b1 b2 c1', end: 'a1 a2 b1 c1 a3', started: 'a1 a2 b1 c1 a3 b2' },
  ],
  [
    'free capacity goes to the key with the fewest running tasks',
    { runningMax: 4, runningPerKeyMax: 3 },
    { add: 'a1 a2 b1 b2 a3 b3 c1', end: 'a1', started: 'a1 a2 b1 b2 c1' },
  ],
  [
    'capacity stays free rather than go to a key at its limit',
    { runningMax: 3, runningPerKeyMax: 2 },
    { add: 'a1 a2 a3 b1', end: 'b1', started: 'a1 a2 b1' },
  ],
  [
    'a key with too many waiting tasks is refused, and no other',
    { runningMax: 1, waitingPerKeyMax: 1 },
    { add: 'a1 a2 a3 b1', end: 'a1 a2', started: 'a1 a2 b1', refused: 'a3' },
  ],
  [
    'a task that need not wait is not refused',
    { runningPerKeyMax: 1, waitingPerKeyMax: 0 },
    { add: 'a1 a2', end: 'a1', started: 'a1', refused: 'a2' },
  ],
  [
    'in a full queue, the key with the most loses its newest until the shares are equal',
    { runningMax: 1, waitingMax: 4 },
    { add: 'a1 a2 a3 a4 a5 b1 b2 b3', end: 'a1', started: 'a1 b1', refused: 'a5 a4 b3' },
  ],
])('%s', async ([, limits, expected]) => {
  const { add, end, started, refused } = limiterWith(limits)
  await add(expected.add)
  await end(expected.end)
  expect(started.join(' ')).toBe(expected.started)
  expect(refused.join(' ')).toBe(expected.refused ?? '')
})

test('others are served at once while one key has 10,000 tasks that never end', async () => {
  const { add, started, refused } = limiterWith({ runningMax: 4, runningPerKeyMax: 3, waitingMax: 10 })
  await add(Array.from({ length: 10_000 }, (_, index) => `h${index}`).join(' '))
  expect(refused).toHaveLength(10_000 - 3 - 10)
  await add('a1')
  expect(started).toEqual(['h0', 'h1', 'h2', 'a1'])
})

test('each caller gets its own outcome, and a failure frees the key', async () => {
  const limiter = new KeyedLimiter<object>({ runningPerKeyMax: 1, waitingPerKeyMax: 2 })
  const key = {}
  const outcomes = await Promise.allSettled([
    limiter.run(key, () => Promise.reject(new Error('rejected'))),
    limiter.run(key, () => {
      throw new Error('thrown')
    }),
    limiter.run(key, async () => 'done'),
    limiter.run(key, async () => 'one too many'),
  ])
  expect(outcomes).toMatchObject([
    { reason: { message: 'rejected' } },
    { reason: { message: 'thrown' } },
    { value: 'done' },
    { reason: { message: 'too many are waiting' } },
  ])
})

test('work never starts before run returns', async () => {
  const { add, started } = limiterWith({})
  const added = add('a1')
  expect(started).toEqual([])
  await added
  expect(started).toEqual(['a1'])
})

test('in any history, the limits hold, no task waits needlessly and none is lost', async () => {
  const limit = fc.integer({ min: 1, max: 4 })
  const anyLimits = fc.record({
    runningMax: limit,
    runningPerKeyMax: limit,
    waitingMax: limit,
    waitingPerKeyMax: limit,
  })
  // A letter adds a task of that key, and a number ends a running task.
  const anySteps = fc.array(fc.oneof(fc.constantFrom('a', 'b', 'c'), fc.constant('a'), fc.nat(3)), {
    size: 'medium',
  })
  await fc.assert(
    fc.property(anyLimits, anySteps, async (limits, steps) => {
      const { add, end, running, started, refused } = limiterWith(limits)
      const added: string[] = []
      for (const [index, step] of steps.entries()) {
        if (typeof step === 'number') await end([...running.keys()][step] ?? '')
        else {
          added.push(`${step}${index}`)
          await add(`${step}${index}`)
        }
        const waiting = added.filter((name) => !started.includes(name) && !refused.includes(name))
        expect(running.size).toBeLessThanOrEqual(limits.runningMax)
        expect(waiting.length).toBeLessThanOrEqual(limits.waitingMax)
        for (const key of 'abc') {
          const count = (names: string[]) => names.filter((name) => name.startsWith(key)).length
          const room = limits.runningPerKeyMax - count([...running.keys()])
          const mayWait = room === 0 || running.size === limits.runningMax
          expect(room).toBeGreaterThanOrEqual(0)
          expect(count(waiting)).toBeLessThanOrEqual(mayWait ? limits.waitingPerKeyMax : 0)
        }
      }
    }),
  )
})
