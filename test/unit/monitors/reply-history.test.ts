import { expect, test } from 'vitest'
import { overdueSOf } from '../../../coordinator/core/monitors/reply-history.ts'

/** Newest first, five minutes apart. */
const replies = (...seconds: number[]) =>
  seconds.map((s, index) => ({ started_ms: -index * 300_000, rtt_ms: s * 1000 }))
const usual = (count: number) => Array<number>(count).fill(3)

test.each([
  ['no history', [], [], 30],
  ['a first reply that was greylisted, and a quick one', [300], [3, 300], 30],
  ['one deferred message', [400, ...usual(29)], [3, 400], 30],
  ['two deferred messages', [400, 350, ...usual(28)], [3, 3], 120],
  ['a few that took 20 s', [20, 20, 20, ...usual(27)], [3, 3], 30],
  ['every fifth taking 20 s', [...Array<number>(6).fill(20), ...usual(24)], [3, 3], 60],
  ['a sudden slowness', usual(30), [240, 250], 480],
  ['a backlog that returns together', usual(30), [130, 425, 3, 3], 30],
  ['a sudden slowness after a backlog', usual(30), [240, 250, 130, 425, 3], 480],
])('%s', (_, scheduled, newest, overdueS) => {
  expect(overdueSOf({ scheduled: replies(...scheduled), newest: replies(...newest) })).toBe(overdueS)
})
