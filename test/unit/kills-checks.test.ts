/**
 * Shows that the checks of the runs with real processes can fail: a correct history, and the error reported
 * for each defect added to it.
 */

import { describe, expect, test } from 'vitest'
import { evaluate } from '../installations/kills/checks.ts'
import type {
  History,
  Hook,
  IncidentEvent,
  SeenIncident,
  SeenNotification,
  Sms,
} from '../installations/kills/history.ts'
import { drawBlows } from '../installations/kills/plan.ts'
import { Random } from '../sim/random.ts'

const periodMs = 10_000
const phone = '+61400000000'
const second = '+61400000001'

const incident: SeenIncident = {
  id: 'incident',
  monitorId: 'monitor',
  code: 'K7QX',
  kind: 'down',
  sinceMs: 102_000,
  openedMs: 120_000,
  resolvedMs: 150_000,
  flapping: false,
  events: [
    { type: 'opened', atMs: 120_000, detail: {} },
    { type: 'paged', atMs: 120_000, detail: { step: 0, round: 0 } },
    { type: 'paged', atMs: 126_100, detail: { step: 1, round: 0 } },
    { type: 'resolved', atMs: 150_000, detail: {} },
  ],
}

const notification = (
  id: string,
  kind: string,
  to: string,
  writtenMs: number,
  step = 0,
): SeenNotification => ({
  id,
  incidentId: 'incident',
  kind,
  step,
  round: 0,
  to,
  state: 'accepted',
  writtenMs,
})

const hook = (what: string, id: string, taken = true): Hook => ({
  id,
  type: `incident.${what}`,
  incidentId: incident.id,
  taken,
})
const sms = (pageId: string, to: string, text: string, atMs: number): Sms => ({
  atMs,
  pageId,
  to,
  text,
  behaviour: 'accept',
  sent: true,
})

/**
 * Two coordinators, one of which is killed as the second step falls due, one probe, and one outage of which
 * everybody is notified.
 */
const well: History = {
  endedMs: 300_000,
  coordinators: {
    a: [{ startedMs: 0, readyMs: 1_000, endedMs: null }],
    b: [
      { startedMs: 0, readyMs: 1_000, endedMs: 125_000 },
      { startedMs: 127_000, readyMs: 128_000, endedMs: null },
    ],
  },
  database: [{ startedMs: 0, readyMs: 500, endedMs: null }],
  probes: { probe: [{ startedMs: 2_000, readyMs: 3_000, endedMs: 300_000 }] },
  monitors: [
    {
      id: 'monitor',
      name: 'broken-1 1',
      system: 'broken-1',
      periodMs,
      boundMs: 40_000,
      policy: { steps: [{ after_s: 0 }, { after_s: 6 }], repeat: 0 },
    },
  ],
  outages: { 'broken-1': [{ fromMs: 100_000, toMs: 145_000 }] },
  acknowledged: Array.from({ length: 28 }, (_, slot) => ({
    id: `result ${slot}`,
    monitorId: 'monitor',
    atMs: slot * periodMs,
  })),
  refused: [],
  results: Array.from({ length: 28 }, (_, slot) => ({
    id: `result ${slot}`,
    monitorId: 'monitor',
    probeId: 'probe',
    cause: 'slot',
    slotMs: 5_000 + slot * periodMs,
    outcome: 'ok',
  })),
  incidents: [incident],
  pages: [
    notification('first', 'down', phone, 120_000),
    notification('then', 'down', second, 126_100, 1),
    notification('clear', 'resolved', phone, 150_000),
    notification('clear too', 'resolved', second, 150_000),
  ],
  sms: [
    sms('first', phone, 'DOWN broken-1 1. Code K7QX', 120_050),
    sms('then', second, 'DOWN broken-1 1. Code K7QX', 126_150),
    sms('clear', phone, 'UP broken-1 1. Code K7QX', 150_050),
    sms('clear too', second, 'UP broken-1 1. Code K7QX', 150_050),
  ],
  hooks: [hook('opened', 'a'), hook('resolved', 'b')],
  unexpectedEnds: [],
}

const spoiled = (changes: Partial<History>): string[] => [
  ...new Set(evaluate({ ...well, ...changes }).map(({ check }) => check)),
]
const withIncident = (changes: Partial<SeenIncident>) => ({
  incidents: [{ ...incident, ...changes }],
  hooks: changes.resolvedMs === null ? well.hooks.slice(0, 1) : well.hooks,
})

test('a correct history has no errors', () => {
  expect(evaluate(well)).toEqual([])
})

describe('results', () => {
  test('an acknowledged result that is not stored is reported as lost', () => {
    const acknowledged = [...well.acknowledged, { id: 'gone', monitorId: 'monitor', atMs: 5 }]
    expect(spoiled({ acknowledged })).toEqual(['an acknowledged result is lost'])
  })

  test.each([
    ['the same result twice', 'result 3'],
    ['a slot tested twice', 'another'],
  ])('%s', (_, id) => {
    const [, , , third] = well.results
    if (third === undefined) throw new Error('no such result')
    expect(spoiled({ results: [...well.results, { ...third, id }] })).toEqual(['a result is there twice'])
  })

  test('a scheduled test without a result is missed, unless its probe was offline', () => {
    const results = well.results.filter(({ id }) => id !== 'result 7')
    const acknowledged = well.acknowledged.filter(({ id }) => id !== 'result 7')
    expect(spoiled({ results, acknowledged })).toEqual(['a slot was missed'])
    const probes = {
      probe: [
        { startedMs: 2_000, readyMs: 3_000, endedMs: 76_000 },
        { startedMs: 76_500, readyMs: 77_000, endedMs: 300_000 },
      ],
    }
    expect(spoiled({ results, acknowledged, probes })).toEqual([])
  })

  test('a rejected result is reported', () => {
    expect(spoiled({ refused: [{ id: 'x', code: 'RESULT_FOREIGN', detail: '' }] })).toEqual([
      'a record was refused',
    ])
  })
})

describe('notifications', () => {
  const again = (text: string, notificationId = 'first'): Sms => sms(notificationId, phone, text, 124_000)

  test('a second SMS for the same notification is an error unless marked as a repeat', () => {
    expect(spoiled({ sms: [...well.sms, again('(repeat) DOWN broken-1 1. Code K7QX')] })).toEqual([])
    expect(spoiled({ sms: [...well.sms, again('DOWN broken-1 1. Code K7QX')] })).toEqual([
      'an unmarked SMS came twice',
    ])
  })

  test.each(['DOWN', 'UNSTABLE'])(
    'a second round may send %s again, but the first round only once',
    (word) => {
      const text = `${word} broken-1 1. Code K7QX`
      const pages = [...well.pages, { ...notification('round', 'down', phone, 124_000), round: 1 }]
      const rung = [
        ...well.sms.map((one) => (one.pageId === 'first' ? { ...one, text } : one)),
        again(text, 'round'),
      ]
      const monitors = well.monitors.map((monitor) => ({
        ...monitor,
        policy: { ...monitor.policy, repeat: 1 },
      }))
      expect(spoiled({ pages, sms: rung, monitors })).not.toContain('an unmarked SMS came twice')
      expect(spoiled({ pages, sms: rung })).toContain('an unmarked SMS came twice')
    },
  )

  test('a notification with the same kind, step, round and phone is a duplicate, whatever its id', () => {
    const pages = [...well.pages, { ...notification('other', 'down', phone, 121_000), state: 'cancelled' }]
    expect(spoiled({ pages })).toEqual(['an unmarked SMS came twice'])
  })

  test.each([
    ['fails again is taken then', 175_000, 176_000, []],
    ['fails again is late', 140_000, 176_000, ['a due step was late']],
  ])(
    'a step that falls due while mail works again, and is taken after mail %s',
    (_when, failsMs, takenMs, faults) => {
      const [opened, first] = incident.events
      const back = { type: 'resolved', atMs: 124_000, detail: {} }
      const again = { type: 'opened', atMs: failsMs, detail: {} }
      const taken = { type: 'paged', atMs: takenMs, detail: { step: 1, round: 0 } }
      const before = { ...incident, events: [opened, first, back] as IncidentEvent[], resolvedMs: back.atMs }
      const flap = {
        ...incident,
        events: [again, taken],
        openedMs: failsMs,
        resolvedMs: null,
        flapping: true,
      }
      const found = spoiled({ incidents: [before, flap] })
      expect(found.filter((check) => check === 'a due step was late')).toEqual(faults)
    },
  )

  test('one that never reaches the gateway is late, and leaves the incident unreported', () => {
    const rest = well.sms.filter(({ pageId }) => !['first', 'then'].includes(pageId))
    expect(spoiled({ sms: rest })).toEqual(['a page was late at the gateway', 'an incident was not told of'])
  })

  test.each([
    ['while the DOWN was on its way to the same phone may wait behind it', 140_000, 190_000, []],
    [
      'long after the DOWN was handed over waits for nothing',
      120_050,
      190_000,
      ['a page was late at the gateway'],
    ],
    ['waits no longer than that', 140_000, 210_000, ['a page was late at the gateway']],
  ])('a recovery notification that is written %s', (_when, toldMs, clearMs, faults) => {
    const moved = well.sms.map((one) => (one.pageId === 'clear' ? { ...one, atMs: clearMs } : one))
    const again = sms('first', phone, '(repeat) DOWN broken-1 1. Code K7QX', toldMs)
    expect(
      spoiled({ sms: [...moved, again] }).filter((check) => check === 'a page was late at the gateway'),
    ).toEqual(faults)
  })

  test.each([
    ['before the gateway took it is no duplicate', false, false],
    ['although the gateway took it is a duplicate', true, true],
  ])('a notification that is withdrawn and written again %s', (_when, sent, isFault) => {
    const withdrawn = { ...notification('withdrawn', 'resolved', phone, 149_000), state: 'cancelled' }
    const tried = { ...sms('withdrawn', phone, 'UP 2 monitors', 149_100), sent }
    const faults = spoiled({ pages: [...well.pages, withdrawn], sms: [...well.sms, tried] })
    expect(faults.includes('an unmarked SMS came twice')).toBe(isFault)
  })

  test.each([
    ['before the recovery was due takes it over', 160_000, false],
    ['after the recovery was due does not excuse it', 460_000, true],
  ])('a flap that begins %s', (_when, openedMs, isFault) => {
    const flap = { ...incident, id: 'flap', flapping: true, openedMs, resolvedMs: null, events: [] }
    const pages = well.pages.filter(({ kind }) => kind !== 'resolved')
    const faults = spoiled({ incidents: [incident, flap], pages, endedMs: 500_000 })
    expect(faults.includes('an all-clear is missing')).toBe(isFault)
  })

  test('a missing recovery notification to an alerted phone is reported', () => {
    expect(spoiled({ pages: well.pages.filter(({ id }) => id !== 'clear too') })).toEqual([
      'an all-clear is missing',
    ])
  })

  test.each([
    ['while its alert is held is not reported', 125_000, []],
    [
      'long after its alert was due was never reported',
      141_000,
      ['a due step was late', 'an incident was not told of'],
    ],
  ])('an incident that is acknowledged %s', (_when, acknowledgedMs, faults) => {
    const [opened, , , resolved] = incident.events
    const held = {
      type: 'page_held_by_fleet_guard',
      atMs: 120_000,
      detail: { until: new Date(130_000).toISOString() },
    }
    const events = [
      opened,
      held,
      { type: 'acknowledged', atMs: acknowledgedMs, detail: {} },
      resolved,
    ] as IncidentEvent[]
    expect(spoiled({ ...withIncident({ events }), pages: [], sms: [] })).toEqual(faults)
  })

  test('an incident that opens without an outage is reported', () => {
    expect(spoiled({ outages: {} })).toEqual(['a page although the mail worked'])
    expect(spoiled({ outages: { 'broken-1': [{ fromMs: 20_000, toMs: 90_000 }] } })).toContain(
      'a page although the mail worked',
    )
  })

  test('an outage with no alert within the maximum time is reported', () => {
    expect(spoiled({ incidents: [], pages: [], sms: [] })).toEqual(['an outage was told of late or never'])
  })
})

describe('steps', () => {
  const taken = (atMs: number) =>
    withIncident({
      events: incident.events.map((event) => (event.detail.step === 1 ? { ...event, atMs } : event)),
    })

  test('a step taken 5 s after a coordinator could take it is late', () => {
    expect(spoiled(taken(130_900))).toEqual([])
    expect(spoiled(taken(131_200))).toEqual(['a due step was late'])
  })

  test('time without a running coordinator does not count', () => {
    const coordinators = {
      a: [{ startedMs: 0, readyMs: 1_000, endedMs: 120_500 }],
      b: well.coordinators.b ?? [],
    }
    expect(spoiled({ coordinators, ...taken(132_900) })).toEqual([])
    expect(spoiled({ coordinators, ...taken(133_100) })).toEqual(['a due step was late'])
  })

  test('a step that is never taken is reported', () => {
    const events = incident.events.filter(({ detail }) => detail.step !== 1)
    expect(spoiled(withIncident({ events }))).toEqual(['a due step was late'])
    const acknowledged = { type: 'acknowledged', atMs: 123_000, detail: {} }
    expect(
      spoiled({
        ...withIncident({ events: [...events.slice(0, 2), acknowledged, ...events.slice(2)] }),
        hooks: well.hooks.toSpliced(1, 0, hook('acknowledged', 'c')),
      }),
    ).toEqual([])
  })

  test('a step delayed by the mass-outage hold is due when the hold ends', () => {
    const held = (until: number) => ({
      events: [
        incident.events[0] as IncidentEvent,
        { type: 'page_held_by_fleet_guard', atMs: 120_000, detail: { until: new Date(until).toISOString() } },
        { type: 'resolved', atMs: 150_000, detail: {} },
      ],
    })
    const unheard = (until: number) => spoiled({ ...withIncident(held(until)), pages: [], sms: [] })
    expect(unheard(160_000)).toEqual([])
    expect(unheard(130_000)).toEqual(['a due step was late', 'an incident was not told of'])
  })

  test('an incident that is still open long after mail recovered is stuck', () => {
    const events = incident.events.filter(({ type }) => type !== 'resolved')
    expect(spoiled(withIncident({ resolvedMs: null, events }))).toEqual(['an incident is stuck'])
    expect(spoiled(withIncident({ resolvedMs: null, events, flapping: true }))).toEqual([
      'an incident is stuck',
    ])
  })
})

test('a service that was hardly ever up is reported', () => {
  const briefly = Object.fromEntries(
    Object.entries(well.coordinators).map(([name, [first]]) => [
      name,
      first === undefined ? [] : [{ ...first, endedMs: 50_000 }],
    ]),
  )
  expect(spoiled({ coordinators: briefly })).toContain('too little was served to judge by')
})

test('a process that exits by itself is reported', () => {
  expect(spoiled({ unexpectedEnds: ['coordinator-a ended by itself'] })).toEqual([
    'a process ended by itself',
  ])
})

test('the plan has the requested number of kills, in bursts with pauses, and depends only on the seed', () => {
  const blows = drawBlows(new Random(7n), 1000, 2_300)
  const kills = { a: 1, b: 1, both: 2, probe: 0, database: 0 }
  expect(blows.reduce((sum, { target }) => sum + kills[target], 0)).toBe(1000)
  const seconds = blows.reduce((sum, { pauseMs }) => sum + pauseMs, 0) / 1000
  expect(seconds).toBeGreaterThan(1_900)
  expect(seconds).toBeLessThan(2_700)
  for (const target of Object.keys(kills)) expect(blows.some((blow) => blow.target === target)).toBe(true)
  expect(blows.filter(({ pauseMs }) => pauseMs > 10_000).length).toBeGreaterThan(50)
  expect(drawBlows(new Random(7n), 1000, 2_300)).toEqual(blows)
})

test.each<[string, Hook[], boolean]>([
  [
    'a repeat with the same id',
    [hook('opened', 'a', false), hook('opened', 'a'), hook('resolved', 'b')],
    false,
  ],
  ['a repeat with another id', [hook('opened', 'a'), hook('opened', 'c'), hook('resolved', 'b')], true],
  ['an event that was never taken', [hook('opened', 'a'), hook('resolved', 'b', false)], true],
  ['events in the wrong order', [hook('resolved', 'b'), hook('opened', 'a')], true],
])('webhooks: %s', (_, hooks, isError) => {
  expect(spoiled({ hooks })).toEqual(isError ? ['a webhook event was lost, doubled or out of order'] : [])
})
