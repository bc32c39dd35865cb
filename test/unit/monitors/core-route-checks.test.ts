/** When a target's route check runs, and at which probe. */
import { describe, expect, test } from 'vitest'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import {
  nextRouteCheckMs,
  planRouteCheck,
  type RouteCheckCase,
} from '../../../coordinator/core/monitors/route-checks.ts'

const nowMs = Date.UTC(2026, 10, 24, 12)
const well: RouteCheckCase = {
  due_ms: nowMs,
  decision: 'up',
  suspected: false,
  has_incident: false,
  vantages: ['us', 'ap', 'eu'].map((probe_id) => ({ probe_id, lost: false })),
  last_probe_id: null,
}
const lost = (...ids: string[]) =>
  well.vantages.map(({ probe_id }) => ({ probe_id, lost: ids.includes(probe_id) }))

describe('a route check', () => {
  test.each<[string, Partial<RouteCheckCase>, string | null, string]>([
    ['is made by one location', {}, 'ap', 'due'],
    ['by the next one', { last_probe_id: 'ap' }, 'eu', 'due'],
    ['and after the last by the first again', { last_probe_id: 'us' }, 'ap', 'due'],
    ['not by one that is lost', { last_probe_id: 'ap', vantages: lost('eu') }, 'us', 'due'],
    ['by the same one where it is alone', { last_probe_id: 'eu', vantages: lost('us', 'ap') }, 'eu', 'due'],
    ['after one that is no longer assigned, by the next', { last_probe_id: 'de' }, 'eu', 'due'],
    ['by nobody where all are lost', { vantages: lost('us', 'ap', 'eu') }, null, 'no_vantage'],
    ['also while mail is slow', { decision: 'slow' }, 'ap', 'due'],
    ['also while some locations fail', { decision: 'partial' }, 'ap', 'due'],
    ['not before the first return', { decision: 'pending' }, null, 'in_question'],
    ['not while something is suspected', { decision: 'suspected' }, null, 'in_question'],
    ['not while a question is open', { decision: 'partial', suspected: true }, null, 'in_question'],
    ['not in an incident', { decision: 'down', has_incident: true }, null, 'in_question'],
    ['not while too few locations have reported', { decision: 'unconfirmed' }, null, 'in_question'],
    ['is not caught up', { due_ms: nowMs - 11 * minuteMs }, null, 'missed'],
    ['may be some minutes late', { due_ms: nowMs - 9 * minuteMs }, 'ap', 'due'],
  ])('%s', (_, changes, probe_id, reason) => {
    expect(planRouteCheck({ ...well, ...changes }, nowMs)).toEqual({ probe_id, reason })
  })

  test("runs at each monitor's own minute, spread over the hour", () => {
    const monitors = Array.from({ length: 600 }, (_, n) => `monitor-${n}`)
    const minutes = monitors.map((id) => {
      const first = nextRouteCheckMs(id, nowMs)
      expect(first).toBeGreaterThan(nowMs)
      expect(first).toBeLessThanOrEqual(nowMs + hourMs)
      // This holds however late the check was requested.
      expect(nextRouteCheckMs(id, first + 7 * minuteMs)).toBe(first + hourMs)
      expect(nextRouteCheckMs(id, first)).toBe(first + hourMs)
      return Math.floor((first % hourMs) / (10 * minuteMs))
    })
    for (const sixth of [0, 1, 2, 3, 4, 5])
      expect(minutes.filter((each) => each === sixth).length).toBeGreaterThan(60)
  })
})
