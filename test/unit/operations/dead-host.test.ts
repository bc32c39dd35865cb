import { expect, test } from 'vitest'
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import { type AbsenceEvidence, findAbsence } from '../../../coordinator/core/operations/absence.ts'
import {
  afterAttempt,
  beforeAttempt,
  type DeadHostOutcome,
  type DeadHostState,
  deadHostDelayMs as delayMs,
  isAllowanceShort,
  nextStep,
} from '../../../coordinator/core/operations/dead-host.ts'

const fresh = { due_at: null, held_until: null, next_at: 0, claimed_until: null, failures: 0, problem: null }
const held = { ...fresh, due_at: delayMs, held_until: delayMs, next_at: 20 * minuteMs }
const usual = { isWanted: true, hasNewLogin: false, canAlert: true }

/** The minutes of a day at which a request is made. Without an outcome, the process dies during each. */
function requestsOfDay(outcome?: DeadHostOutcome): number[] {
  let state: DeadHostState = fresh
  const minutes: number[] = []
  for (let nowMs = 0; nowMs < dayMs; nowMs += 5000) {
    const timing = { nowMs, delayMs }
    if (nextStep(state, usual, timing) === null) continue
    minutes.push(nowMs / minuteMs)
    const claimed = beforeAttempt(state, 'postpone', timing)
    state = outcome ? afterAttempt(state, claimed, outcome, timing) : claimed
  }
  return minutes
}

test('it is due within an hour, and takes less than a third of 250 messages, even in a restart loop', () => {
  expect(delayMs).toBeLessThan(hourMs)
  expect(requestsOfDay({ effect: 'scheduled', problem: null })).toHaveLength(72)
  for (const minutes of [requestsOfDay(), requestsOfDay({ effect: 'unknown', problem: 'unreachable' })]) {
    expect(minutes.slice(0, 7)).toEqual([0, 1, 3, 7, 15, 31, 51])
    expect(minutes.length).toBeLessThan(250 / 3)
  }
})

test.each<[string, Partial<DeadHostState>, Partial<typeof usual>, string | null]>([
  ['not yet due', {}, {}, null],
  ['due', { next_at: 0 }, {}, 'postpone'],
  ['due at a coordinator that cannot alert', { next_at: 0 }, { canAlert: false }, null],
  ['a new token', {}, { hasNewLogin: true }, 'postpone'],
  ['the clock was set back', { next_at: dayMs, claimed_until: dayMs }, {}, 'postpone'],
  ['unwanted', {}, { isWanted: false, canAlert: false }, 'cancel'],
  ['unwanted, with a request under way', { claimed_until: 1000 }, { isWanted: false }, null],
  ['unwanted, after a failure', { failures: 1 }, { isWanted: false }, null],
  ['unwanted, and never confirmed', { due_at: null }, { isWanted: false }, 'cancel'],
  ['unwanted, and not at the server', { held_until: 0 }, { isWanted: false }, 'forget'],
])('the next step: %s', (_, state, given, step) => {
  expect(nextStep({ ...held, ...state }, { ...usual, ...given }, { nowMs: 0, delayMs })).toBe(step)
})

test.each([
  [250, 51, false],
  [250, 50, true],
  [17_280, 51, false],
  [100, 21, false],
  [100, 20, true],
])('of %i messages, %i are short: %s', (limit, remaining, isShort) => {
  expect(isAllowanceShort({ limit, remaining })).toBe(isShort)
})

const elapsed = (wallMs: number, monotonicMs: number) => ({ elapsed: { wallMs, monotonicMs } })

test.each<[string, Partial<AbsenceEvidence>, object | null]>([
  ['a start after an hour', {}, { since_ms: 0, until_ms: hourMs, is_clock_jump: false }],
  ['a reboot', { now_ms: 4 * minuteMs }, null],
  ['the first start', { seen_ms: null }, null],
  ['a clock that was set back', { seen_ms: dayMs }, null],
  ['covered by MAILSCOUT DOWN', { alertedForMs: hourMs - 2000, ...elapsed(hourMs, hourMs) }, null],
  ['before a slow start with MAILSCOUT DOWN', { alertedForMs: 2 * minuteMs }, { until_ms: 58 * minuteMs }],
  ['a frozen process', elapsed(hourMs, hourMs), { is_clock_jump: false }],
  ['a suspended host', elapsed(hourMs, 1000), { is_clock_jump: true }],
  ["a step of only the database's clock", elapsed(1000, 1000), null],
])('an absence: %s', (_, given, absence) => {
  const found = findAbsence({ seen_ms: 0, now_ms: hourMs, elapsed: null, alertedForMs: 0, ...given })
  expect(found).toEqual(absence && expect.objectContaining(absence))
})
