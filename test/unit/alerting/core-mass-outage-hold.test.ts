/**
 * When many mail systems fail at once, alerts wait at most three minutes, the operator is notified once, and
 * the hold ends by itself.
 */
import { describe, expect, test } from 'vitest'
import {
  isCountCurrent,
  type MassOutageHold,
  type OutageCounts,
  recountTimeMs,
  reviewMassOutageHold,
} from '../../../coordinator/core/alerting/mass-outage-hold.ts'

const min = 60_000
const none: MassOutageHold = { since_ms: null, seen_ms: null }
const mass: OutageCounts = { failing: 10, watched: 40 }

describe('a mass outage', () => {
  test.each<[string, OutageCounts, boolean]>([
    ['four of ten: too few to be one', { failing: 4, watched: 10 }, false],
    ['five of fifty: a tenth', { failing: 5, watched: 50 }, true],
    ['five of fifty-one: less than a tenth', { failing: 5, watched: 51 }, false],
    ['five before anybody has counted', { failing: 5, watched: 0 }, true],
    ['99 of 1000', { failing: 99, watched: 1000 }, false],
    ['100 of 1000', { failing: 100, watched: 1000 }, true],
  ])('%s', (_, fleet, expected) => {
    expect(reviewMassOutageHold(none, fleet, 0).begins).toBe(expected)
  })

  test('holds any alert until three minutes after it began, and notifies the operator once', () => {
    const first = reviewMassOutageHold(none, mass, 0)
    expect(first).toEqual({ hold: { since_ms: 0, seen_ms: 0 }, holdUntilMs: 3 * min, begins: true })
    const second = reviewMassOutageHold(first.hold, mass, 2 * min)
    expect(second).toMatchObject({ holdUntilMs: 3 * min, begins: false })
    expect(reviewMassOutageHold(second.hold, mass, 3 * min)).toMatchObject({
      holdUntilMs: null,
      begins: false,
    })
  })

  test('that continues holds no further alerts, however long it lasts', () => {
    let hold = reviewMassOutageHold(none, mass, 0).hold
    for (let at = 3 * min; at < 600 * min; at += min) {
      const next = reviewMassOutageHold(hold, mass, at)
      expect(next).toMatchObject({ holdUntilMs: null, begins: false })
      hold = next.hold
    }
  })

  test('counts as a new one only after half an hour without one', () => {
    const { hold } = reviewMassOutageHold(none, mass, 0)
    expect(reviewMassOutageHold(hold, mass, 30 * min).begins).toBe(false)
    expect(reviewMassOutageHold(hold, mass, 30 * min + 1)).toMatchObject({
      begins: true,
      holdUntilMs: 33 * min + 1,
    })
    expect(reviewMassOutageHold(hold, { failing: 1, watched: 40 }, 31 * min).hold).toEqual(none)
  })

  test('also holds the alerts of a few later failures within its three minutes', () => {
    const { hold } = reviewMassOutageHold(none, mass, 0)
    expect(reviewMassOutageHold(hold, { failing: 1, watched: 40 }, min).holdUntilMs).toBe(3 * min)
  })
})

test("one customer's mass outage leaves the others their own hold", () => {
  const { hold } = reviewMassOutageHold(none, mass, 0, { customer_id: 'acme', failing_as_one: 4 })
  expect(hold.customer_id).toBe('acme')
  const spread = { customer_id: 'acme', failing_as_one: 5 }
  expect([min, 10 * min].map((at) => reviewMassOutageHold(hold, mass, at, spread))).toEqual([
    { hold: { since_ms: 0, seen_ms: min }, holdUntilMs: 3 * min, begins: false },
    { hold: { since_ms: 10 * min, seen_ms: 10 * min }, holdUntilMs: 13 * min, begins: true },
  ])
})

test('few outages are counted again at once, and thousands at one server after a pause', () => {
  const nowMs = 1_000_000
  const isCurrent = (outages: number, laterMs: number) =>
    isCountCurrent(
      { since_ms: null, seen_ms: null, recount_ms: recountTimeMs(outages, nowMs) },
      nowMs + laterMs,
    )
  expect([isCurrent(499, 0), isCurrent(10_000, 1999), isCurrent(10_000, 2000)]).toEqual([false, true, false])
  expect([isCurrent(1_000_000, 10_000), isCurrent(10_000, -60_000)]).toEqual([false, false])
})
