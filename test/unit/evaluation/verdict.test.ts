/** How a probe's result becomes the coordinator's verdict. */

import { describe, expect, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { outcomes } from '../../../common/outcomes.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { failsWidely } from '../../../coordinator/core/evaluation/self-checks/fails-widely.ts'
import {
  type LocationContext,
  latestVerdict,
  type TestFact,
  verdictOf,
} from '../../../coordinator/core/evaluation/verdict.ts'
import { inbox } from '../../support/evaluation/steps.ts'

const startedMs = Date.UTC(2026, 10, 23, 12)
const ended = (outcome: Outcome): TestFact => ({
  id: 'test',
  cause: 'slot',
  attempt: 1,
  first_test_id: null,
  started_ms: startedMs,
  finished_ms: startedMs + 600_000,
  outcome,
  steps: inbox.works,
})
const proven: LocationContext = {
  passed_ms: startedMs - dayMs,
  joined_ms: 0,
  monitors_held: 1,
}
const soon = startedMs + 601_000
const later = startedMs + 660_000

describe('a verdict', () => {
  test.each<[Outcome, string]>([
    ['ok', 'pass returned'],
    ['slow', 'slow returned_slow'],
    ['timeout', 'fail failed'],
    ['echo', 'fail failed'],
    ['bounced', 'fail failed'],
    ['refused', 'fail failed'],
    ['deferred', 'fail failed'],
    ['unreachable', 'fail failed'],
    ['tls', 'fail failed'],
    ['dns', 'fail failed'],
    ['auth', 'fail failed'],
    ['blocked', 'abstain sender_blocked'],
    ['not_run', 'abstain not_run'],
  ])('%s at a probe known to be healthy: %s', (outcome, expected) => {
    const { verdict, reason } = verdictOf(ended(outcome), proven, soon)
    expect(`${verdict} ${reason}`).toBe(expected)
  })

  test('exists for every outcome', () => {
    for (const outcome of outcomes) expect(verdictOf(ended(outcome), proven, soon).reason).not.toBe('')
  })

  test.each<[string, Partial<LocationContext & TestFact>, number, string]>([
    ['without proof yet, it is waited for', { steps: inbox.unknown }, soon, 'waiting awaiting_proof'],
    [
      'after a minute without proof the word does not count',
      { steps: inbox.unknown },
      later,
      'abstain probe_unproven',
    ],
    [
      'a probe whose self-check was lost meanwhile is not cleared by recovering',
      { steps: inbox.lostSelfCheck },
      later,
      'abstain probe_unproven',
    ],
    ['a concurrent self-check that passed is enough', { steps: inbox.works }, later, 'fail failed'],
    ['a known fault of the probe is not waited out', { steps: inbox.impaired }, soon, 'abstain probe_broken'],
    ['a proof that comes late still counts', { steps: inbox.workedLater }, later, 'fail failed'],
  ])('%s', (_, context, nowMs, expected) => {
    const { verdict, reason } = verdictOf(
      { ...ended('timeout'), ...context },
      { ...proven, ...context },
      nowMs,
    )
    expect(`${verdict} ${reason}`).toBe(expected)
  })

  test('a deferral of a probe that has never passed is initial greylisting', () => {
    expect(verdictOf(ended('deferred'), { ...proven, passed_ms: null }, soon)).toEqual({
      verdict: 'abstain',
      reason: 'never_passed_greylisting',
    })
  })

  test('a login is never treated as greylisted', () => {
    const test = { ...ended('deferred'), stage: 'auth' }
    expect(verdictOf(test, { ...proven, passed_ms: null }, soon).verdict).toBe('fail')
  })

  test.each([
    ['30 days before it was sent counts', startedMs - 30 * dayMs, 'fail'],
    ['a millisecond earlier is forgotten', startedMs - 30 * dayMs - 1, 'abstain'],
  ])('the last pass before a deferral: %s', (_, passed_ms, verdict) => {
    expect(verdictOf(ended('deferred'), { ...proven, passed_ms }, soon).verdict).toBe(verdict)
  })

  test.each([
    ['since the probe has its return address counts', 0, 'fail'],
    ['from an earlier return address was that of another sender', 1, 'abstain'],
  ])('a pass before a deferral: %s', (_, laterMs, verdict) => {
    const passed_ms = startedMs - dayMs
    const context = { ...proven, passed_ms, joined_ms: laterMs === 0 ? passed_ms : null }
    expect(verdictOf(ended('deferred'), context, soon).verdict).toBe(verdict)
  })
})

describe('a probe fails widely', () => {
  test.each<[number, number, boolean]>([
    [2, 10, false],
    [3, 10, true],
    [3, 40, false],
    [4, 40, true],
    [49, 4000, false],
    [50, 4000, true],
  ])('with %i mail systems of %i monitors', (contradicted, monitors_held, widely) => {
    expect(failsWidely({ contradicted, monitors_held })).toBe(widely)
  })
})

const weighed = (test: TestFact) => ({ ...test, ...verdictOf(test, proven, soon) })

describe("a location's latest verdict", () => {
  const monitor = { period_s: 1200, timeout_s: 600 }
  const staleMs = startedMs + 600_000 + (1200 + 600 + 60) * 1000

  test('is no_data before the first test', () => {
    expect(latestVerdict(null, monitor, soon)).toEqual({
      verdict: 'no_data',
      reason: 'no_test_yet',
    })
  })
  test('becomes no_data after the interval, the timeout and a minute', () => {
    expect(latestVerdict(weighed(ended('ok')), monitor, staleMs).verdict).toBe('pass')
    expect(latestVerdict(weighed(ended('ok')), monitor, staleMs + 1)).toEqual({
      verdict: 'no_data',
      reason: 'stale',
    })
  })
  test('shows a failure that still awaits its self-check as a failure', () => {
    expect(latestVerdict(weighed({ ...ended('timeout'), steps: inbox.unknown }), monitor, soon).verdict).toBe(
      'fail',
    )
  })
})
