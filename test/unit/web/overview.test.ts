import { expect, test } from 'vitest'
import type { Availability, Me, Notification } from '../../../coordinator/web/api/resources.ts'
import { sectionsFor } from '../../../coordinator/web/navigation/sections.ts'
import { inGroups, readOrder } from '../../../coordinator/web/state/monitor-order.ts'
import { needsSummary, withSummaries, withTest } from '../../../coordinator/web/state/summaries.ts'
import { uptimeFigure } from '../../../coordinator/web/text/availability.ts'
import { whoKnows } from '../../../coordinator/web/text/who-knows.ts'
import { sampleMonitor, sampleNotification, sampleResult } from '../../support/browser/web-samples.ts'

test.each([
  [0.9987, 0.9992, '99.87\u00a0%'],
  [0.5, 0.549, '50.00\u00a0%'],
  [0.5, 0.551, 'Too little data'],
  [0, 0.4314, 'Too little data'],
  [null, null, '–'],
])('an uptime between %s and %s is shown as %s', (availability_min, availability_max, shown) => {
  const observed_s = availability_min === null ? 0 : 600
  expect(uptimeFigure({ availability_min, availability_max, observed_s } as Availability)).toBe(shown)
})

test.each([
  ['status', ['ad', 'b', 'c']],
  ['name', ['a', 'b', 'c', 'd']],
])('sorted by %s, the groups are %j', (sort, groups) => {
  const monitors = [
    { name: 'a' },
    { name: 'b', group: 'b.example' },
    { name: 'c', customer_id: 'c2' },
    { name: 'd' },
  ]
  const found = inGroups(
    monitors.map((one) => sampleMonitor(one)),
    readOrder(sort),
    new Map(),
  )
  expect(found.map((group) => group.map(({ name }) => name).join(''))).toEqual(groups)
})

test('a summary keeps a test that overtook it, and is outdated by an incident or a full load', () => {
  const monitor = { ...sampleMonitor(), summary: { uptime: null, recent_tests: [] } }
  const first = withSummaries({ summaries: new Map(), loads: 1 }, [monitor])
  const summaries = withSummaries({ summaries: withTest(first, sampleResult()), loads: 1 }, [monitor])
  expect(summaries.get(monitor.id)?.recent_tests).toHaveLength(1)
  expect(needsSummary({ summaries, loads: 1 }, monitor)).toBe(false)
  expect(needsSummary({ summaries, loads: 1 }, { ...monitor, incident_id: 'i1' })).toBe(true)
  expect(needsSummary({ summaries, loads: 2 }, monitor)).toBe(true)
})

test.each<[Partial<Notification>[], string]>([
  [[], 'Nobody has been alerted.'],
  [[{ state: 'cancelled' }, { kind: 'acknowledged' }], 'Nobody has been alerted.'],
  [[{ state: 'pending' }], 'The alert is being sent.'],
  [[{ state: 'pending', last_failure: '503' }], 'The alert has reached nobody.'],
  [[{ delivery: 'failed' }, { delivery: 'unanswered' }], 'The alert has reached nobody.'],
  [[{}, {}, { channel: 'ntfy' }, { contact_name: 'Ben', state: 'failed' }], 'Alerted Ann by SMS and ntfy.'],
  [
    [...'ABCDE'].map((contact_name) => ({ contact_name })),
    'Alerted A by SMS, B by SMS, C by SMS and 2 more.',
  ],
])('who knows after %j', (given, text) => {
  expect(whoKnows(given.map((one) => sampleNotification({ state: 'accepted', ...one }))).text).toBe(text)
})

test.each([
  ['', {}, ['more']],
  ['customers', {}, ['customers', 'service-levels', 'more']],
  ['', { locations: true }, ['probes', 'more']],
  ['', { customers: true, locations: true, team: true }, ['team', 'probes', 'customers', 'service-levels']],
])('at #/%s with %j in use, the optional pages are %j', (here, inUse, expected) => {
  const me = { customer_id: null, scope: 'operator' } as Me
  const sections = sectionsFor(me, { customers: false, locations: false, team: false, ...inUse }, here)
  const paths = sections.flatMap(({ pages }) => pages.map(({ path }) => path))
  expect(paths.filter((path) => /dmarc|reporters|team|customers|levels|probes|more/.test(path))).toEqual(
    expected,
  )
})
