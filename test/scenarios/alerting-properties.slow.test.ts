/**
 * Random histories run through the alerting engine and checked against a simple model. To run more:
 * `ALERTING_SEEDS=5000 ALERTING_FIRST_SEED=1000 npm test -- alerting-properties`
 */

import { beforeAll, expect, test } from 'vitest'
import { byLevel } from '../support/thorough.ts'
import { drawHistory } from './alerting/history.ts'
import { Model } from './alerting/model.ts'
import { play } from './alerting/play.ts'

const firstSeed = Number(process.env.ALERTING_FIRST_SEED ?? 1)
const seeds = Number(process.env.ALERTING_SEEDS ?? byLevel({ gate: 30, all: 120 }))
const rules = ['untold', 'unreported', 'untrue', 'hasty', 'excess'] as const
const faults: Record<(typeof rules)[number], string[]> = {
  untold: [],
  unreported: [],
  untrue: [],
  hasty: [],
  excess: [],
}
const seen = new Set<string>()

beforeAll(() => {
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const history = drawHistory(seed)
    const played = play(history)
    const model = new Model(history, played)
    for (const rule of rules)
      faults[rule].push(
        ...model[rule]()
          .take(1)
          .map((fault) => `seed ${seed}: ${fault}`),
      )
    for (const { alert } of played.arrivals)
      seen.add(alert.type === 'summary' ? `summary of ${alert.of}` : alert.type)
    if (played.notices.length > 0) seen.add('not reached')
  }
}, seeds * 3000)

test('every due recipient is notified of each outage in time, or the operator learns why not', () => {
  expect(faults.untold).toEqual([])
})

test('the last written message to each person matches the real state in time', () => {
  expect(faults.untrue).toEqual([])
})

test('an outage that ends undelivered is reported afterwards', () => {
  expect(faults.unreported).toEqual([])
})

test("a flapping monitor's recovery waits until it is steady", () => {
  expect(faults.hasty).toEqual([])
})

test('the number of messages per person is bounded', () => {
  expect(faults.excess).toEqual([])
})

test('the histories cause every kind of message', () => {
  const kinds = ['down', 'acknowledged', 'reminder', 'resolved', 'past']
  expect([...seen]).toEqual(
    expect.arrayContaining([
      ...kinds,
      'summary of down',
      'summary of resolved',
      'summary of past',
      'not reached',
    ]),
  )
})
