import { expect, test } from 'vitest'
import type { ApiContext } from '../../../coordinator/api/context.ts'
import { awaitBuiltInProbe } from '../../../coordinator/api/fleet/built-in-probe.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

const never = Number.POSITIVE_INFINITY

test.each([
  ['starts slowly, as on a busy host', 40, 45, 45],
  ['runs, but does not connect', 2, never, 20],
  ['does not finish its start', never, never, 150],
])('a request waits for a built-in probe that %s', async (_, runningS, readyS, waitedS) => {
  const runtime = new FakeRuntime()
  const startMs = runtime.monotonicMs()
  const seconds = () => (runtime.monotonicMs() - startMs) / 1000
  const builtIn = {
    review: async () => {},
    get status() {
      return { state: seconds() < runningS ? 'starting' : 'running' }
    },
  }
  const context = { setup: { builtIn }, runtime } as unknown as ApiContext
  const waited = awaitBuiltInProbe(context, async () => seconds() >= readyS).then(seconds)
  await runtime.advanceAsync(180_000)
  expect(await waited).toBeCloseTo(waitedS, 0)
})
