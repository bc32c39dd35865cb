/**
 * Availability as a range: outages begin and end between tests, and excluded time is reported as such. Times
 * are minutes of one day.
 */
import { describe, expect, test } from 'vitest'
import { availability } from '../../../coordinator/core/history/availability.ts'
import type { Incident } from '../../../coordinator/core/history/downtimes.ts'
import { outageBounds } from '../../../coordinator/core/history/outage.ts'
import { isTelling } from '../../../coordinator/core/text/uptime.ts'
import { firstInGate } from '../../support/thorough.ts'

const minute = 60_000
const min = (minutes: number | null): number | null => (minutes === null ? null : minutes * minute)

type Told = {
  good: number | null
  since: number
  fail?: number | null
  pass?: number | null
  resolved?: number | null
  opened?: number
  kind?: Incident['kind']
}

const incident = ({
  good,
  since,
  fail = null,
  pass = null,
  resolved = null,
  opened = since + 20,
  kind = 'down',
}: Told): Incident => ({
  kind,
  last_good_ms: min(good),
  since_ms: since * minute,
  opened_ms: opened * minute,
  last_fail_ms: min(fail),
  first_pass_ms: min(pass),
  resolved_ms: min(resolved),
})

describe('an outage begins and ends between tests', () => {
  const shown = (told: Told) => {
    const bounds = outageBounds(incident(told))
    const { earliest_start_ms, latest_start_ms, earliest_end_ms, latest_end_ms } = bounds
    return [earliest_start_ms, latest_start_ms, earliest_end_ms, latest_end_ms].map((ms) =>
      ms === null ? null : ms / minute,
    )
  }
  test.each<[string, Told, (number | null)[]]>([
    [
      'between good and failing, and between failing and good',
      { good: 100, since: 105, fail: 140, pass: 145, resolved: 147 },
      [100, 105, 140, 145],
    ],
    ['as long as it lasts, its end is open', { good: 100, since: 105 }, [100, 105, null, null]],
    [
      'no good test is known: so is the earliest beginning',
      { good: null, since: 105, fail: 140, pass: 145, resolved: 147 },
      [null, 105, 140, 145],
    ],
    [
      'a good test sent after the first failing one says nothing',
      { good: 106, since: 105, fail: 140, pass: 145, resolved: 147 },
      [null, 105, 140, 145],
    ],
    [
      'ended by hand: the word of who ended it',
      { good: 100, since: 105, fail: 140, resolved: 150 },
      [100, 105, 140, 150],
    ],
    [
      'nothing is known of the tests at its end',
      { good: 100, since: 105, resolved: 150 },
      [100, 105, 105, 150],
    ],
  ])('%s', (_, told, expected) => {
    expect(shown(told)).toEqual(expected)
  })
})

describe('availability', () => {
  /** A period of a thousand minutes. */
  const period = { start_ms: 0, end_ms: 1000 * minute }
  const outage = incident({ good: 100, since: 105, fail: 140, pass: 145, resolved: 147 })
  const span = (from: number, to: number) => ({ start_ms: from * minute, end_ms: to * minute })

  const figures = (
    incidents: Incident[],
    { watched = 0, maintenance = [] as ReturnType<typeof span>[] } = {},
  ) => {
    const found = availability(period, min(watched), incidents, maintenance)
    const minutes = (ms: number) => ms / minute
    return {
      min: found.min,
      max: found.max,
      observed: minutes(found.observed_ms),
      left_out: [found.pending_ms, found.maintenance_ms, found.unconfirmed_ms].map(minutes),
      down: [found.down_min_ms, found.down_max_ms].map(minutes),
      outages: found.outages,
    }
  }

  test.each<[string, Incident[], Parameters<typeof figures>[1], Partial<ReturnType<typeof figures>>]>([
    ['nothing was down', [], {}, { min: 1, max: 1, observed: 1000, outages: 0 }],
    [
      'one outage: at least 35 min, at most 45',
      [outage],
      {},
      { min: 0.955, max: 0.965, down: [35, 45], outages: 1 },
    ],
    [
      'two outages add up',
      [outage, incident({ good: 300, since: 310, fail: 310, pass: 315, resolved: 316 })],
      {},
      { down: [35, 60], outages: 2 },
    ],
    [
      'an open outage lasts until now',
      [incident({ good: 890, since: 900 })],
      {},
      { down: [100, 110], outages: 1 },
    ],
    [
      'an outage that began before the period',
      [incident({ good: -30, since: -20, fail: 10, pass: 15, resolved: 16 })],
      {},
      { down: [10, 15] },
    ],
    [
      'an outage before the period is not its affair',
      [incident({ good: -30, since: -20, fail: -10, pass: -5, resolved: -4 })],
      {},
      { down: [0, 0], outages: 0 },
    ],
    [
      'its beginning is not known: from the first failing test',
      [incident({ good: null, since: 105, fail: 140, pass: 145, resolved: 147 })],
      {},
      { down: [35, 40] },
    ],
    [
      'before the first verified return nothing was observed',
      [],
      { watched: 400 },
      { observed: 600, left_out: [400, 0, 0], max: 1 },
    ],
    [
      'maintenance is left out',
      [],
      { maintenance: [span(100, 200)] },
      { observed: 900, left_out: [0, 100, 0] },
    ],
    [
      'an outage inside maintenance counts for nothing',
      [outage],
      { maintenance: [span(90, 150)] },
      { observed: 940, down: [0, 0], outages: 0, min: 1 },
    ],
    [
      'an outage that outlasts maintenance counts from its end',
      [outage],
      { maintenance: [span(90, 120)] },
      { observed: 970, down: [20, 25], outages: 1 },
    ],
    [
      'time that could not be evaluated is left out',
      [incident({ kind: 'unconfirmed', good: null, since: 500, resolved: 600 })],
      {},
      { observed: 900, left_out: [0, 0, 100], outages: 0 },
    ],
    [
      'undecided time in maintenance counts once, as maintenance',
      [incident({ kind: 'unconfirmed', good: null, since: 500, resolved: 600 })],
      { maintenance: [span(550, 700)] },
      { observed: 800, left_out: [0, 150, 50] },
    ],
    [
      'a silence that was an outage in the end',
      [incident({ good: null, since: 600, opened: 500, fail: 640, pass: 650, resolved: 651 })],
      {},
      { left_out: [0, 0, 100], observed: 900, down: [40, 50], outages: 1 },
    ],
    [
      'an outage during a gap in results, reported after the gap',
      [
        incident({ kind: 'unconfirmed', good: 499, since: 500, opened: 531, resolved: 600 }),
        incident({ good: 499, since: 520, opened: 600, fail: 540, pass: 560, resolved: 600 }),
      ],
      {},
      { left_out: [0, 0, 80], observed: 920, down: [20, 21], outages: 1 },
    ],
  ])('%s', (_, incidents, given, expected) => {
    expect(figures(incidents, given)).toMatchObject(expected)
  })

  const run = (good: number, since: number, fail: number, pass: number | null, after_gap = false) => ({
    last_good_ms: good * minute,
    after_gap,
    since_ms: since * minute,
    last_fail_ms: fail * minute,
    until_ms: (fail + 6) * minute,
    first_pass_ms: min(pass),
  })
  const silent = incident({ kind: 'unconfirmed', good: null, since: 500, resolved: 600 })
  const closed = { ...incident({ good: 100, since: 105, fail: 110, resolved: 111 }), closed: true }

  test.each<[string, Incident[], ReturnType<typeof run>[], number[]]>([
    ['failures in an unconfirmed incident', [silent], [run(495, 500, 595, 600)], [0, 105, 1, 0, 0]],
    ['failures after a silence', [silent], [run(500, 580, 595, 600, true)], [0, 20, 1, 0, 80]],
    ['failures, and then a silence', [silent], [run(495, 500, 510, 600)], [0, 21, 1, 0, 84]],
    [
      'two runs in one incident',
      [silent],
      [run(495, 500, 510, null), run(495, 590, 595, 600, true)],
      [0, 31, 1, 0, 74],
    ],
    [
      'a failure, a gap and another failure',
      [],
      [run(10, 15, 15, null), run(10, 90, 90, 95, true)],
      [0, 16, 0, 2, 69],
    ],
    [
      'an unconfirmed incident that is closed, and failures after a gap',
      [{ ...incident({ kind: 'unconfirmed', good: 10, since: 15, opened: 16, resolved: 18 }), closed: true }],
      [run(10, 15, 15, null), run(10, 90, 90, 95, true)],
      [0, 13, 1, 1, 72],
    ],
    ['failures without an incident', [], [run(10, 15, 16, 17)], [0, 7, 0, 1, 0]],
    ['the failures of a confirmed outage', [outage], [run(100, 105, 140, 146)], [35, 45, 1, 0, 0]],
    ['a probe that breaks in a confirmed outage', [outage], [run(100, 105, 110, 145)], [5, 16, 1, 0, 29]],
    ['failures after a closing', [closed], [run(100, 105, 112, 113)], [6, 13, 1, 0, 0]],
    [
      'a closed incident and its successor, as 0.8 stored them',
      [closed, incident({ good: null, since: 113, fail: 120, pass: 121, resolved: 122 })],
      [],
      [14, 21, 1, 0, 0],
    ],
    [
      'the same with a pass between them',
      [closed, incident({ good: 112, since: 113, fail: 120, pass: 121, resolved: 122 })],
      [],
      [12, 20, 2, 0, 0],
    ],
    [
      'two outages that share a slow pass',
      [outage, incident({ good: 143, since: 146, fail: 150, pass: 155, resolved: 156 })],
      [],
      [39, 55, 2, 0, 0],
    ],
  ])('%s', (_, incidents, runs, expected) => {
    const found = availability(period, 0, incidents, [], [], [], [], [], runs)
    const { down_min_ms, down_max_ms, outages, brief_failures, unconfirmed_ms, unobserved_ms } = found
    const leftOut = (unconfirmed_ms + unobserved_ms) / minute
    expect([down_min_ms / minute, down_max_ms / minute, outages, brief_failures, leftOut]).toEqual(expected)
  })

  test.each(firstInGate(1, ['down', 'unconfirmed', 'one long']))(
    'thousands of failures add up: %s',
    (kind) => {
      const starts = Array.from({ length: 20_000 }, (_, index) => index * 20)
      const short = (at: number) =>
        incident({
          kind: kind === 'down' ? kind : 'unconfirmed',
          good: at,
          since: at + 1,
          opened: at + 1,
          pass: at + 4,
          resolved: at + 4,
        })
      const incidents =
        kind === 'one long' ? [incident({ kind: 'unconfirmed', good: 0, since: 1 })] : starts.map(short)
      const runs = starts.map((at) => run(at, at + 1, at + 3, at + 4))
      const untested = starts.map((at) => span(at + 10, at + 11))
      const found = availability(span(0, 400_000), 0, incidents, [], [], [], untested, [], runs)
      expect(found.down_max_ms).toBe(80_000 * minute)
    },
  )

  test('has no value if nothing was observed', () => {
    const found = availability(period, null, [], [])
    expect(found).toMatchObject({
      min: null,
      max: null,
      observed_ms: 0,
      pending_ms: 1000 * minute,
      outages: 0,
    })
  })

  test('the excluded and the observed time add up to the period', () => {
    const all = [outage, incident({ kind: 'unconfirmed', good: null, since: 500, resolved: 600 })]
    const found = availability(period, 50 * minute, all, [span(20, 60), span(590, 610)])
    expect(found.observed_ms + found.pending_ms + found.maintenance_ms + found.unconfirmed_ms).toBe(
      1000 * minute,
    )
  })
})

test('one brief failure is too little data for a new monitor, unlike a long unconfirmed outage', () => {
  expect([isTelling(0.05, 1, 114, 120), isTelling(0.9, 1, 259_200, 2_592_000)]).toEqual([false, true])
})
