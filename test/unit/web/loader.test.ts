import { expect, test } from 'vitest'
import { startLoader } from '../../../coordinator/web/api/loader.ts'
import { ApiError, readProblem } from '../../../coordinator/web/api/problem.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'

function start() {
  const runtime = new FakeRuntime()
  const requests: PromiseWithResolvers<string>[] = []
  const heard: unknown[] = []
  const load = () => {
    const request = Promise.withResolvers<string>()
    requests.push(request)
    return request.promise
  }
  const loader = startLoader({ setTimer: runtime.setTimer, random: () => 0.5 }, load, {
    onValue: (value) => heard.push(value),
    onError: (error) => heard.push((error as ApiError).status),
  })
  const answer = async (result: string | number, waitMs = 0) => {
    if (typeof result === 'string') requests.at(-1)?.resolve(result)
    else requests.at(-1)?.reject(new ApiError(readProblem(result, null)))
    await runtime.advanceAsync(waitMs)
  }
  return { loader, requests, heard, answer, runtime }
}

test('renewals during a slow request become one, and its answer is still shown', async () => {
  const { loader, requests, heard, answer } = start()
  for (let poll = 0; poll < 12; poll++) loader.renew()
  expect(requests).toHaveLength(1)
  await answer('first')
  await answer('second')
  expect([heard, requests.length]).toEqual([['first', 'second'], 2])
})

test.each([0, 429, 502, 503, 504])(
  'status %i is retried with back-off, which polls do not shorten',
  async (status) => {
    const { loader, requests, heard, answer, runtime } = start()
    const waits: number[] = []
    for (let failures = 1; failures <= 4; failures++) {
      await answer(status)
      const startMs = runtime.monotonicMs()
      while (requests.length === failures) {
        loader.renew()
        await runtime.advanceAsync(100)
      }
      waits.push(runtime.monotonicMs() - startMs)
    }
    expect(waits).toEqual([...new Set(waits)].toSorted((a, b) => a - b))
    await answer('back')
    expect(heard.at(-1)).toBe('back')
  },
)

test('a refusal is not retried, and a stopped loader reports nothing', async () => {
  const { loader, requests, heard, answer } = start()
  await answer(404, 600_000)
  expect(requests).toHaveLength(1)
  loader.renew()
  loader.stop()
  await answer('late')
  loader.renew()
  expect([heard, requests.length]).toEqual([[404], 2])
})
