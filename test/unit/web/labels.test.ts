import { expect, test } from 'vitest'
import { zoneText } from '../../../coordinator/core/text/time-zones.ts'
import { outageLength } from '../../../coordinator/core/text/uptime.ts'
import { isBeforeSetup } from '../../../coordinator/web/text/results.ts'
import { at } from '../../support/browser/web-samples.ts'

test("time zones have today's names", () =>
  expect(['Europe/Kiev', 'Asia/Calcutta', 'America/New_York'].map(zoneText)).toEqual([
    'Europe/Kyiv',
    'Asia/Kolkata',
    'America/New York',
  ]))

test("an outage's length is rounded up", () =>
  expect([311_200, 3_601_000].map(outageLength)).toEqual(['5 min 12 s', '1 h 1 min']))

test('only failures from before the first pass are set aside', () => {
  const watched = { watched_since: at(100) }
  expect(isBeforeSetup(watched, { outcome: 'timeout', started_at: at(200) })).toBe(true)
  expect(isBeforeSetup(watched, { outcome: 'ok', started_at: at(200) })).toBe(false)
  expect(isBeforeSetup(watched, { outcome: 'timeout', started_at: at(50) })).toBe(false)
  expect(isBeforeSetup({ watched_since: null }, { outcome: 'timeout', started_at: at(200) })).toBe(false)
})
