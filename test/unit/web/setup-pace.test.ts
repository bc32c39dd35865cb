import { expect, test } from 'vitest'
import {
  nextSetupTest,
  type Pace,
  requestsMax,
  startPace,
} from '../../../coordinator/web/state/setup-pace.ts'

type Acts = Record<number, 'copiedMs' | 'returnedMs'>
const dayS = 86_400

/** The seconds at which a page that stays open for a day requests a test. `acts` is keyed by the second. */
function requestsAt(acts: Acts, isPending = true): number[] {
  let pace: Pace = startPace(0)
  const seconds: number[] = []
  for (let second = 0; second < dayS; second++) {
    const nowMs = second * 1000
    const act = acts[second]
    if (act) pace = { ...pace, [act]: nowMs }
    const next = nextSetupTest(pace, isPending)
    if (next === null || next.atMs > nowMs) continue
    pace = { ...pace, requestedMs: nowMs, requests: pace.requests + 1 }
    seconds.push(second)
  }
  return seconds
}

test('a page that is left open requests a test a minute, for half an hour', () => {
  expect(requestsAt({})).toEqual(Array.from({ length: 30 }, (_, index) => (index + 1) * 60))
})

test('copying the command brings the next tests forward', () => {
  expect(requestsAt({ 10: 'copiedMs' }).slice(0, 5)).toEqual([25, 40, 70, 130, 190])
})

test('a command that is pasted 20 minutes after it was copied is tested within a minute', () => {
  const pastedS = 10 + 20 * 60
  expect(requestsAt({ 10: 'copiedMs' }).find((second) => second > pastedS)).toBeLessThanOrEqual(pastedS + 60)
})

test('hours later, copying starts again, and coming back gives one test', () => {
  expect(requestsAt({ 9000: 'copiedMs' }).slice(30, 34)).toEqual([9015, 9030, 9060, 9120])
  expect(requestsAt({ 9000: 'returnedMs' }).slice(30)).toEqual([9000])
})

test('switching windows all day reaches the limit, with pauses', () => {
  const acts = Array.from({ length: dayS / 5 }, (_, index) => [index * 5, 'returnedMs'])
  const seconds = requestsAt(Object.fromEntries(acts))
  expect(seconds).toHaveLength(requestsMax)
  expect(seconds.slice(0, 3)).toEqual([15, 30, 45])
})

test('a monitor that has passed before is tested only after a copy', () => {
  expect(requestsAt({ 50: 'returnedMs' }, false)).toEqual([])
  expect(requestsAt({ 100: 'copiedMs' }, false)).toEqual([115, 130, 160])
})
