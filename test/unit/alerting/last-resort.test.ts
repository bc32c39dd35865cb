/** What is not worth a call is still told to a phone that only takes calls, if nothing else reaches its owner. */
import { describe, expect, test } from 'vitest'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import type {
  AlertSubject,
  IncidentSubject,
  Method,
  NotificationEntry,
} from '../../../coordinator/core/alerting/inputs.ts'
import { planAlerts } from '../../../coordinator/core/alerting/plan.ts'
import {
  type UnreachedIncident,
  unreachedNotification,
} from '../../../coordinator/core/alerting/unreached.ts'
import { supportsAlert } from '../../../coordinator/core/notifications/carries.ts'
import type { ChannelKind } from '../../../coordinator/core/notifications/channels.ts'
import { fallbackPhones } from '../../../coordinator/core/warnings/notify.ts'
import type { Warning } from '../../../coordinator/core/warnings/warning.ts'
import { nowMs, outage, runOf } from '../../support/alerting/engine-input.ts'

const method = (channel: ChannelKind, changes: Partial<Method> = {}): Method => ({
  recipient: channel,
  contact_method_id: channel,
  channel,
  address: channel,
  contact_id: 'ann',
  contact_name: 'Ann',
  is_disabled: false,
  ...changes,
})
const [voice, sms] = [method('voice'), method('sms')]

type Logged = [NotificationEntry['state'], minutesAgo: number]
const entry = (
  to: Method,
  kind: NotificationEntry['kind'],
  [state, minutesAgo]: Logged,
): NotificationEntry => ({
  ...to,
  message_id: `${kind} ${to.address}`,
  kind,
  state,
  in_doubt: false,
  is_update: false,
  written_ms: nowMs - minutesAgo * minuteMs,
  sent_ms: state === 'sent' ? nowMs - minutesAgo * minuteMs : null,
  error: null,
})

function callsAbout(subject: AlertSubject, methods: Method[]): string[] {
  const contacts = new Map([['ann', { id: 'ann', name: 'Ann', methods }]])
  const { messages } = planAlerts(runOf(subject, { contacts }))
  return messages.flatMap(({ to, alert }) => (to.channel === 'voice' ? alert.type : []))
}

const end = { at_ms: nowMs - 1, recovered_ms: nowMs - 1, by: 'resolved' as const, votes: [] }
const { incident } = outage({}) as IncidentSubject
const unknown = { ...incident, status: 'unconfirmed', down_ms: null } as const

describe.each<[string, NotificationEntry['kind'], AlertSubject]>([
  ['past', 'past', outage({ is_new: true, end })],
  [
    'not_watched',
    'unconfirmed',
    { ...outage({ was_unconfirmed: true, opened_ms: nowMs - 2 * hourMs }), incident: unknown, warning: null },
  ],
])('%s', (type, kind, subject) => {
  test.each<[string, Method[], Logged | null, boolean]>([
    ['has no other destination', [voice], null, true],
    ['has only a disabled other one', [voice, method('slack', { is_disabled: true })], null, true],
    ['can get an SMS', [voice, sms], null, false],
    ['has got the SMS', [voice, sms], ['sent', 10], false],
    ['is being sent the SMS', [voice, sms], ['pending', 1], false],
    ['has waited two minutes for the SMS', [voice, sms], ['pending', 2], true],
    ['could not be sent the SMS', [voice, sms], ['failed', 0], true],
  ])('for somebody who %s', (_, methods, logged, isCalled) => {
    const log = logged === null ? [] : [entry(sms, kind, logged)]
    expect(callsAbout({ ...subject, log }, methods)).toEqual(isCalled ? [type] : [])
  })

  test('takes one call', () => {
    expect(callsAbout({ ...subject, log: [entry(voice, kind, ['sent', 10])] }, [voice])).toEqual([])
  })
})

test('a recovery is never a call', () => {
  const progress = { last: { step: 0, round: 0, taken_ms: nowMs - hourMs } }
  const log = [entry(voice, 'down', ['sent', 60])]
  expect(callsAbout(outage({ end, progress, log }), [voice])).toEqual([])
})

test("NOT REACHED about one of several people is a call for each new incident, if that is the operator's only way", () => {
  const missed = (since_ms: number) =>
    ({ since_ms, is_nobody: false, name: 'Mail', reason: '' }) as UnreachedIncident
  const first = unreachedNotification([missed(2), missed(1)], null, nowMs, true)
  const lastSent = first && { alert: first, written_ms: nowMs - hourMs, has_failed: false }
  const alerts = [
    first,
    unreachedNotification([missed(1)], null, nowMs, false),
    unreachedNotification([missed(1)], lastSent, nowMs, true),
    unreachedNotification([missed(3)], lastSent, nowMs, true),
  ]
  expect(alerts.map((alert) => alert && supportsAlert('voice', alert))).toEqual([true, false, false, true])
})

test('a severe warning without a free channel calls whoever has no phone for SMS', () => {
  const bobs = method('voice', { contact_id: 'bob' })
  const policy = { warnings: 'free_channels', severe_warnings_by_sms: true } as const
  const warning = { kind: 'search_unfinished', closed_ms: null } as unknown as Warning
  const step = { first: [voice, sms, bobs], chosen: [] }
  expect(fallbackPhones(policy, warning, step, [])).toEqual([sms, bobs])
  expect(fallbackPhones(policy, warning, step, ['voice'])).toEqual([sms])
})
