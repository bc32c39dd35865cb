/**
 * Single evaluations of fixed evidence, for cases where a whole scenario would be contrived. Ages are in
 * seconds.
 */

import { describe, expect, test } from 'vitest'
import type { Outcome } from '../../common/wire/results.ts'
import { newIncident } from '../../coordinator/core/evaluation/confirmation.ts'
import { evaluateMonitor, initialMonitorState } from '../../coordinator/core/evaluation/evaluate.ts'
import type {
  Evidence,
  LocationEvidence,
  MonitorState,
  OpenIncident,
} from '../../coordinator/core/evaluation/evidence.ts'
import type { TestFact } from '../../coordinator/core/evaluation/verdict.ts'
import { defaultRules } from '../support/evaluation/setting.ts'
import { inbox } from '../support/evaluation/steps.ts'

const nowMs = Date.UTC(2026, 10, 23, 12)
const ago = (seconds: number) => nowMs - seconds * 1000

let count = 0
const ended = (
  outcome: Outcome,
  startedAgo: number,
  endedAgo: number,
  cause: TestFact['cause'] = 'slot',
): TestFact => ({
  id: `test-${++count}`,
  cause,
  attempt: 1,
  first_test_id: null,
  started_ms: ago(startedAgo),
  finished_ms: ago(endedAgo),
  outcome,
  steps: inbox.workedLater,
})
const location = (
  region: string,
  tests: TestFact[],
  changes: Partial<LocationEvidence> = {},
): LocationEvidence => ({
  probe_id: region,
  region,
  domain: { region, asn: null, return_domain: `${region}.example` },
  planned: true,
  lost: false,
  assigned_ms: ago(86_400),
  tests,
  overdue: [],
  slot_started_ms: null,
  connected_ms: null,
  passed_ms: ago(86_400),
  address_since_ms: null,
  joined_ms: 0,
  monitors_held: 1,
  ...changes,
})
const evidence = (locations: LocationEvidence[], changes: Partial<Evidence> = {}): Evidence => ({
  locations,
  pool: [],
  observing_since_ms: ago(86_400),
  late_since_ms: null,
  ...changes,
})
const up: MonitorState = {
  ...initialMonitorState(ago(86_400)),
  decision: 'up',
  reason: 'all_well',
  watched: true,
}
const down = (incident: Partial<OpenIncident> = {}): MonitorState => ({
  ...up,
  decision: 'down',
  reason: 'quorum_fails',
  incident: { ...newIncident('down', ago(7200), ago(6000)), asked_ms: ago(10), ...incident },
})
const effects = (state: MonitorState, of: Evidence, rules = defaultRules) =>
  evaluateMonitor(state, rules, of, nowMs).effects.map((effect) =>
    effect.kind === 'ask' ? `ask ${effect.probe_id}` : effect.kind,
  )

const lostTwice = [ended('timeout', 601, 1, 'retest'), ended('timeout', 1231, 631)]
const pool = [{ probe_id: 'sa', domain: { region: 'sa', asn: null, return_domain: 'sa.example' } }]

describe('a confirmation round', () => {
  test('counts no vote from a stale test', () => {
    const old = ended('timeout', 4000, 3400, 'job')
    const since = {
      ...up,
      suspicion: {
        first_test_id: 'x',
        first_probe_id: 'eu',
        since_ms: ago(4100),
        deadline_ms: ago(2800),
        asked: {},
        substitutes: {},
      },
    }
    expect(effects(since, evidence([location('eu', lostTwice), location('us', [old])]))).toEqual([
      'open_incident',
      'ask us',
    ])
    expect(
      evaluateMonitor(
        since,
        defaultRules,
        evidence([location('eu', lostTwice), location('us', [old])]),
        nowMs,
      ).state.decision,
    ).toBe('unconfirmed')
    const oldPass = location('us', [ended('ok', 4000, 3990, 'job')])
    expect(
      evaluateMonitor(since, defaultRules, evidence([location('eu', lostTwice), oldPass]), nowMs).votes,
    ).toContainEqual(expect.objectContaining({ probe_id: 'us', vote: 'missing', reason: 'stale' }))
  })

  test('stays open in the evaluation that adds a substitute, whose vote is still missing', () => {
    const passing = location('us', [ended('ok', 100, 96)])
    const lost = location('ap', [], { lost: true })
    const { state } = evaluateMonitor(
      up,
      defaultRules,
      evidence([location('eu', lostTwice), passing, lost], { pool }),
      nowMs,
    )
    expect(state).toMatchObject({ decision: 'suspected', suspicion: { substitutes: { ap: 'sa' } } })
  })

  test('is not opened by an old failure', () => {
    // With two passes, a round would end as soon as it opened.
    const others = [location('us', [ended('ok', 9, 5)]), location('ap', [], { assigned_ms: nowMs })]
    const old = evidence([location('eu', [ended('timeout', 5000, 4400)]), ...others])
    expect(effects(up, old)).toEqual([])
    expect(evaluateMonitor(up, defaultRules, old, nowMs).state).toMatchObject({
      decision: 'up',
      suspicion: null,
    })
  })
})

describe('a test that was not run', () => {
  const failing = location('eu', lostTwice)
  const awaited = location('ap', [], { assigned_ms: nowMs })
  const suspected = evaluateMonitor(
    up,
    defaultRules,
    evidence([failing, location('us', []), awaited]),
    nowMs,
  ).state
  const asksUs = (test: TestFact, afterS: number) =>
    evaluateMonitor(
      suspected,
      defaultRules,
      evidence([failing, location('us', [test]), awaited]),
      nowMs + afterS * 1000,
    ).effects.some((effect) => effect.kind === 'ask' && effect.probe_id === 'us')

  test('is requested again after 30 s, and not before', () => {
    const cutShort = ended('not_run', -1, -5, 'job')
    expect([asksUs(cutShort, 6), asksUs(cutShort, 34), asksUs(cutShort, 35)]).toEqual([false, false, true])
  })

  test('is requested again only once, so that the new request has time to finish', () => {
    const news = evidence([failing, location('us', [ended('not_run', -1, -5, 'job')]), awaited])
    const asked: number[] = []
    let state = suspected
    for (let afterS = 6; afterS <= 600; afterS += 1) {
      const evaluation = evaluateMonitor(state, defaultRules, news, nowMs + afterS * 1000)
      state = evaluation.state
      if (evaluation.effects.some((effect) => effect.kind === 'ask' && effect.probe_id === 'us'))
        asked.push(afterS)
    }
    expect(asked).toEqual([35])
  })

  test('does not stop an overdue message from triggering a test at its probe', () => {
    const hedged = { ...defaultRules, mode: 'hedged' as const }
    const late = location('eu', [ended('ok', 1330, 1325)], {
      overdue: [{ test_id: 'late', started_ms: ago(130) }],
      slot_started_ms: ago(130),
    })
    expect(
      effects(
        up,
        evidence([late, location('us', [ended('not_run', 100, 20, 'slot')], { passed_ms: ago(1300) })]),
        hedged,
      ),
    ).toEqual(['ask us'])
  })
})

describe('a probe that has reconnected since a test was requested', () => {
  const failing = location('eu', lostTwice)
  const suspected = evaluateMonitor(
    up,
    defaultRules,
    evidence([failing, location('us', []), location('ap', [])]),
    nowMs,
  ).state
  const asksUs = (afterS: number, changes: Partial<LocationEvidence>) =>
    evaluateMonitor(
      suspected,
      defaultRules,
      evidence([failing, location('us', [], changes), location('ap', [])]),
      nowMs + afterS * 1000,
    ).effects.some((effect) => effect.kind === 'ask' && effect.probe_id === 'us')

  test('is asked again, unlike one that stayed connected', () => {
    expect([asksUs(30, { connected_ms: ago(-20) }), asksUs(30, { connected_ms: ago(20) })]).toEqual([
      true,
      false,
    ])
  })

  test('is not asked again while its test is running', () => {
    const overdue = [{ test_id: 'late', started_ms: ago(-1) }]
    expect([
      asksUs(150, { connected_ms: ago(-140), overdue }),
      asksUs(700, { connected_ms: ago(-140), overdue }),
    ]).toEqual([false, true])
  })
})

describe('a message reported as overdue while an older failure is being confirmed', () => {
  test.each([
    ['is asked about once', -130, -130, 1],
    ['starts nobody where it is none of a slot', -130, -330, 0],
    ['is not asked about again and again where it is dated in the future', 1500, -900, 0],
  ])('%s', (_, sentInS, slotInS, times) => {
    const hedged = { ...defaultRules, mode: 'hedged' as const }
    const eu = location('eu', [ended('timeout', 601, 1)])
    const slow = location('ap', [ended('ok', 1300, 1290)], {
      overdue: [{ test_id: 'slow', started_ms: nowMs + sentInS * 1000 }],
      slot_started_ms: nowMs + slotInS * 1000,
    })
    let state = up
    let asked = 0
    for (let seconds = 0; seconds < 60; seconds += 5) {
      // It passes within 4 s each time it is asked.
      const us = location('us', [
        ended('ok', 300, 295),
        ...(asked === 0 ? [] : [ended('ok', 4 - seconds, 0 - seconds, 'job')]),
      ])
      const evaluated = evaluateMonitor(state, hedged, evidence([eu, slow, us]), nowMs + seconds * 1000)
      state = evaluated.state
      asked += evaluated.effects.filter((effect) => effect.kind === 'ask' && effect.probe_id === 'us').length
    }
    expect(asked).toBe(times)
  })
})

describe('a probe whose clock is ahead by unknown seconds, so its slot seems to start after the test', () => {
  test.each([
    ['a slot mail that is late starts the others', 5, ['ask us']],
    ['what was started half a minute before the slot starts nobody', 30, []],
  ])('%s', (_, aheadS, asked) => {
    const hedged = { ...defaultRules, mode: 'hedged' as const }
    const late = location('eu', [ended('ok', 1330, 1325)], {
      overdue: [{ test_id: 'late', started_ms: ago(130) }],
      slot_started_ms: ago(130 - aheadS),
    })
    expect(effects(up, evidence([late, location('us', [ended('ok', 700, 695)])]), hedged)).toEqual(asked)
  })

  test('a scheduled test that has already finished is not waited for', () => {
    const failing = location('eu', [ended('refused', 58, 57)])
    const answered = location('us', [ended('ok', 60, 58)], { slot_started_ms: ago(55) })
    expect(effects(up, evidence([failing, answered]))).toEqual(['ask us'])
  })
})

describe('an open incident', () => {
  test('is not resolved when no location is left', () => {
    expect(effects(down(), evidence([]))).toEqual([])
  })

  test('is not resolved by tests sent before it was opened', () => {
    const state = down({ since_ms: ago(1230), opened_ms: ago(20) })
    const sent = (startedAgo: number) =>
      ['eu', 'us'].map((region) => location(region, [ended('ok', startedAgo, 5)]))
    expect(effects(state, evidence(sent(21)))).not.toContain('resolve_incident')
    expect(effects(state, evidence(sent(20)))).toContain('resolve_incident')
  })
})

describe('without a confirmation round', () => {
  test('a monitor with no locations left opens an incident', () => {
    expect(effects(up, evidence([]))).toEqual(['open_incident'])
  })
})

test('failed logins that take minutes to end do not multiply the retries', () => {
  const asked = { ...up, login_retries: { eu: { test_id: 'earlier', asked_ms: ago(200) } } }
  const retriesAfter = (failed: TestFact) => {
    const locations = [location('eu', [failed]), location('us', [ended('ok', 20, 19)])]
    const { state } = evaluateMonitor(asked, defaultRules, evidence(locations), nowMs)
    return state.login_retries?.eu?.asked_ms === nowMs
  }
  expect(retriesAfter(ended('auth', 300, 10))).toBe(false)
  expect(retriesAfter(ended('auth', 100, 10))).toBe(true)
})
