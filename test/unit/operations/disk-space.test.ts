import { expect, test } from 'vitest'
import { dayMs, hourMs } from '../../../common/durations.ts'
import type { DiskUse } from '../../../coordinator/core/operations/disk-use.ts'
import { diskSpace } from '../../../coordinator/core/operations/readiness/installation.ts'
import { bareFacts } from '../../support/samples/readiness-samples.ts'

const gb = 1e9
const mondayMs = Date.UTC(2026, 10, 23)

/** Results have used 1 GB a day for `ageDays`, and the current week is `weekMs` old. */
function evaluate(freeGb: number, ageDays: number, changes: Partial<DiskUse> = {}, weekMs = 2 * dayMs) {
  const now_ms = mondayMs + weekMs
  const began_ms = now_ms - ageDays * dayMs
  const { retention_days = 90 } = changes
  const weeks = Array.from({ length: 60 }, (_, index) => mondayMs + (index - 57) * 7 * dayMs)
    .filter((until_ms) => until_ms > Math.max(began_ms, now_ms - retention_days * dayMs))
    .map((until_ms) => {
      const filledMs = Math.min(until_ms, now_ms) - Math.max(until_ms - 7 * dayMs, began_ms)
      return { until_ms, bytes: (Math.max(0, filledMs) / dayMs) * gb }
    })
  const disk = { folder: '/data', free_bytes: freeGb * gb, weeks, rollup_bytes: 0, began_ms, retention_days }
  return diskSpace({ ...bareFacts, now_ms, disk: { ...disk, ...changes } })
}
const forever = { retention_days: Number.POSITIVE_INFINITY }

test.each([
  ['room for 15 days', evaluate(15, 30), null],
  ['room for 13 days', evaluate(13.5, 30), 'in about 13 days'],
  ['room for hours', evaluate(0.5, 30), 'within a day'],
  ['an installation that began this week', evaluate(10.5, 1), 'in about 10 days'],
  ['the first hour of a week', evaluate(10.5, 30, {}, hourMs), 'in about 10 days'],
  ['the first hour of an installation', evaluate(1, 1 / 24), null],
  ['no probe yet', evaluate(1, 30, { began_ms: null }), null],
  ['something else has nearly filled it', evaluate(0.05, 30, { began_ms: null }), 'within a day'],
  ['no room and no growth', evaluate(0, 30, { began_ms: null }), 'within a day'],
  ['old weeks are dropped as fast as new ones grow', evaluate(8, 200), null],
  ['the same, but results are kept forever', evaluate(8.5, 200, forever), 'in about 8 days'],
  ['the disk is full before the next week is dropped', evaluate(3.5, 200), 'in about 3 days'],
  ['roll-ups that still grow', evaluate(21, 30, { rollup_bytes: 30 * gb }), 'in about 10 days'],
  ['roll-ups that have stopped growing', evaluate(8, 200, { rollup_bytes: 300 * gb }), null],
])('%s', (_, item, when) => {
  expect(item?.status).toBe(when === null ? 'ok' : 'warning')
  expect(/will be full (.*)\./.exec(item?.finding ?? '')?.[1] ?? null).toBe(when)
})

test('the warning says what to do', () => {
  const steps = evaluate(3, 200, forever)?.steps.map(({ text }) => text)
  expect(steps).toEqual([expect.stringMatching(/\/data.*kept forever. Set MAILSCOUT_RETENTION_DAYS/)])
})

test('an external database has no disk space item', () => {
  expect(diskSpace(bareFacts)).toBeNull()
})
