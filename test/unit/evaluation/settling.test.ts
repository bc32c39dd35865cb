/** Passing tests never settle a failure that was sent after them. Times are seconds from a fixed moment. */

import { describe, expect, test } from 'vitest'
import type { Outcome } from '../../../common/wire/results.ts'
import { newIncident } from '../../../coordinator/core/evaluation/confirmation.ts'
import { evaluateMonitor, initialMonitorState } from '../../../coordinator/core/evaluation/evaluate.ts'
import type {
  Evidence,
  LocationEvidence,
  MonitorState,
} from '../../../coordinator/core/evaluation/evidence.ts'
import { findPastOutage } from '../../../coordinator/core/evaluation/past-outage.ts'
import type { TestFact } from '../../../coordinator/core/evaluation/verdict.ts'
import { defaultRules } from '../../support/evaluation/setting.ts'
import { inbox } from '../../support/evaluation/steps.ts'

const at = (seconds: number) => Date.UTC(2026, 10, 23) + seconds * 1000
const fastRules = { ...defaultRules, mode: 'fast' as const }

let count = 0
const sent = (
  startedS: number,
  finishedS: number,
  outcome: Outcome,
  changes: Partial<TestFact> = {},
): TestFact => ({
  id: `test-${++count}`,
  cause: 'slot',
  attempt: 1,
  first_test_id: null,
  outcome,
  steps: inbox.works,
  started_ms: at(startedS),
  finished_ms: at(finishedS),
  ...changes,
})
const location = (region: string, tests: TestFact[]): LocationEvidence => ({
  probe_id: region,
  region,
  planned: true,
  lost: false,
  tests,
  overdue: [],
  monitors_held: 1,
  domain: { region, asn: null, return_domain: `${region}.example` },
  assigned_ms: at(-9999),
  slot_started_ms: null,
  connected_ms: null,
  passed_ms: at(-9999),
  address_since_ms: null,
  joined_ms: 0,
})
const evidence = (locations: LocationEvidence[], late_since_ms: number | null = null): Evidence => ({
  locations,
  pool: [],
  observing_since_ms: at(-99_999),
  late_since_ms,
})
const up: MonitorState = {
  ...initialMonitorState(at(-9999)),
  watched: true,
  decision: 'up',
  reason: 'all_well',
}

test('a recovery settles no failure that was sent after its passing tests', () => {
  const incident = { ...newIncident('down', at(-2000), at(0)), asked_ms: at(90) }
  const down: MonitorState = { ...up, decision: 'down', reason: 'quorum_fails', incident }
  const told = [
    location('eu', [sent(200, 201, 'refused')]),
    location('us', [sent(100, 104, 'ok')]),
    location('ap', [sent(195, 205, 'ok')]),
  ]
  const { state, effects } = evaluateMonitor(down, fastRules, evidence(told), at(205))
  expect(effects.map(({ kind }) => kind)).toEqual(['resolve_incident', 'ask', 'ask'])
  expect(state.suspicion?.since_ms).toBe(at(200))
})

test('the first pass settles no failure that was sent after it', () => {
  const told = [location('eu', [sent(200, 201, 'refused')]), location('us', [sent(100, 230, 'slow')])]
  const { state } = evaluateMonitor(
    initialMonitorState(at(-9999)),
    { ...fastRules, vantages: 2 },
    evidence(told),
    at(230),
  )
  expect(state).toMatchObject({ watched: true, suspicion: { since_ms: at(200) } })
})

test('the first pass settles earlier failures, even from a location that reports later', () => {
  const passes = location('us', [sent(100, 104, 'ok')])
  const { state } = evaluateMonitor(
    initialMonitorState(at(-9999)),
    fastRules,
    evidence([location('eu', []), passes]),
    at(104),
  )
  const { state: later } = evaluateMonitor(
    state,
    fastRules,
    evidence([location('eu', [sent(90, 120, 'refused')]), passes]),
    at(120),
  )
  expect(later).toMatchObject({ watched: true, suspicion: null })
})

describe('a requested test', () => {
  /**
   * The quorum is all three locations. Two fail independently, and the third passes. Each answers a request
   * at once. Returns the number of requests per location.
   */
  const askedWithin = (seconds: number, us: Outcome, apBefore: TestFact[]) => {
    const tests: Record<string, TestFact[]> = {
      eu: [sent(0, 1, 'refused'), sent(-300, -299, 'refused')],
      us: [],
      ap: apBefore,
    }
    const asked: Record<string, number> = {}
    let state: MonitorState = { ...up, settled: { eu: at(-300), ap: at(-280) } }
    for (let second = 1; second <= seconds; second += 2) {
      const told = Object.entries(tests).map(([region, facts]) => location(region, facts))
      const evaluation = evaluateMonitor(state, { ...fastRules, quorum: 3 }, evidence(told), at(second))
      state = evaluation.state
      for (const effect of evaluation.effects) {
        if (effect.kind !== 'ask') continue
        asked[effect.probe_id] = (asked[effect.probe_id] ?? 0) + 1
        // The passing probe's clock is slightly behind, so its test seems older than the others' results.
        const answer =
          effect.probe_id === 'us' ? sent(second, second + 1, us) : sent(second + 0.2, second + 1, 'refused')
        tests[effect.probe_id]?.unshift({ ...answer, cause: 'job' })
      }
    }
    return { asked, decision: state.decision }
  }

  test('triggers no more requests if its location already failed, which would loop forever', () => {
    const failing = [sent(-280, -279, 'refused'), sent(-9000, -8999, 'ok')]
    expect(askedWithin(60, 'ok', failing)).toEqual({ asked: { us: 1, ap: 1 }, decision: 'partial' })
  })

  test('triggers one request to the others if its location passed before', () => {
    expect(askedWithin(60, 'ok', [sent(-280, -279, 'ok')])).toEqual({
      asked: { us: 2, ap: 1, eu: 1 },
      decision: 'partial',
    })
  })

  test('counts as a new failure after a person has closed the earlier ones', () => {
    const failing = [sent(0, 1, 'refused', { cause: 'job' }), sent(-300, -299, 'refused')]
    const { state } = evaluateMonitor(
      { ...up, settled_all_ms: at(-10) },
      fastRules,
      evidence([location('eu', failing), location('us', [])]),
      at(2),
    )
    expect(state.suspicion?.since_ms).toBe(at(0))
  })

  test('counts in a past outage, although its location failed before', () => {
    const asked = sent(0, 600, 'timeout', { cause: 'job' })
    const eu = location('eu', [
      sent(3000, 3004, 'ok'),
      asked,
      sent(-300, -299, 'refused'),
      sent(-9000, -8999, 'ok'),
    ])
    const us = location('us', [sent(3000, 3004, 'ok'), sent(60, 660, 'timeout'), sent(-9000, -8999, 'ok')])
    const state: MonitorState = { ...up, settled: { eu: at(-300) } }
    expect(findPastOutage(state, fastRules, evidence([eu, us, location('ap', [])], at(0)))?.since_ms).toBe(
      at(0),
    )
  })
})
