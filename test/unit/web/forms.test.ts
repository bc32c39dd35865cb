/** How forms parse user input, and times in the viewer's zone. */

import * as fc from 'fast-check'
import { afterEach, expect, test, vi } from 'vitest'
import { nodeOf, settable } from '../../../coordinator/contract/expectation.ts'
import { monitorSettings } from '../../../coordinator/contract/monitors/monitor-settings.ts'
import { partial } from '../../../coordinator/contract/schemas.ts'
import { limitError } from '../../../coordinator/core/text/field-errors.ts'
import { timeLabels, timeTicks } from '../../../coordinator/web/charts/ticks.ts'
import { fieldErrorSentence } from '../../../coordinator/web/forms/labels.ts'
import { count, dateAndTime, duration } from '../../../coordinator/web/forms/typed.ts'
import { changes, errorsOf, withValue } from '../../../coordinator/web/forms/values.ts'
import { whyStillWaiting } from '../../../coordinator/web/text/first-mail.ts'
import { moment, showTimesIn } from '../../../coordinator/web/text/time.ts'
import { sampleMonitor } from '../../support/browser/web-samples.ts'

const schema = nodeOf(partial(monitorSettings))

test.each(['90 min', ' 1H30m ', '1,5 hours', '1.5\u00a0h', '５４００ｓ', '5400 seconds'])(
  '%j is an hour and a half',
  (text) => expect(duration.read(text)).toBe(5400),
)

test.each(['20', '5 ms', '1 month', '-5 s', '1,200 s', '1:30'])('%j is refused, not guessed', (text) =>
  expect(
    errorsOf(schema, { period_s: duration.read(text) }).map((error) => fieldErrorSentence(error)),
  ).toEqual(['Interval must be a duration with a unit, from 1 s to 1 d, like 20 min.']),
)

test.each([
  [
    '`seed` (Retry first): slow. `hedged` (Confirm early): quick',
    '“Retry first”: slow. “Confirm early”: quick',
  ],
  [
    'Instead of `starts_at`, in the format of the `country`',
    'Instead of “Start”, in the format of the country',
  ],
  ['The limit; null or left out: unlimited', 'The limit; empty: unlimited'],
  ['Must be seed (Retry first), at most vantages (3)', 'Must be “Retry first”, at most “Locations” (3)'],
])('the message %j has labels in a form', (message, shown) =>
  expect(fieldErrorSentence({ field: 'name', message })).toBe(`Name ${shown}.`),
)

test('a duration is formatted so that it parses back', () =>
  fc.assert(fc.property(fc.nat(1e7), (s) => duration.read(duration.write(s)) === s)))

test('a number may have thousands separators', () =>
  expect(['5,000', '5.000', ' 5 000', '5.5'].map(count.read)).toEqual([5000, 5000, 5000, '5.5']))

test('a change contains only the edited fields, and only nullable ones can be emptied', () => {
  const before = settable(schema, sampleMonitor({ escalation_policy_id: 'p' })) as Record<string, unknown>
  const changed = changes(before, { ...before, name: undefined, escalation_policy_id: undefined, quorum: 3 })
  expect(changed).toEqual({ name: null, escalation_policy_id: null, quorum: 3 })
  expect(errorsOf(schema, changed)).toEqual([{ field: 'name', message: 'must not be empty' }])
  expect(withValue({ host: 'a', auth: { user: 'b' } }, 'auth.user', undefined)).toEqual({ host: 'a' })
})

test('the wait for the first reply is explained', () => {
  const underWay = ['us', 'eu'].map((region) => ({ region, so_far: 'sent' as const, detail: {} }))
  expect(whyStillWaiting(sampleMonitor(), [], underWay).join()).toMatch(
    /^From eu, us: The server accepted the message/,
  )
  expect(whyStillWaiting(sampleMonitor({ verdicts: [] }), [], []).join()).toMatch(/^No probe/)
})

function liveIn(zone: string): void {
  vi.stubEnv('TZ', zone)
  showTimesIn('local')
}
afterEach(() => {
  vi.unstubAllEnvs()
  showTimesIn('utc')
})

test.each([
  ['Asia/Kolkata', '08:42\u00a0UTC+5:30'],
  ['America/New_York', '22 Nov 22:12\u00a0UTC−5'],
])('in %s a time is shown and entered as %s', (zone, shown) => {
  liveIn(zone)
  const time = '2026-11-23T03:12:00.000Z'
  expect(moment(time, Date.parse('2026-11-23T12:00Z'))).toBe(shown)
  expect(dateAndTime.read(dateAndTime.write(time as never))).toBe(time)
})

test('days begin at midnight on both sides of a clock change', () => {
  liveIn('Europe/Berlin')
  const to = '2026-10-27T23:30Z'
  const toS = Date.parse(to) / 1000
  expect(timeLabels(timeTicks(toS - 5 * 86_400, toS, 5), toS * 1000)).toEqual(
    [24, 25, 26, 27, 28].map((day) => `${day} Oct`),
  )
})

test('a limit in seconds is written as a duration, whatever the message says', () => {
  const error = limitError('slow_s', { code: 'not_below_timeout', params: { limit_s: 600 } })
  expect(error.message).toContain('600')
  expect(fieldErrorSentence({ ...error, message: 'Lorem ipsum' })).toContain('10 min')
})
