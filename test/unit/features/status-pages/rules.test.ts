/** The pure rules of status pages. */
import { expect, test } from 'vitest'
import { dayMs, hourMs, minuteMs } from '../../../../common/durations.ts'
import { type Past, type PastIncident, uptimeIn } from '../../../../coordinator/core/history/gaps.ts'
import { readLogo } from '../../../../coordinator/core/settings/logo.ts'
import { urlOf } from '../../../../coordinator/features/status-pages/core/address.ts'
import {
  type Evaluated,
  type Status,
  statusOf,
  worstOf,
} from '../../../../coordinator/features/status-pages/core/current.ts'
import { periodOf, recentDays, uptimeByDay } from '../../../../coordinator/features/status-pages/core/days.ts'
import { publicIncidents } from '../../../../coordinator/features/status-pages/core/events.ts'
import type { Update, UpdateState } from '../../../../coordinator/features/status-pages/core/updates.ts'

const nowMs = Date.parse('2026-11-23T12:00:00Z')
const up: Evaluated = {
  decision: 'up',
  paused: false,
  period_s: 60,
  timeout_s: 60,
  evaluate_ms: nowMs,
  tested_ms: nowMs,
}

test.each<[Partial<Evaluated>, Status]>([
  [{}, 'operational'],
  [{ decision: 'slow' }, 'degraded'],
  [{ decision: 'partial' }, 'degraded'],
  [{ decision: 'down' }, 'outage'],
  [{ decision: 'suspected' }, 'unknown'],
  [{ decision: 'unconfirmed' }, 'unknown'],
  [{ decision: 'pending' }, 'unknown'],
  [{ paused: true }, 'unknown'],
  [{ tested_ms: null }, 'unknown'],
  [{ tested_ms: nowMs - 181_000 }, 'unknown'],
  [{ evaluate_ms: nowMs - 61_000 }, 'unknown'],
])('%o reads %s', (change, status) => expect(statusOf({ ...up, ...change }, false, nowMs)).toBe(status))

test('maintenance covers an outage, and one unknown service keeps the page from being operational', () => {
  expect(statusOf({ ...up, decision: 'down' }, true, nowMs)).toBe('maintenance')
  expect(worstOf([{ status: 'operational' }, { status: 'unknown' }])).toBe('unknown')
  expect(worstOf([{ status: 'outage' }, { status: 'unknown' }])).toBe('outage')
})

const incident = (id: string, since_ms: number, lengthMs: number, more = {}): PastIncident => ({
  id,
  monitor_id: 'm',
  kind: 'down',
  cause: '',
  confirmed_ms: null,
  acknowledged_ms: null,
  since_ms,
  opened_ms: since_ms,
  last_good_ms: since_ms - 20 * minuteMs,
  last_fail_ms: null,
  first_pass_ms: null,
  resolved_ms: since_ms + lengthMs,
  ...more,
})
const pastOf = (incidents: PastIncident[], more: Partial<Past> = {}): Past => ({
  incidents,
  watched_since_ms: 0,
  exact_since_ms: 0,
  maintenance: [],
  pending_again: [],
  paused: [],
  untested: [],
  ...more,
})

test('days are local, also when the clocks change, and share an outage that spans midnight', () => {
  const days = recentDays('Europe/Berlin', nowMs)
  const [since_ms, until_ms] = [nowMs - dayMs, nowMs - dayMs + hourMs]
  const run = {
    last_good_ms: null,
    after_gap: false,
    since_ms,
    last_fail_ms: since_ms,
    until_ms,
    first_pass_ms: null,
  }
  const past = {
    ...pastOf([
      incident('a', Date.parse('2026-10-25T23:05:00Z'), hourMs),
      incident('b', since_ms, hourMs, { kind: 'unconfirmed' }),
    ]),
    failures: [run],
  }
  const found = uptimeByDay(days, past, false)
  expect(found.days.filter(({ down_s }) => down_s > 0)).toMatchObject([
    { date: '2026-10-25', observed_s: 25 * 3600, down_s: 15 * 60 },
    { date: '2026-10-26', observed_s: 24 * 3600, down_s: 65 * 60 },
    { date: '2026-11-22', observed_s: 24 * 3600, down_s: 3600, unconfirmed_s: 3600 },
  ])
  expect(found.days.at(-1)).toMatchObject({ date: '2026-11-23', uptime: 1, observed_s: 13 * 3600, down_s: 0 })
  expect(found).toMatchObject({
    uptime: uptimeIn(periodOf(days), past).min,
    unconfirmed_dates: ['2026-11-22'],
  })
  const cutOff = uptimeByDay(days, past, true)
  expect([cutOff.uptime, cutOff.days[0]?.uptime, cutOff.days.at(-1)?.uptime]).toEqual([null, null, 1])
})

const period = { start_ms: nowMs - 90 * dayMs, end_ms: nowMs }
const update = (about: Partial<Update>, state: UpdateState, daysAgo: number): Update => ({
  incident_id: null,
  title: null,
  ...about,
  state,
  text: '',
  created_at: nowMs - daysAgo * dayMs,
})

test('planned and unconfirmed incidents are listed only if somebody wrote about them', () => {
  const maintenance = [{ start_ms: nowMs - 2 * dayMs, end_ms: nowMs - dayMs }]
  const incidents = [
    incident('a', nowMs - 2 * dayMs, hourMs),
    incident('b', nowMs - hourMs, 1, { kind: 'unconfirmed' }),
  ]
  const monitors = [{ name: 'Mail', windows: [], past: pastOf(incidents, { maintenance }) }]
  expect(publicIncidents(monitors, [], period)).toEqual([])
  expect(publicIncidents(monitors, [update({ incident_id: 'b' }, 'info', 0)], period)).toMatchObject([
    { kind: 'notice', title: 'Notice: Mail' },
  ])
})

test('a notice stays on top until it is resolved, and its title can then be used again', () => {
  const updates = [
    update({ title: 'Old' }, 'info', 200),
    update({ title: 'Expired' }, 'resolved', 100),
    update({ title: 'Slow' }, 'investigating', 9),
    update({ title: 'Slow' }, 'resolved', 8),
    update({ title: 'Slow' }, 'investigating', 1),
  ]
  const listed = publicIncidents([], updates, period)
  expect(listed.map((one) => `${one.title} ${one.updates.length} ${one.ended_at ? 'over' : 'open'}`)).toEqual(
    ['Slow 1 open', 'Old 1 open', 'Slow 2 over'],
  )
})

test("an address keeps a proxy's prefix, except on the page's own host", () => {
  const page = { slug: 'acme', token: 'p_1', host: null }
  expect(urlOf(page, 'https://a.example/scout')).toBe('https://a.example/scout/status/acme/')
  expect(urlOf({ ...page, slug: null, host: 'b.example' }, 'http://a.example:8080/scout')).toBe(
    'http://b.example:8080/p_1/',
  )
})

const png = (size: string) => `\x89PNG\r\n\x1a\n\0\0\0\rIHDR${size}\0\0\0\0IEND`
const jpeg = (size: string) => `\xff\xd8\xff\xe0\0\x04ab\xff\xff\xc2\0\x11\x08${size}\xff\xd9`

test.each([
  ['a PNG', png('\0\0\x07\xd0\0\0\0\x01'), /data:image\/png;/],
  ['a JPEG that is labelled as PNG', jpeg('\0\x10\0\x20'), /data:image\/jpeg;/],
  ['a PNG that is too wide', png('\0\0\x07\xd1\0\0\0\x01'), /has 2001 × 1 pixels/],
  ['a JPEG that is too high', jpeg('\x10\0\0\x20'), /has 32 × 4096 pixels/],
  ['an empty image', png('\0\0\0\0\0\0\0\0'), /not a complete PNG or JPEG/],
  ['half a PNG', png('\0\0\0\x01\0\0\0\x01').slice(0, 26), /not a complete PNG or JPEG/],
  ['an SVG', '<svg xmlns="http://www.w3.org/2000/svg"/>', /not a complete PNG or JPEG/],
  ['nothing', '', /must be a data URL/],
])('%s as the logo', (_, bytes, expected) =>
  expect(JSON.stringify(readLogo(`data:image/png;base64,${btoa(bytes)}`))).toMatch(expected),
)
