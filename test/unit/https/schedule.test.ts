import { expect, test } from 'vitest'
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import {
  type Attempt,
  nextAttemptMs,
  type Plan,
  recentAttempts,
} from '../../../coordinator/core/https/schedule.ts'

const startMs = Date.UTC(2031, 0, 6)
const plain: Plan = { certificate: null, attempts: [], is_asked: false, is_still_unknown: false }
const lasting = (ms: number) => ({ from_ms: startMs, until_ms: startMs + ms })

/** The minutes at which attempts are made, if each has this outcome. */
function minutesOf(count: number, plan: Partial<Plan>, outcome: object = { outcome: 'failed' }): number[] {
  let attempts: Attempt[] = []
  let at_ms = startMs
  return Array.from({ length: count }, () => {
    at_ms = Math.max(at_ms, nextAttemptMs({ ...plain, ...plan, attempts }))
    attempts = recentAttempts([...attempts, { at_ms, ...outcome } as Attempt], at_ms)
    return (at_ms - startMs) / minuteMs
  })
}

test.each([
  [90, 60],
  [45, 30],
  [6, 3],
])('a certificate of %i days is renewed after %i, and no request hurries that', (days, after) => {
  const plan = { ...plain, certificate: lasting(days * dayMs), is_asked: true }
  expect(nextAttemptMs(plan)).toBe(startMs + after * dayMs)
})

test.each([
  ['failures back off', {}, undefined, [0, 10, 30, 70, 150, 310, 630, 990]],
  ['the first fixes are tried at once', { is_asked: true }, undefined, [0, 0, 0, 5, 20, 60]],
  ['our resolver only delays', { is_asked: true, is_still_unknown: true }, undefined, [0, 5, 10, 15, 30]],
  ['an unreached authority is tried sooner', {}, { outcome: 'unreached' }, [0, 1, 3, 7, 15, 31, 63, 123]],
  ['Retry-After holds', { is_asked: true }, { outcome: 'failed', retry_after_ms: hourMs }, [0, 60, 120]],
])('%s', (_name, plan, outcome, minutes) => expect(minutesOf(minutes.length, plan, outcome)).toEqual(minutes))

test('a restart loop never has six failures in an hour, nor 25 in a day', () => {
  const minutes = minutesOf(200, { is_asked: true })
  const shortest = (count: number) =>
    Math.min(...minutes.slice(count - 1).map((minute, index) => minute - (minutes[index] ?? 0)))
  expect(shortest(6)).toBeGreaterThanOrEqual(60)
  expect(shortest(25)).toBeGreaterThanOrEqual(24 * 60)
})

test('a certificate that is lost again and again is ordered four times a week', () => {
  const issued = { outcome: 'issued', lifetime_ms: 90 * dayMs }
  expect(minutesOf(5, { is_asked: true }, issued)).toEqual([0, 0, 0, 0, 7 * 24 * 60])
})

test.each([2 * minuteMs, 6 * dayMs])('the budget never delays a certificate of %i ms', (lifetime_ms) => {
  const attempts = [-4, -3, -2, -1, 0].map(
    (turn): Attempt => ({ at_ms: startMs + (turn * lifetime_ms) / 2, outcome: 'issued', lifetime_ms }),
  )
  const certificate = lasting(lifetime_ms)
  expect(nextAttemptMs({ ...plain, certificate, attempts })).toBe(startMs + lifetime_ms / 2)
})

test('attempts from a clock that was years ahead block nothing', () => {
  expect(recentAttempts([{ at_ms: startMs + 900 * dayMs, outcome: 'failed' }], startMs)).toEqual([])
})
