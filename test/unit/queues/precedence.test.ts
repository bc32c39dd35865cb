import { expect, test } from 'vitest'
import { resultsPerBatchMax } from '../../../common/limits.ts'
import {
  alertLateMs,
  forAlertsMs,
  forResultsMs,
  Precedence,
} from '../../../coordinator/flow/queues/precedence.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

test.each([
  ['a full batch of results', 'noteBatch', resultsPerBatchMax, forResultsMs],
  ['a late first alert', 'noteFirstAlert', alertLateMs, forAlertsMs],
] as const)('evaluation waits only after %s, and goes on even if more follow', async (_, note, size, ms) => {
  const runtime = new FakeRuntime()
  const precedence = new Precedence(runtime)
  precedence[note](size - 1)
  await precedence.giveWay()
  precedence[note](size)
  let isWaiting = true
  const waited = precedence.giveWay().then(() => {
    isWaiting = false
  })
  await runtime.advanceAsync(ms - 1)
  expect(isWaiting).toBe(true)
  precedence[note](size)
  await runtime.advanceAsync(1)
  await waited
})
