import { expect, test } from 'vitest'
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import type { MonitorRules } from '../../../coordinator/core/evaluation/evidence.ts'
import { withCorrections } from '../../../coordinator/core/history/corrections.ts'
import { startExtraTests } from '../../../coordinator/core/loss/extra-tests.ts'
import { excludedSpans } from '../../../coordinator/core/loss/messages.ts'
import { type LossState, reviewLoss } from '../../../coordinator/core/loss/review.ts'
import { mailboxUseOf } from '../../../coordinator/core/monitors/quotas/monitor-quota.ts'
import { spareTests } from '../../../coordinator/core/monitors/quotas/spare-tests.ts'
import { sentMessages } from '../../support/evaluation/sent-messages.ts'
import { sampleTimes } from '../../support/samples/sample-settings.ts'

const gapMs = 5 * minuteMs
const rules: MonitorRules = { ...sampleTimes, period_s: 300, mode: 'seed', vantages: 1, quorum: 1 }
const none: LossState = { loss: null, settled_ms: 0 }
const arrivals = (count: number) => '.'.repeat(count)

const after = (pattern: string, before = none, everyMs = gapMs) =>
  reviewLoss(
    before,
    rules,
    { messages: sentMessages(pattern, everyMs), excluded: [] },
    pattern.length * everyMs,
  ).state

test.each([
  ['three losses in twenty warn', `?.?${arrivals(16)}?..`, true],
  ['three further apart do not', `?.?${arrivals(17)}?..`, false],
  ['five in 150 warn', `?${arrivals(36)}`.repeat(5), true],
  ['losses in a row count once', '.?????.??..', false],
  ['a message gets ten minutes', '.?.?.?.', false],
  ['what may be the start of an outage waits', '.?.?.?????', false],
])('%s', (_, pattern, warns) => {
  expect(after(pattern).loss !== null).toBe(warns)
})

test('losses within five minutes are one interruption', () => {
  expect(after('x.x.x.x.', none, 30_000).loss).toBeNull()
})

test('a shorter wait warns sooner, and a longer one later', () => {
  const warns = (everyMs: number, loss_wait_ms: number) => {
    const evidence = { messages: sentMessages('.?.?.?...', everyMs), excluded: [] }
    return (
      reviewLoss(none, { ...rules, timeout_s: 5, loss_wait_ms }, evidence, 9 * everyMs).state.loss !== null
    )
  }
  expect([warns(5000, 10_000), warns(5000, 600_000)]).toEqual([true, false])
  expect([warns(gapMs, 600_000), warns(gapMs, hourMs)]).toEqual([true, false])
})

test('a late reply extends the wait for the others, but not for ever', () => {
  const messages = sentMessages('.?.?.?...', gapMs).map((one, index) =>
    index === 0 ? { ...one, rtt_ms: 3 * hourMs } : one,
  )
  const lossAt = (nowMs: number) => reviewLoss(none, rules, { messages, excluded: [] }, nowMs).state.loss
  expect(lossAt(4 * hourMs)).toBeNull()
  expect(lossAt(5.5 * hourMs)).not.toBeNull()
})

const span = { start_ms: 0, end_ms: hourMs }
const incident = {
  id: '',
  monitor_id: '',
  cause: '',
  last_good_ms: null,
  since_ms: 0,
  opened_ms: 0,
  confirmed_ms: 0,
  acknowledged_ms: null,
  last_fail_ms: null,
  first_pass_ms: null,
  resolved_ms: hourMs,
}
test.each([
  ['maintenance', { maintenance: [span] }],
  ['setup', { watched_since_ms: hourMs }],
  ['an outage', { incidents: [{ ...incident, kind: 'down' as const }] }],
  ['an unconfirmed incident', { incidents: [{ ...incident, kind: 'unconfirmed' as const }] }],
])('nothing is lost during %s', (_, known) => {
  const past = {
    watched_since_ms: 0,
    exact_since_ms: 0,
    incidents: [],
    maintenance: [],
    pending_again: [],
    paused: [],
    untested: [],
    ...known,
  }
  const { messages } = reviewLoss(
    none,
    rules,
    { messages: sentMessages('?.x.', gapMs), excluded: excludedSpans(withCorrections(past, [])) },
    dayMs,
  )
  expect(messages.map(({ status }) => status)).toEqual(['excluded', 'arrived', 'excluded', 'arrived'])
})

test.each([
  ['heavy', 'x.x.x', 30],
  ['light', `x${arrivals(9)}x${arrivals(8)}x`, 67],
])('%s loss ends after enough arrivals, and one more loss does not bring it back', (_, losses, needed) => {
  const open = after(losses)
  expect(after(losses + arrivals(needed - 1), open)).toEqual(open)
  const ended = after(losses + arrivals(needed), open)
  expect(ended.loss).toBeNull()
  expect(after(`${losses}${arrivals(needed)}x.`, ended).loss).toBeNull()
})

test('extra tests stay within what the quota leaves', () => {
  const use = mailboxUseOf(
    { kind: 'roundtrip', period_s: 360, vantages: 1, target: { address: 'scout@gmail.com' } },
    { mx: [], routes: 0 },
  )
  const leftWith = (monitors: number, asked: number) => {
    const spare = spareTests(use, { account_uses: Array(monitors).fill(use), probes: [], relay_loads: [] })
    return startExtraTests({ left: 0, asked_ms: Array(asked).fill(hourMs) }, spare, dayMs).left
  }
  // Two monitors send 480 of Gmail's 500.
  expect([leftWith(1, 0), leftWith(1, 21), leftWith(2, 0), leftWith(2, 4), leftWith(3, 0)]).toEqual([
    8, 3, 5, 1, 0,
  ])
})
