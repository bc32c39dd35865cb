import { expect, test } from 'vitest'
import { isoTime } from '../../../common/durations.ts'
import { type SlotTest, testSlots } from '../../../coordinator/web/charts/test-slots.ts'

const drawn = (...tests: [number, SlotTest['outcome']][]) =>
  testSlots(
    tests.map(([atMs, outcome]) => ({ started_at: isoTime(atMs), outcome })),
    { fromMs: 100, toMs: 200, count: 10, lastsMs: 30 },
  )
    .map((slot) => slot?.outcome[0] ?? '.')
    .join('')

test('a test lasts one interval, so missed tests leave a gap', () => {
  expect(drawn()).toBe('..........')
  expect(drawn([90, 'ok'], [120, 'timeout'], [180, 'ok'])).toBe('oottt...oo')
})

test('a failure is not hidden by a pass in its slot, and does not outlast it', () => {
  expect(drawn([105, 'ok'], [101, 'timeout'], [100, 'not_run'])).toBe('tooo......')
})

test('a test from a clock that is ahead is in the last slot', () => {
  expect(drawn([230, 'timeout'])).toBe('.........t')
})
