import { expect, test } from 'vitest'
import { followJobs } from '../../../probe/runner/job-progress.ts'
import type { Failure, RoundTrip, Sent } from '../../../probe/runner/round-trip-state.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

function following() {
  const runtime = new FakeRuntime()
  const state: Pick<RoundTrip, 'sent' | 'failure' | 'echo'> = { sent: null, failure: null, echo: null }
  const told: string[] = []
  const jobs = followJobs({
    runtime,
    stateOf: (id) => (id === 'over' ? undefined : state),
    report: (id, { so_far }) => told.push(`${id} ${so_far}`),
  })
  return { runtime, state, told, jobs }
}

test('each change of a test is reported once, and nothing after it has ended', async () => {
  const { runtime, state, told, jobs } = following()
  jobs.follow('a', 'trip')
  jobs.follow('b', 'over')
  for (const change of [{}, { failure: { outcome: 'deferred' } as Failure }, {}, { sent: {} as Sent }]) {
    Object.assign(state, change)
    await runtime.advance(5000)
  }
  expect(told).toEqual(['a sending', 'a deferred', 'a sent'])
})

test('among thousands of tests, only the newest are tracked', async () => {
  const { runtime, told, jobs } = following()
  for (let n = 0; n < 2000; n++) jobs.follow(String(n), 'trip')
  await runtime.advance(5000)
  expect([told.length, told.at(-1)]).toEqual([20, '1999 sending'])
})

test("one customer's thousands of tests do not evict another's test", async () => {
  const { runtime, told, jobs } = following()
  jobs.follow('watched', 'trip', 'modest')
  for (let n = 0; n < 2000; n++) jobs.follow(String(n), 'trip', 'greedy')
  await runtime.advance(5000)
  expect([told.length, told[0]]).toEqual([20, 'watched sending'])
})
