/** How forms parse user input, and times in the viewer's zone. */

import * as fc from 'fast-check'
import { afterEach, expect, test, vi } from 'vitest'
import { nodeOf, settable } from '../../../coordinator/contract/expectation.ts'
import { monitorSettings } from '../../../coordinator/contract/monitors/monitor-settings.ts'
import { partial } from '../../../coordinator/contract/schemas.ts'
import { limitError } from '../../../coordinator/core/text/field-errors.ts'
import { bytesOf } from '../../../coordinator/web/api/files.ts'
import { problemSentence, readProblem } from '../../../coordinator/web/api/problem.ts'
import { timeLabels, timeTicks } from '../../../coordinator/web/charts/ticks.ts'
import { exampleText, fieldErrorSentence } from '../../../coordinator/web/forms/labels.ts'
import { count, dateAndTime, dateAndTimeIn, duration } from '../../../coordinator/web/forms/typed.ts'
import { changes, errorsOf, followed, withValue } from '../../../coordinator/web/forms/values.ts'
import { whyStillWaiting } from '../../../coordinator/web/text/first-mail.ts'
import { gatewayNameErrors } from '../../../coordinator/web/text/gateways.ts'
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

test('a newer version replaces only the fields that were not edited', () => {
  const edit = { before: { a: 1, b: 1, cleared: 1, gone: 1 }, values: { a: 2, b: 1, gone: 1, own: true } }
  expect(followed(edit, { a: 3, b: 3, cleared: 3, added: 3 })).toEqual({
    before: { a: 1, b: 3, cleared: 1, added: 3 },
    values: { a: 2, b: 3, added: 3, own: true },
  })
})

test("a time is entered in a given zone, whatever the browser's", () => {
  liveIn('America/New_York')
  const { read, write } = dateAndTimeIn('Australia/Sydney')
  expect(read('2026-11-23T10:00')).toBe('2026-11-22T23:00:00.000Z')
  expect(write('2026-06-23T00:00:00.000Z' as never)).toBe('2026-06-23T10:00')
})

test('an error outside a form has the labels too', () => {
  const errors = [{ field: 'first_day', message: 'must not be after last_day' }]
  const body = { code: 'REQUEST_INVALID', detail: 'first_day must not be after last_day', errors }
  expect(problemSentence(readProblem(400, body))).toBe('First day must not be after “Last day”.')
})

test('null is no example', () =>
  expect([[null], [0], []].map((examples) => exampleText({ examples }))).toEqual(['', 'e.g. 0', '']))

test('two gateways with one name are counted as on the screen', () =>
  expect(
    gatewayNameErrors([{ kind: 'twilio' }, { kind: 'twilio' }]).map((one) => fieldErrorSentence(one)),
  ).toEqual(['Name must be filled in, and differ from that of gateway 1.']))

test('a file that has changed is no lost connection', async () => {
  const file = Object.assign(new File([], 'list.csv'), { arrayBuffer: () => Promise.reject(new Error()) })
  await expect(bytesOf(file)).rejects.toThrow('list.csv has changed, or cannot be read. Choose it again.')
})

test.each(['0.500', '1,000.000'])('%j is a fraction, whose digits are not joined', (text) =>
  expect(count.read(text)).toBe(text),
)
