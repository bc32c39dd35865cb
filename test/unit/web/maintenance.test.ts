/** The dashboard's wording for maintenance and availability. */
import { describe, expect, it } from 'vitest'
import type {
  Availability,
  Decision,
  MaintenanceWindow,
  Monitor,
} from '../../../coordinator/web/api/resources.ts'
import { monitorsInOrder } from '../../../coordinator/web/state/select.ts'
import { availabilityText } from '../../../coordinator/web/text/availability.ts'
import { eventText } from '../../../coordinator/web/text/events.ts'
import { statusSentence, tabTitle } from '../../../coordinator/web/text/headline.ts'
import {
  coveredText,
  maintenanceMark,
  nextText,
  scheduleText,
} from '../../../coordinator/web/text/maintenance.ts'
import { timeToAlertSentence } from '../../../coordinator/web/text/time-to-alert.ts'
import { at, countsOf, nightMs, sampleMonitor } from '../../support/browser/web-samples.ts'

/** Replaces the non-breaking spaces in times, which do not matter here. */
const plain = (text: string | null | undefined): string | null => text?.replaceAll('\u00a0', ' ') ?? null

const sentenceOf = (monitors: Monitor[]) =>
  statusSentence(countsOf(monitors, [], nightMs), nightMs, monitors[0])

/** It is 03:26:14 UTC. */
const until = (time: string) => ({ id: 'w1', ends_at: `2026-11-23T${time}Z` })

describe('a monitor in maintenance', () => {
  const monitors = (...told: [Decision, boolean][]) =>
    told.map(([decision, maintained], index) =>
      sampleMonitor({ id: `m${index}`, decision, maintenance: maintained ? until('04:00:00') : null }),
    )

  it.each<[string, [Decision, boolean][], string]>([
    [
      'is mentioned beside the others',
      [
        ['up', false],
        ['up', true],
      ],
      '1 monitor is up | The other is in maintenance | good',
    ],
    [
      'alarms nobody, though it is down',
      [
        ['up', false],
        ['up', false],
        ['down', true],
      ],
      '2 monitors are up | The other is in maintenance | good',
    ],
    [
      'stands behind a real outage',
      [
        ['down', false],
        ['down', true],
        ['up', false],
      ],
      '1 monitor has been down since 03:12 UTC (14 min) | 1 up, 1 in maintenance | bad',
    ],
    ['is all there is', [['down', true]], 'Head office mail is in maintenance until 04:00 UTC | idle'],
    [
      'as all others',
      [
        ['down', true],
        ['up', true],
      ],
      'Both monitors are in maintenance | idle',
    ],
  ])('%s', (_, told, words) => {
    const { text, rest, tone } = sentenceOf(monitors(...told))
    expect(plain([text, rest, tone].filter((part) => part !== null).join(' | '))).toBe(words)
  })

  it('has a badge until it ends, even if the end has not been reported yet', () => {
    const maintained = sampleMonitor({ maintenance: until('04:00:00') })
    expect(maintenanceMark(maintained, nightMs)).toMatchObject({ tone: 'idle', shape: 'pause' })
    expect(plain(maintenanceMark(maintained, nightMs)?.word)).toBe('Maintenance until 04:00 UTC')
    expect(maintenanceMark(sampleMonitor({ maintenance: until('03:26:14') }), nightMs)).toBeNull()
    expect(maintenanceMark(sampleMonitor(), nightMs)).toBeNull()
  })

  it('shows no end time if none is known', () => {
    const maintained = sampleMonitor({ maintenance: { id: 'w1', ends_at: null } })
    expect(maintenanceMark(maintained, nightMs)?.word).toBe('Maintenance with no end time')
    expect(sentenceOf([maintained]).text).toBe('Head office mail is in maintenance with no end time')
    expect(timeToAlertSentence(maintained)).toBe('No alerts: the maintenance window has no end time.')
  })

  it('is left out of the tab title, and is sorted below monitors that need attention', () => {
    const [down, up] = monitors(['down', true], ['slow', false])
    if (down === undefined || up === undefined) throw new Error('two monitors')
    expect(tabTitle(countsOf([down, up], [], nightMs), true)).toBe('Mailscout')
    expect(monitorsInOrder([down, up]).map(({ id }) => id)).toEqual([up.id, down.id])
  })

  it('has its suppressed alert explained in the incident', () => {
    const { title, text } = eventText({
      type: 'page_suppressed_by_maintenance',
      detail: { window_id: 'w1', until: '2026-11-23T04:00:00Z' },
    })
    expect(title).toBe('Alert suppressed during maintenance')
    expect(plain(text)).toBe(
      'Maintenance ends 23 Nov 04:00 UTC. Alerting starts after that if the incident is still open.',
    )
  })
})

describe('a window', () => {
  const window = (given: Partial<MaintenanceWindow>): MaintenanceWindow => ({
    etag: '"1"',
    id: 'w1',
    customer_id: 'c1',
    created_at: at(86_400),
    by_operator: false,
    active: false,
    name: 'Patches',
    monitor_ids: null,
    covers: [],
    starts_at: null,
    ends_at: null,
    weekly: null,
    next: null,
    ...given,
  })
  const weekly = {
    days: ['sun' as const, 'sat' as const],
    start_time: '22:00',
    duration_s: 9000,
    time_zone: 'Europe/Berlin',
  }
  const all = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const

  it.each<[Partial<MaintenanceWindow>, string]>([
    [{ weekly }, 'Every Saturday and Sunday at 22:00 for 2 h 30 min, Europe/Berlin'],
    [
      { weekly: { ...weekly, days: ['mon', 'fri', 'wed'] } },
      'Every Monday, Wednesday and Friday at 22:00 for 2 h 30 min, Europe/Berlin',
    ],
    [{ weekly: { ...weekly, days: [...all] } }, 'Every day at 22:00 for 2 h 30 min, Europe/Berlin'],
    [{ starts_at: at(0), ends_at: at(-7200) }, 'Once, for 2 h'],
  ])('%# says: %s', (given, text) => expect(scheduleText(window(given))).toBe(text))

  it.each([
    [[], 'its monitors have been deleted'],
    [['xn--zrich-kva.example'], '2 monitors of zürich.example'],
    [['a', 'b', 'c', 'd', 'e'], '10 monitors of a, b, c and 2 more'],
  ])('for %j covers: %s', (groups, text) => {
    const covers = groups.map((group) => ({ group, monitors: 2 }))
    expect(coveredText(window({ monitor_ids: ['m1'], covers }))).toBe(text)
  })

  it.each<[MaintenanceWindow['next'], string | null]>([
    [null, null],
    [{ starts_at: at(3600), ends_at: at(1800) }, null],
    [{ starts_at: at(60), ends_at: '2026-11-23T04:00:00Z' }, 'now, until 04:00 UTC'],
    [{ starts_at: '2026-11-23T05:00:00Z', ends_at: '2026-11-23T06:30:00Z' }, 'next 05:00 UTC to 06:30 UTC'],
    [
      { starts_at: '2026-11-28T21:00:00Z', ends_at: '2026-11-28T23:30:00Z' },
      'next 28 Nov 21:00 UTC to 23:30 UTC',
    ],
    [
      { starts_at: '2026-11-28T23:00:00Z', ends_at: '2026-11-29T01:30:00Z' },
      'next 28 Nov 23:00 UTC to 29 Nov 01:30 UTC',
    ],
  ])('%# occurs: %s', (next, text) => expect(plain(nextText(window({ next }), nightMs))).toBe(text))
})

describe('availability', () => {
  const days30 = 30 * 86_400
  const found = (given: Partial<Availability>): Availability => ({
    from: at(days30),
    to: at(0),
    availability_min: 1,
    availability_max: 1,
    outages: 0,
    brief_failures: 0,
    brief_s: 0,
    observed_s: days30,
    pending_s: 0,
    maintenance_s: 0,
    paused_s: 0,
    down_min_s: 0,
    down_max_s: 0,
    lost_messages: 0,
    loss_rate: 0,
    lost_by_mx: [],
    unconfirmed_s: 0,
    unconfirmed_failing_s: 0,
    unobserved_s: 0,
    ...given,
  })

  it.each<[Partial<Availability>, string]>([
    [{}, '100 % uptime in the last 30 days, no outages'],
    [
      { availability_min: 0.9993, availability_max: 0.9995, outages: 2 },
      '99.93–99.95 % uptime in the last 30 days, 2 outages',
    ],
    [
      { availability_min: 0.99939, availability_max: 0.999301, outages: 1 },
      '99.93 % uptime in the last 30 days, 1 outage',
    ],
    [
      { availability_min: 0.999999, availability_max: 0.9999999, outages: 1 },
      '99.99 % uptime in the last 30 days, 1 outage',
    ],
    [{ availability_min: 0.9999, outages: 1 }, '99.99–100 % uptime in the last 30 days, 1 outage'],
    [
      { pending_s: 27 * 86_400, observed_s: 3 * 86_400 },
      '100 % uptime in the 3 d observed so far, no outages',
    ],
    [{ maintenance_s: 7200 }, '100 % uptime in the last 30 days, no outages; excluding 2 h of maintenance'],
    [
      { maintenance_s: 7200, unconfirmed_s: 600 },
      '100 % uptime in the last 30 days, no outages; ' +
        'excluding 2 h of maintenance and 10 min unconfirmed',
    ],
    [{ availability_min: null, availability_max: null, observed_s: 0 }, 'No uptime data yet'],
    [
      { unconfirmed_s: 20 * 86_400, observed_s: 10 * 86_400 },
      '100 % uptime in the 10 d that could be evaluated, no outages; excluding 20 d unconfirmed',
    ],
    [
      { availability_min: 0.9988, outages: 1, unconfirmed_s: 600, unconfirmed_failing_s: 3000 },
      'Includes up to 50 min of unconfirmed failures; 99.88–100 % uptime in the last 30 days, 1 outage; ' +
        'excluding 10 min unconfirmed',
    ],
  ])('%# says: %s', (given, words) => {
    const { doubt, text, leftOut } = availabilityText(found(given))
    expect(plain([doubt, text, leftOut].filter((part) => part !== null).join('; '))).toBe(words)
  })
})
