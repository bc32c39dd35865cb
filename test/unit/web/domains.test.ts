/** What the pages of domains, customers and incidents, and the search, make of their data. */
import { expect, test } from 'vitest'
import type { SearchResult } from '../../../coordinator/contract/operations/search.ts'
import type { Domain, Incident } from '../../../coordinator/web/api/resources.ts'
import { entriesOf } from '../../../coordinator/web/search/entries.ts'
import { byOutage } from '../../../coordinator/web/state/incident-groups.ts'
import { lastReportMonth } from '../../../coordinator/web/state/report-month.ts'
import { authenticationMark, otherProblems } from '../../../coordinator/web/text/domains.ts'
import { statusSentence } from '../../../coordinator/web/text/headline.ts'
import { at, nightMs, sampleIncident } from '../../support/browser/web-samples.ts'

const checked = (statuses: Record<string, string>, lacking: string[] = []) =>
  ({
    summary: Object.entries(statuses).map(([check, status]) => ({ check, status })),
    lacking,
  }) as Domain

test.each([
  [checked({}), 'Not checked'],
  [checked({ dkim: 'unknown' }), 'Not checked'],
  [checked({ dkim: 'good' }), 'Published'],
  [checked({ dkim: 'good', message_dkim: 'good' }), 'Works'],
  [checked({ dkim: 'advice', message_dkim: 'good' }), 'Works'],
  [checked({ dkim: 'good', message_dkim: 'advice' }, ['message_dkim']), 'Missing'],
  [checked({ dkim: 'suspected', message_dkim: 'good' }), 'Suspected'],
  [checked({ dkim: 'suspected', message_dkim: 'bad' }), 'Problem'],
])('DKIM with %j is "%s"', (domain, word) => {
  expect(authenticationMark(domain, 'DKIM').word).toBe(word)
})

test('other problems are those without a column of their own, and no mere advice', () => {
  const domain = checked({ spf: 'bad', blocklist: 'bad', dane: 'advice', tls: 'advice', mx: 'good' }, ['tls'])
  expect(otherProblems(domain).map(({ word }) => word)).toEqual(['Blocklist', 'TLS'])
})

test('incidents are one outage if they overlap at one server, also during maintenance', () => {
  const one = (id: string, from: number, to: number | null, more: Partial<Incident> = {}) =>
    sampleIncident({
      id,
      server: 'mx7',
      since_at: at(from),
      resolved_at: to === null ? null : at(to),
      ...more,
    })
  const incidents = [
    one('open', 60, null),
    one('planned', 70, null),
    one('unconfirmed', 70, null, { kind: 'unconfirmed' }),
    one('elsewhere', 70, null, { server: 'mx8' }),
    one('open too', 9000, null),
    one('planned too', 80, null),
    one('noon', 5000, 4000),
    one('noon too', 5100, 4900),
    one('morning', 8000, 7000),
  ]
  const groups = byOutage(incidents, ({ id }) => id.startsWith('planned'))
  expect(groups.map((group) => group.map(({ id }) => id).join())).toEqual([
    'open,open too',
    'planned,planned too',
    'unconfirmed',
    'elsewhere',
    'noon,noon too',
    'morning',
  ])
})

test('the headline is not green while monitors are down during maintenance', () => {
  const count = { since: null, flapping: 0 }
  const standings = [
    { ...count, standing: 'maintenance' as const, monitors: 18, down: 16 },
    { ...count, standing: 'up' as const, monitors: 102 },
  ]
  expect(statusSentence({ monitors: 120, standings }, nightMs)).toMatchObject({
    tone: 'idle',
    text: '16 monitors are down during maintenance',
    rest: '102 up, 2 in maintenance',
  })
})

test('the last report is that of the month before, except in a first month', () => {
  expect(lastReportMonth(Date.UTC(2026, 9, 15), nightMs, 'UTC')).toBe('2026-10')
  expect(lastReportMonth(Date.UTC(2026, 10, 15), nightMs, 'UTC')).toBe('2026-11')
})

test("the last report's month has ended in the customer's time zone", () => {
  const monthIn = (zone: string, now: string) => lastReportMonth(0, Date.parse(now), zone)
  expect(monthIn('Australia/Sydney', '2026-11-30T20:00Z')).toBe('2026-11')
  expect(monthIn('America/Los_Angeles', '2026-12-01T02:00Z')).toBe('2026-10')
})

const owner = {
  customer_id: 'c1',
  customer_name: 'Acme',
  customer_since: '2026-01-05T00:00:00Z',
  customer_time_zone: 'UTC',
}
const found: SearchResult[] = [
  { ...owner, type: 'domain', id: 'd1', name: 'xn--bcher-kva.example', detail: null },
  { ...owner, type: 'customer', id: 'c1', name: 'Acme', detail: 'xn--bcher-kva.example' },
]
const pages = [
  { path: 'reports', title: 'Monthly reports' },
  { path: 'reporters', title: 'Reporters' },
  { path: 'probes', title: 'Probes' },
]
const offered = (typed: string, seesCustomers: boolean) =>
  entriesOf(typed, found, pages, { seesCustomers, nowMs: nightMs }).map(
    ({ title, note }) => `${title}|${note}`,
  )

test('a search offers the page that is meant, the matches with a report, and then other pages', () => {
  expect(offered(' REPORT', true)).toEqual([
    'Reporters|',
    'bücher.example|Acme',
    'Acme|bücher.example',
    'Monthly report, October 2026|Acme',
    'Monthly reports|',
  ])
})

test('the lone administrator finds no customer', () => {
  expect(offered('bücher', false)).toEqual(['bücher.example|', 'Monthly report, October 2026|'])
})
