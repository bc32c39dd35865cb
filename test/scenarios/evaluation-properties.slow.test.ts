/** Invariants for any evidence: random tests, times, losses and self-checks, evaluated at random moments. */

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { isFailure, outcomes } from '../../common/outcomes.ts'
import type { Outcome } from '../../common/wire/results.ts'
import { evaluateMonitor, initialMonitorState } from '../../coordinator/core/evaluation/evaluate.ts'
import type {
  Evidence,
  LocationEvidence,
  MonitorRules,
  MonitorState,
} from '../../coordinator/core/evaluation/evidence.ts'
import { independentLocations } from '../../coordinator/core/evaluation/failure-domain.ts'
import type { TestFact } from '../../coordinator/core/evaluation/verdict.ts'
import { defaultRules } from '../support/evaluation/setting.ts'
import { inbox } from '../support/evaluation/steps.ts'
import { byLevel } from '../support/thorough.ts'

const nowMs = Date.UTC(2026, 10, 23, 12)
const s = 1000
const runs = { numRuns: byLevel({ gate: 500, all: 1500 }) }

const rulesOf = fc
  .record({
    vantages: fc.constantFrom(1, 2, 3, 4),
    quorum: fc.constantFrom(1, 2, 3),
    mode: fc.constantFrom<MonitorRules['mode']>('seed', 'fast', 'hedged'),
    period_s: fc.constantFrom(60, 300, 1200),
    timeout_s: fc.constantFrom(20, 600),
  })
  .map(
    (drawn): MonitorRules => ({
      ...defaultRules,
      slow_s: 10,
      ...drawn,
      quorum: Math.min(drawn.quorum, drawn.vantages),
    }),
  )

const drawnTest = fc.record({
  outcome: fc.constantFrom<Outcome>('ok', 'ok', 'timeout', 'timeout', 'timeout', ...outcomes),
  cause: fc.constantFrom<TestFact['cause']>('slot', 'slot', 'retest', 'open', 'job'),
  startedAgoS: fc.integer({ min: 0, max: 4000 }),
  tookS: fc.integer({ min: 0, max: 600 }),
  doubted: fc.constantFrom(false, false, false, true),
  proved: fc.constantFrom(false, true),
})

const drawnLocation = fc.record({
  region: fc.constantFrom('eu', 'us', 'ap', 'sa'),
  asn: fc.constantFrom(null, 1, 2),
  planned: fc.boolean(),
  lost: fc.boolean(),
  proved: fc.option(fc.integer({ min: 0, max: 4000 }), { nil: null }),
  passedAgoS: fc.constantFrom(null, 5000, 40 * 86_400),
  contradicted: fc.constantFrom(false, false, false, true),
  slotAgoS: fc.option(fc.integer({ min: 0, max: 1200 }), { nil: null }),
  overdueAgoS: fc.option(fc.integer({ min: 0, max: 700 }), { nil: null }),
  tests: fc.array(drawnTest, { maxLength: 5 }),
})

const locationOf = (
  drawn: typeof drawnLocation extends fc.Arbitrary<infer T> ? T : never,
  index: number,
): LocationEvidence => ({
  probe_id: `probe-${index}`,
  region: drawn.region,
  domain: { region: drawn.region, asn: drawn.asn, return_domain: `${index}.example` },
  planned: drawn.planned,
  lost: drawn.lost,
  assigned_ms: nowMs - 5000 * s,
  tests: drawn.tests
    .map((test, number): TestFact => {
      const started_ms = nowMs - test.startedAgoS * s
      const finished_ms = Math.min(nowMs, started_ms + test.tookS * s)
      const hasPassedSince = drawn.proved !== null && nowMs - drawn.proved * s >= started_ms
      return {
        id: `${index}-${number}`,
        cause: test.cause,
        attempt: 1,
        first_test_id: null,
        started_ms,
        finished_ms,
        outcome: test.outcome,
        steps: drawn.contradicted
          ? inbox.contradicted
          : test.doubted
            ? inbox.lostSelfCheck
            : test.proved
              ? inbox.works
              : hasPassedSince
                ? inbox.workedLater
                : inbox.unknown,
      }
    })
    .toSorted((a, b) => b.started_ms - a.started_ms),
  overdue:
    drawn.overdueAgoS === null
      ? []
      : [{ test_id: `late-${index}`, started_ms: nowMs - drawn.overdueAgoS * s }],
  slot_started_ms: drawn.slotAgoS === null ? null : nowMs - drawn.slotAgoS * s,
  connected_ms: null,
  passed_ms: drawn.passedAgoS === null ? null : nowMs - drawn.passedAgoS * s,
  address_since_ms: null,
  joined_ms: drawn.passedAgoS === null ? null : 0,
  monitors_held: 1,
})

const evidenceOf = fc.record({
  locations: fc.array(drawnLocation, { maxLength: 5 }).map((drawn) => drawn.map(locationOf)),
  pool: fc.constantFrom<Evidence['pool']>(
    [],
    [{ probe_id: 'spare', domain: { region: 'af', asn: null, return_domain: 'af.example' } }],
  ),
  observing_since_ms: fc.integer({ min: 0, max: 5000 }).map((ago) => nowMs - ago * s),
  late_since_ms: fc.option(fc.integer({ min: 0, max: 8000 }).map((ago) => nowMs - ago * s)),
})

/** A state left by an earlier evaluation under the same rules. */
const history = fc.record({
  rules: rulesOf,
  before: evidenceOf,
  evidence: evidenceOf,
  watched: fc.boolean(),
  laterS: fc.integer({ min: 0, max: 900 }),
})
const stateAfter = (rules: MonitorRules, before: Evidence, watched: boolean, atMs: number): MonitorState =>
  evaluateMonitor(
    { ...initialMonitorState(atMs - s), watched, decision: watched ? 'up' : 'pending' },
    rules,
    before,
    atMs,
  ).state

describe('for any evidence', () => {
  test('a second evaluation at the same moment changes nothing and requests no tests', async () => {
    await fc.assert(
      fc.property(history, ({ rules, before, evidence, watched, laterS }) => {
        const state = stateAfter(rules, before, watched, nowMs - laterS * s)
        const first = evaluateMonitor(state, rules, evidence, nowMs)
        const second = evaluateMonitor(first.state, rules, evidence, nowMs)
        expect(second.effects).toEqual([])
        expect(second.state).toEqual(first.state)
      }),
      runs,
    )
  })

  test('the next evaluation is in the future, and an open confirmation round always has one', async () => {
    await fc.assert(
      fc.property(history, ({ rules, before, evidence, watched, laterS }) => {
        const state = stateAfter(rules, before, watched, nowMs - laterS * s)
        const { state: after, wake_ms } = evaluateMonitor(state, rules, evidence, nowMs)
        if (wake_ms !== null) {
          expect(wake_ms).toBeGreaterThan(nowMs)
          expect(wake_ms).toBeLessThan(nowMs + 86_400 * s)
        } else expect(after).toMatchObject({ watched: false, suspicion: null, incident: null })
      }),
      runs,
    )
  })

  test('down requires a quorum of independent, failing locations that are known to be healthy', async () => {
    let seen = 0
    await fc.assert(
      fc.property(history, ({ rules, before, evidence, watched, laterS }) => {
        const state = stateAfter(rules, before, watched, nowMs - laterS * s)
        const { effects } = evaluateMonitor(state, rules, evidence, nowMs)
        for (const effect of effects) {
          if (
            effect.kind !== 'confirm_incident' &&
            !(effect.kind === 'open_incident' && effect.incident_kind === 'down')
          )
            continue
          seen += 1
          const failing = effect.votes.filter(({ vote }) => vote === 'fail')
          const locations = failing.flatMap(({ probe_id }) =>
            evidence.locations.filter((location) => location.probe_id === probe_id),
          )
          for (const { test_id, probe_id } of failing) {
            const location = evidence.locations.find((other) => other.probe_id === probe_id)
            const failed = location?.tests.find(({ id }) => id === test_id)
            expect(failed && (isFailure(failed.outcome) || failed.outcome === 'blocked')).toBe(true)
            expect(failed?.steps).toMatchObject([{ state: 'works' }])
            expect(failed?.started_ms).toBeGreaterThanOrEqual(effect.since_ms)
          }
          expect(
            new Set(independentLocations(locations.map(({ domain }) => domain))).size,
          ).toBeGreaterThanOrEqual(rules.quorum)
        }
      }),
      { numRuns: 6000 },
    )
    expect(seen).toBeGreaterThan(20)
  })

  test('a monitor that has never passed alerts nobody', async () => {
    await fc.assert(
      fc.property(rulesOf, evidenceOf, (rules, evidence) => {
        const silent = {
          ...evidence,
          locations: evidence.locations.map((location) => ({
            ...location,
            tests: location.tests.filter(({ outcome }) => outcome !== 'ok' && outcome !== 'slow'),
          })),
        }
        const { effects, state } = evaluateMonitor(initialMonitorState(nowMs), rules, silent, nowMs)
        expect(state.decision).toBe('pending')
        // A warning that a server rejects the probe is useful from the first test on.
        expect(effects.filter(({ kind }) => kind !== 'sender_blocked')).toEqual([])
      }),
      runs,
    )
  })

  test('every confirmation round ends through scheduled evaluations alone, without new results', async () => {
    await fc.assert(
      fc.property(history, ({ rules, before, evidence, laterS }) => {
        let state = stateAfter(rules, before, true, nowMs - laterS * s)
        let atMs = nowMs
        for (let wakes = 0; wakes < 300; wakes++) {
          const evaluation = evaluateMonitor(state, rules, evidence, atMs)
          state = evaluation.state
          if (state.suspicion === null || state.incident !== null) return
          if (evaluation.wake_ms === null) break
          atMs = evaluation.wake_ms
        }
        expect.fail(`still ${state.decision} (${state.reason}) after ${(atMs - nowMs) / s} s`)
      }),
      runs,
    )
  })
})
