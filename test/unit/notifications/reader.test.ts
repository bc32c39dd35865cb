/** What an alert says about time and place. */

import { expect, test } from 'vitest'
import type { Alert } from '../../../coordinator/core/notifications/alert.ts'
import { describeAlert, wholeText } from '../../../coordinator/core/notifications/message.ts'
import { inTimeZone } from '../../../coordinator/core/notifications/reader.ts'
import { shortTime } from '../../../coordinator/core/notifications/short-time.ts'
import { smsText } from '../../../coordinator/core/notifications/sms/alert-text.ts'
import { warningAlertOf } from '../../../coordinator/core/warnings/alerts.ts'
import type { Warning } from '../../../coordinator/core/warnings/warning.ts'
import { sentText } from '../../support/sms/scene.ts'

const since_ms = Date.UTC(2026, 10, 24, 3, 12)
const later = since_ms + 3_030_000

test.each([
  ['Europe/Berlin', since_ms, '04:12 CET 24 Nov'],
  ['Europe/Berlin', Date.UTC(2026, 6, 1), '02:00 CEST 1 Jul'],
  ['America/New_York', since_ms, '22:12 EST 23 Nov'],
  ['America/Sao_Paulo', since_ms, '00:12 UTC-3 24 Nov'],
  ['Asia/Kathmandu', since_ms, '08:57 UTC+5:45 24 Nov'],
  ['Mars/Olympus', since_ms, '03:12 UTC 24 Nov'],
])('in %s, %d is %s', (zone, ms, text) => expect(shortTime(ms, zone)).toBe(text))

const facts = {
  monitor_name: 'Acme',
  code: 'K7QX',
  cause: 'mail bounced',
  since_ms,
  flapping: false,
  failing_regions: ['local'],
  passing_regions: ['local'],
  location_count: 1,
  has_one_location: true as const,
}
const alerts: Alert[] = [
  { ...facts, type: 'down' },
  { ...facts, type: 'down', flapping: true, up_from_ms: later },
  { ...facts, type: 'maybe_down' },
  { ...facts, type: 'unconfirmed' },
  { ...facts, type: 'not_watched', others: 1000 },
  { ...facts, type: 'reminder', by: 'Ann', acknowledged_ms: later },
  { ...facts, type: 'resolved', resolved_ms: later },
  { ...facts, type: 'confirmed_ok', resolved_ms: later, is_service: true },
  { ...facts, type: 'closed', resolved_ms: later, by: 'target_changed' },
  { ...facts, type: 'past', ended_ms: later },
  { type: 'fleet', code: 'K7QX', failing: 50, watched: 60, until_ms: later },
  { type: 'blind_over', code: 'K7QX', since_ms, over_ms: later, unjudged: 0 },
]

test.each(alerts)('$type has local times, and does not name the only location', (stored) => {
  const alert = inTimeZone(stored, 'sms', 'Europe/Berlin')
  expect(smsText(alert)).toContain(' CET 24 Nov')
  expect(smsText(alert) + wholeText(describeAlert(alert, null))).not.toMatch(/UTC|local|from/)
})

test.each(alerts)('$type fits one SMS with a long zone, name and cause', (stored) => {
  const long = { ...stored, monitor_name: '1234567890'.repeat(10), cause: 'mail rejected '.repeat(20) }
  const link = 'https://scout.hosting.example/a/k3J9wQ2vXb7R'
  const alert = inTimeZone(long, 'sms', 'Pacific/Marquesas')
  for (const sent of [smsText(alert), sentText(alert, link), sentText(alert, link, true)])
    expect(sent.length, sent).toBeLessThanOrEqual(160)
})

test("a warning is worded anew in its reader's zone, whatever text was stored", () => {
  const route = { mx: 'mx2', family: 'ipv4', since_ms, region: 'eu', outcome: 'refused', words: null }
  const open: Partial<Warning> = { kind: 'route_failing', facts: route, since_ms, closed_ms: null }
  const stored = warningAlertOf(
    open as Warning,
    { monitor_id: 'm', name: 'Acme' },
    { now_ms: later, mail_arrives: true },
  )
  expect(inTimeZone({ ...stored, text: 'Lorem ipsum' }, 'email', 'Europe/Berlin')).toMatchObject({
    text: stored.text.replace(shortTime(since_ms), shortTime(since_ms, 'Europe/Berlin')),
  })
})

test('an SMS of which only the words are known keeps its time and code when it is marked as a repeat', () => {
  const text = `DOWN Acme since 03:12 UTC 24 Nov:${' word'.repeat(23)}`
  expect(sentText({ type: 'text', text, code: 'K7QX' }, null, true)).toBe(
    `(repeat) DOWN Acme since 03:12 UTC 24 Nov:${' word'.repeat(20)}... Code K7QX`,
  )
})
