import { expect, test } from 'vitest'
import { resultsPerBatchMax } from '../../../common/limits.ts'
import { giveWayMs, ResultBacklog } from '../../../coordinator/flow/ingest/result-backlog.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

test('evaluation waits only after a full batch, and goes on even if more keep coming', async () => {
  const runtime = new FakeRuntime()
  const backlog = new ResultBacklog(runtime)
  backlog.noteBatch(resultsPerBatchMax - 1)
  await backlog.giveWay()
  backlog.noteBatch(resultsPerBatchMax)
  let isWaiting = true
  const waited = backlog.giveWay().then(() => {
    isWaiting = false
  })
  await runtime.advanceAsync(giveWayMs - 1)
  expect(isWaiting).toBe(true)
  backlog.noteBatch(resultsPerBatchMax)
  await runtime.advanceAsync(1)
  await waited
})
