/** Steps through past tests, and shows at each step what an evaluation at that time would have seen. */

import { findBlocked } from './blocked.ts'
import { roundMs } from './confirmation-round.ts'
import { applyVerdicts } from './counting.ts'
import type { Evidence, Moment, MonitorRules, MonitorState } from './evidence.ts'
import { greylistingMsMax } from './greylisting.ts'
import { asKnownAtTheTime } from './self-checks/rule.ts'
import type { TestFact } from './verdict.ts'

/** The longest time from a change in a location's outcome until the resulting status is decided. */
export const decisionWindowMs = (rules: MonitorRules): number =>
  Math.max(roundMs(rules) + rules.hard_confirm_s * 1000, greylistingMsMax) +
  (rules.open_period_s + 2 * rules.period_s) * 1000

/** Older tests are left out of a step, so that its cost does not grow with the backlog. */
export const lookbackMs = (rules: MonitorRules): number => 2 * decisionWindowMs(rules)
/** As in a live evaluation, a location's newest tests are included regardless of age. */
const newestKept = 5

/** One step for each test that began at `sinceMs` or later, in the order in which they ended. */
export function* replay(
  sinceMs: number,
  rules: MonitorRules,
  evidence: Evidence,
): Generator<Moment & { test: TestFact; isPlanned: boolean }> {
  const locations = evidence.locations.map((location) => ({
    ...location,
    // Every probe counts as connected.
    lost: false,
    overdue: [],
    slot_started_ms: null,
    tests: [] as TestFact[],
  }))
  const ends = evidence.locations
    .flatMap(({ tests }, index) => {
      const older = tests.findIndex(({ finished_ms }) => finished_ms < sinceMs - lookbackMs(rules))
      return (older < 0 ? tests : tests.slice(0, older + newestKept)).map((test) => ({ test, index }))
    })
    .sort((a, b) => a.test.finished_ms - b.test.finished_ms)
  const pending: typeof ends = []
  let blocked: MonitorState['blocked'] = {}
  for (const [position, { test, index }] of ends.entries()) {
    const location = locations[index]
    if (location === undefined) continue
    const nowMs = test.finished_ms
    const tests = [{ ...test, steps: asKnownAtTheTime(test.steps) }, ...location.tests]
      .sort((a, b) => b.started_ms - a.started_ms)
      .filter(({ finished_ms }, age) => age < newestKept || finished_ms >= nowMs - lookbackMs(rules))
    locations[index] = { ...location, tests }
    if (test.started_ms >= sinceMs) pending.push({ test, index })
    // Tests that ended at the same instant are seen together.
    if (ends[position + 1]?.test.finished_ms === nowMs) continue
    if (pending.length === 0) continue
    const known = { ...evidence, locations: [...locations], pool: [] }
    blocked = findBlocked(blocked, known).blocked
    const moment = applyVerdicts({ blocked, incident: null }, rules, known, nowMs)
    for (const step of pending.splice(0))
      yield { ...moment, test: step.test, isPlanned: locations[step.index]?.planned ?? false }
  }
}
