import { expect, test } from 'vitest'
import { dayMs, hourMs, minuteMs } from '../../common/durations.ts'
import { silentLogger as logger } from '../../common/log.ts'
import { backgroundFailures, repeat } from '../../coordinator/helpers/background.ts'
import { FakeRuntime } from '../support/fake-runtime.ts'

test('a job that throws or rejects is counted and runs again', async () => {
  // Test files share a process, and with it the counter.
  backgroundFailures.reset()
  const runtime = new FakeRuntime()
  let runs = 0
  const stop = repeat({ runtime, logger }, 'flaky', 1000, () => {
    runs += 1
    if (runs === 1) throw new Error('at once')
    return runs === 2 ? Promise.reject(new Error('later')) : Promise.resolve()
  })
  await runtime.advanceAsync(4000)
  await stop()
  expect(runs).toBe(4)
  expect((await backgroundFailures.get()).values).toEqual([{ labels: { task: 'flaky' }, value: 2 }])
})

test('an hourly job runs soon after the machine has been suspended for days, and then hourly again', async () => {
  const runtime = new FakeRuntime()
  let runs = 0
  const stop = repeat({ runtime, logger }, 'hourly', hourMs, async () => runs++)
  await runtime.advanceAsync(5 * minuteMs)
  runtime.stepWall(3 * dayMs)
  await runtime.advanceAsync(10_000)
  expect(runs).toBe(2)
  runtime.stepWall(-dayMs)
  await runtime.advanceAsync(59 * minuteMs)
  expect(runs).toBe(2)
  await runtime.advanceAsync(minuteMs)
  await stop()
  expect([runs, runtime.timerCount]).toEqual([3, 0])
})
