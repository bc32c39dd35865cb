/** What the forms say that a change would cost, and the words and times that they offer. */
import { describe, expect, test } from 'vitest'
import type { PolicyStep } from '../../../coordinator/core/alerting/escalation.ts'
import { coveredFailure } from '../../../coordinator/core/notifications/failed-attempts.ts'
import {
  destinationCosts,
  policyCosts,
  type Recipients,
  scheduleCosts,
} from '../../../coordinator/web/costs/alerting.ts'
import { firstDayCosts, gapBeforeFirstDay } from '../../../coordinator/web/costs/first-day.ts'
import { monitorCosts } from '../../../coordinator/web/costs/monitors.ts'
import { comingNight } from '../../../coordinator/web/text/maintenance.ts'
import { policyLine, stepTitle } from '../../../coordinator/web/text/policy.ts'
import { showTimesIn } from '../../../coordinator/web/text/time.ts'

const everyDay = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const
const hours = (from: string, to: string) => ({ days: [...everyDay], from, to })
const schedule = (id: string, from: string, to: string) => ({
  id,
  name: id,
  hours: hours(from, to),
  time_zone: 'UTC',
  contact_ids: ['Ann'],
})
const known: Recipients = {
  contacts: [
    { id: 'Ann', name: 'Ann', methods: [{ kind: 'ntfy' }] },
    { id: 'Bob', name: 'Bob', methods: [{ kind: 'ntfy' }] },
    { id: 'Phone', name: 'Phone', methods: [{ kind: 'sms' }] },
  ],
  schedules: [schedule('Days', '07:00', '22:00'), schedule('Nights', '22:00', '07:00')],
  unusable: ['sms', 'email'],
}
const step = (after_s: number, ...contact_ids: string[]) => ({ after_s, contact_ids })
const onCall = (...schedule_ids: string[]) => ({ after_s: 0, contact_ids: [], schedule_ids })
const policy = (steps: PolicyStep[]) => ({ steps, repeat: 0, repeat_until_acknowledged: true })
const lines = (costs: { what: string; before: string; after: string }[]) =>
  costs.map(({ what, before, after }) => `${what}: ${before} > ${after}`)

describe('a policy that alerts Ann at once and Bob after 10 min', () => {
  const before = [step(0, 'Ann'), step(600, 'Bob')]

  test.each([
    ['gets a third step', [...before, step(600, 'Phone')], []],
    ['alerts Bob sooner', [step(0, 'Ann'), step(60, 'Bob')], []],
    ['gets days and nights', [onCall('Days', 'Nights'), step(600, 'Bob')], []],
    ['alerts Bob later', [step(0, 'Ann'), step(3600, 'Bob')], ['Bob is alerted: after 10 min > after 1 h']],
    [
      'loses its first step',
      [step(600, 'Bob')],
      ['The first alert is sent: at once > after 10 min', 'Ann is alerted: at once > never'],
    ],
    ['starts later', [step(300, 'Ann'), step(300, 'Bob')], ['Ann is alerted: at once > after 5 min']],
    [
      'has only nights',
      [onCall('Nights')],
      ['Time with nobody to alert: none > 105 hours a week', 'Bob is alerted: after 10 min > never'],
    ],
    [
      'has only SMS, without a gateway',
      [step(0, 'Phone'), step(600, 'Phone')],
      ['Time with nobody to alert: none > all the time'],
    ],
  ])('%s', (_, after, expected) =>
    expect(lines(policyCosts(policy(before), policy(after), known))).toEqual(expected),
  )

  test('stops repeating', () =>
    expect(lines(policyCosts(policy(before), { steps: before, repeat: 2 }, known))).toEqual([
      'If nobody acknowledges: the alerts go on > the alerts stop',
    ]))

  test('is put into words', () => {
    expect(policyLine({ steps: [...before, step(300, 'Ann', 'Phone')] }, known.contacts)).toBe(
      'Ann at once, then Bob after 10 min, then Ann and Phone after 15 min',
    )
    expect([stepTitle(0, 0), stepTitle(0, 60), stepTitle(1, 0), stepTitle(1, 300)]).toEqual([
      'At once',
      'After 1 min',
      'At the same time',
      '5 min later, if not acknowledged',
    ])
  })
})

test.each([
  ['gets longer', { hours: hours('21:00', '7:00') }, []],
  ['lasts all day', { hours: null }, []],
  [
    'gets shorter',
    { hours: hours('23:00', '07:00') },
    ['This schedule alerts somebody: 22:00 to 07:00 > only 23:00 to 07:00'],
  ],
  [
    'moves to another time zone',
    { time_zone: 'Asia/Tokyo' },
    ['This schedule alerts somebody: 22:00 to 07:00, UTC > only 22:00 to 07:00, Asia/Tokyo'],
  ],
  [
    'gets a contact that cannot be alerted',
    { contact_ids: ['Phone'] },
    ['Turns for Phone: none > alert nobody, for lack of a working destination'],
  ],
])('a schedule for nights %s', (_, change, expected) => {
  const nights = schedule('Nights', '22:00', '07:00')
  expect(lines(scheduleCosts(nights, { ...nights, ...change }, known))).toEqual(expected)
})

test('destinations cost something only if the last working one goes', () => {
  const costs = (unusable: string[]) =>
    lines(destinationCosts('Alerts', [{ kind: 'ntfy' }], [{ kind: 'email' }], unusable))
  expect([costs(['sms']), costs(['email'])]).toEqual([
    [],
    ['Alerts: ntfy > None: E-mail is not set up in Settings'],
  ])
})

test('of several monitors, the one that loses most is named, and so are those that alert nobody', () => {
  const figures = (detection_bound_s: number | null, alerts_anybody = true) => ({
    detection_bound_s,
    alerts_anybody,
    messages_per_day: { received: 0, sent: 0 },
  })
  const change = (name: string, after: ReturnType<typeof figures>) => ({
    id: name,
    name,
    before: figures(60),
    after,
  })
  const previews = [
    change('A', figures(90)),
    change('B', figures(540)),
    change('C', figures(30)),
    change('D', figures(60, false)),
    change('E', figures(null)),
  ]
  expect(lines(monitorCosts(previews))).toEqual([
    'Who is alerted for D: The contacts of the policy > Nobody',
    'Time to alert for B and 1 other monitor: Within 1 min > Within 9 min',
  ])
})

test.each([
  ['2030-03-04T14:00:30Z', '2030-03-04T22:00', '2030-03-05T06:00'],
  ['2030-03-04T23:10:30Z', '2030-03-04T23:10', '2030-03-05T06:00'],
  ['2030-03-05T01:00:00Z', '2030-03-05T01:00', '2030-03-05T06:00'],
])('at %s, tonight is from %s to %s', (now, from, to) => {
  showTimesIn('utc')
  expect(comingNight(Date.parse(now))).toEqual({ starts_at: `${from}:00.000Z`, ends_at: `${to}:00.000Z` })
})

test('an error names its gateway once', () => {
  const attempts = [
    { gateway: 'twilio', error: 'twilio answered 503' },
    { gateway: 'kannel', error: 'connection refused' },
  ]
  expect(coveredFailure(attempts)).toBe('twilio answered 503; kannel: connection refused')
})

describe('on Wednesday, 25 November, a weekly rotation', () => {
  const nowMs = Date.parse('2026-11-25T09:00Z')
  const rota = {
    time_zone: 'UTC',
    contact_ids: ['Ann', 'Bob'],
    rotation: 'weekly' as const,
    start_date: '2026-11-02',
    handover_time: '09:00',
    hours: null,
  }
  const gap = (text: string) => [`Time with nobody on call, before the first day: none > ${text} 2026 09:00`]

  test.each([
    [{ start_date: '2026-12-25' }, gap('25 days, until 25 Dec')],
    [{ start_date: '2026-12-25', at_once: true }, gap('30 days, until 25 Dec')],
    [{ start_date: '2026-12-02' }, []],
    [{ start_date: '2026-11-09' }, []],
    [{ start_date: '2026-13' }, []],
    [{ start_date: '2026-12-25', time_zone: 'Nowhere' }, []],
  ])('gets %j', (change, expected) =>
    expect(lines(firstDayCosts(rota, { ...rota, ...change }, nowMs))).toEqual(expected),
  )

  test('that is new has nobody until its first day', () =>
    expect(gapBeforeFirstDay(null, { ...rota, start_date: '2026-11-26' }, nowMs)).toMatch(
      /^1 d, until 26 Nov/,
    ))
})
