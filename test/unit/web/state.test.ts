/** How the dashboard's state changes. */
import { describe, expect, it } from 'vitest'
import type { Incident, Monitor, Notification } from '../../../coordinator/web/api/resources.ts'
import {
  endedIncidentsMax,
  mergeResults,
  notificationsMax,
  reduce,
  resultsPerMonitorMax,
} from '../../../coordinator/web/state/reduce.ts'
import {
  changesCounts,
  isOutdated,
  listedMonitors,
  type MonitorQuery,
  monitorsInOrder,
  notificationsInOrder,
  openIncidents,
  searchMonitors,
} from '../../../coordinator/web/state/select.ts'
import {
  type Action,
  initialState,
  type Snapshot,
  type State,
  type StreamEvent,
} from '../../../coordinator/web/state/state.ts'
import {
  at,
  countsOf,
  lost,
  nightMs,
  sampleIncident,
  sampleMonitor,
  sampleNotification,
  sampleProbe,
  sampleResult,
} from '../../support/browser/web-samples.ts'

type Told = {
  monitors?: Monitor[]
  next?: string | null
  incidents?: Incident[]
  complete?: boolean
  pages?: Notification[]
}
const picture = ({
  monitors = [sampleMonitor()],
  next = null,
  incidents = [],
  complete = true,
  pages = [],
}: Told): Snapshot => ({
  counts: countsOf(monitors, incidents, nightMs),
  list: { monitors, next },
  open: { incidents, complete },
  notifications: pages,
  probes: [sampleProbe()],
})

const play = (...actions: Action[]): State => actions.reduce(reduce, initialState)
const events = (...list: StreamEvent[]): Action => ({ type: 'events', events: list, nowMs: nightMs })
const loaded = (given: Told = {}): Action => ({ type: 'loaded', snapshot: picture(given) })

describe('the dashboard state', () => {
  it('takes a changed monitor from the stream', () => {
    const state = play(loaded(), events({ kind: 'monitor', resource: sampleMonitor({ decision: 'down' }) }))
    expect(state.monitors.get('m1')?.decision).toBe('down')
  })

  it('is not reverted by a load that began before an event', () => {
    const state = play(
      { type: 'load_started' },
      events({ kind: 'monitor', resource: sampleMonitor({ decision: 'down' }) }),
      loaded(),
    )
    expect(state.monitors.get('m1')?.decision).toBe('down')
    expect(state.duringLoad).toBeNull()
  })

  it('forgets a monitor that is gone at the next load', () => {
    expect(play(loaded(), loaded({ monitors: [] })).monitors.size).toBe(0)
  })

  describe.each([
    ['a monitor', sampleMonitor().id],
    ['the customer of a monitor', sampleMonitor().customer_id],
  ])('after %s is deleted', (_, id) => {
    const other = sampleMonitor({ id: 'm2', customer_id: 'another' })
    const monitors = [sampleMonitor(), other]
    it.each<[string, Action]>([
      ['an event', events({ kind: 'monitor', resource: sampleMonitor() })],
      ['a load', loaded({ monitors })],
      ['a read', { type: 'monitors_loaded', monitors }],
      ['a page of the list', { type: 'list_continued', page: { monitors, next: null } }],
    ])('%s that was in flight does not bring the monitor back', (_, late) => {
      expect(listedMonitors(play(loaded({ monitors }), { type: 'deleted', id }, late))).toEqual([other])
    })
  })

  it('keeps old incidents that a view has loaded', () => {
    const state = play(
      loaded(),
      { type: 'incidents_loaded', incidents: [sampleIncident({ id: 'old', resolved_at: at(1) })] },
      loaded(),
    )
    expect(state.incidents.has('old')).toBe(true)
  })

  it('buffers no events for a load that has failed', () => {
    const state = play(
      { type: 'load_started' },
      { type: 'load_failed' },
      events({ kind: 'monitor', resource: sampleMonitor() }),
    )
    expect(state.duringLoad).toBeNull()
  })

  it('keeps results only of monitors that a view shows', () => {
    const ignored = play(loaded(), events({ kind: 'result', resource: sampleResult() }))
    expect(ignored.results.size).toBe(0)
    const shown = play(
      loaded(),
      { type: 'results_loaded', monitorId: 'm1', results: [] },
      events({ kind: 'result', resource: sampleResult() }),
    )
    expect(shown.results.get('m1')).toHaveLength(1)
    const left = play(
      loaded(),
      { type: 'results_loaded', monitorId: 'm1', results: [] },
      { type: 'page_left' },
      events({ kind: 'result', resource: sampleResult() }),
    )
    expect(left.results.size).toBe(0)
  })

  it('forgets the earliest of many ended incidents with a full load, without announcing them again', () => {
    const open = sampleIncident({ id: 'open' })
    const ended = Array.from({ length: endedIncidentsMax + 1 }, (_, n) =>
      sampleIncident({ id: `i${n}`, resolved_at: at(9) }),
    )
    const before = [loaded({ incidents: [open] }), { type: 'incidents_loaded', incidents: ended }] as const
    const { incidents, announcement } = play(...before, loaded({ incidents: [open] }))
    expect([...incidents.values()]).toEqual([open, ...ended.slice(1)])
    expect(announcement).toEqual(play(...before).announcement)
  })

  it('updates a verdict from a reply, and leaves failures to the coordinator', () => {
    const fresh = play(
      loaded(),
      events({ kind: 'result', resource: sampleResult({ outcome: 'slow', rtt_ms: 130_000 }) }),
    )
    expect(fresh.monitors.get('m1')?.verdicts[0]).toMatchObject({
      verdict: 'slow',
      at: at(9),
      rtt_ms: 130_000,
    })
    const failing = play(loaded(), events({ kind: 'result', resource: lost() }))
    expect(failing.monitors.get('m1')?.verdicts[0]).toMatchObject({ verdict: 'pass', at: at(60) })
    const older = play(loaded(), events({ kind: 'result', resource: sampleResult({ returned_at: at(500) }) }))
    expect(older.monitors.get('m1')?.verdicts[0]).toMatchObject({ at: at(60), rtt_ms: 900 })
  })

  it('drops the oldest notifications', () => {
    const many = Array.from({ length: notificationsMax + 5 }, (_, index) =>
      sampleNotification({ id: `s${index}`, due_at: at(1000 - index) }),
    )
    const state = play(loaded({ pages: many }))
    expect(state.notifications.size).toBe(notificationsMax)
    expect(state.notifications.has('s0')).toBe(false)
  })

  it('announces a new incident to screen readers, but not those that were already open', () => {
    const open = sampleIncident()
    expect(play(loaded({ incidents: [open] })).announcement).toEqual({ serial: 0, text: '' })
    const state = play(loaded(), events({ kind: 'incident', resource: open }))
    expect(state.announcement.text).toContain('Incident K7QX')
    expect(reduce(state, events({ kind: 'incident', resource: open })).announcement.serial).toBe(1)
  })

  it('drops an incident that ended while the connection was lost, and announces that', () => {
    const state = play(loaded({ incidents: [sampleIncident()] }), loaded())
    expect(state.incidents.size).toBe(0)
    expect(state.announcement.text).toBe('Incident K7QX, Head office mail is no longer open.')
  })

  it('keeps open incidents that are older than those it was given', () => {
    const older = sampleIncident({ id: 'i1' })
    const newer = sampleIncident({ id: 'i2' })
    const state = play(loaded({ incidents: [newer, older] }), loaded({ incidents: [newer], complete: false }))
    expect([...state.incidents.keys()].toSorted()).toEqual(['i1', 'i2'])
    expect(state.moreOpen).toBe(true)
  })

  it('picks up an incident that opened while the connection was lost', () => {
    const state = play(
      loaded(),
      { type: 'lost', retryAtMs: nightMs, sentence: '' },
      loaded({ incidents: [sampleIncident()] }),
    )
    expect(state.announcement.serial).toBe(1)
  })

  it('records when it stopped being live', () => {
    const state = play(
      { type: 'live', nowMs: nightMs },
      { type: 'lost', retryAtMs: nightMs + 1000, sentence: 'away' },
    )
    expect(state.link).toEqual({
      state: 'lost',
      liveAtMs: nightMs,
      retryAtMs: nightMs + 1000,
      sentence: 'away',
    })
    expect(reduce(state, { type: 'connecting' }).link.liveAtMs).toBe(nightMs)
  })
})

describe('with very many monitors', () => {
  const up = (id: string, name = id) => sampleMonitor({ id, name })
  const heard = (monitor: Monitor) => events({ kind: 'monitor', resource: monitor })
  const names = (state: State) => listedMonitors(state).map(({ name }) => name)
  const first = loaded({ monitors: [up('b'), up('c')], next: 'more' })

  it('healthy ones that were not requested are left out, and failing ones are added at once', () => {
    expect(names(play(first, heard(up('a'))))).toEqual(['b', 'c'])
    const troubled = play(first, heard({ ...up('z'), decision: 'suspected' }))
    expect(names(troubled)).toEqual(['z', 'b', 'c'])
    expect(names(reduce(troubled, heard(up('z'))))).toEqual(['b', 'c'])
  })

  it('a new one is listed if the list is complete', () => {
    expect(names(play(loaded({ monitors: [up('b')] }), heard(up('a'))))).toEqual(['a', 'b'])
  })

  it('one that a view requested is not listed until the list reaches it', () => {
    const asked = play(first, { type: 'monitors_loaded', monitors: [up('x')] })
    expect(asked.monitors.has('x')).toBe(true)
    expect(names(asked)).toEqual(['b', 'c'])
    expect(
      names(reduce(asked, { type: 'list_continued', page: { monitors: [up('x')], next: null } })),
    ).toEqual(['b', 'c', 'x'])
  })

  it.each<[string, Monitor, boolean]>([
    ['a result of a healthy one', up('b'), false],
    ['a healthy one that is not loaded', up('q'), false],
    ['one that is suspected', { ...up('b'), decision: 'suspected' }, true],
    ['a new one', { ...up('q'), decision: 'pending' }, true],
    ['one whose maintenance has begun', { ...up('b'), maintenance: { id: 'w1', ends_at: null } }, true],
  ])('%s: are they recounted?', (_, resource, expected) => {
    expect(changesCounts(play(first), { kind: 'monitor', resource })).toBe(expected)
  })

  it('detects from the counts that the list is out of date', () => {
    const down = { ...up('d'), decision: 'down' as const }
    const counted = (state: State, monitors: Monitor[]) => ({
      ...state,
      counts: countsOf(monitors, [], nightMs),
    })
    const shown = play(loaded({ monitors: [down, up('b')], next: 'more' }))
    expect(isOutdated(shown, nightMs)).toBe(false)
    expect(isOutdated(counted(shown, [up('b')]), nightMs)).toBe(true)
    expect(isOutdated(counted(shown, [down, { ...down, id: 'e' }]), nightMs)).toBe(true)
    expect(isOutdated(counted(play(loaded({ monitors: [up('a'), up('b')] })), [up('a')]), nightMs)).toBe(true)
    const maintained = { ...down, maintenance: { id: 'w1', ends_at: null } }
    expect(isOutdated(counted(shown, [maintained, up('b')]), nightMs)).toBe(true)
  })
})

describe('results', () => {
  it('are merged by id, in time order, within their limit', () => {
    const merged = mergeResults(
      [sampleResult({ id: 'b', sent_at: at(5) })],
      [sampleResult({ id: 'a', sent_at: at(50) }), lost({ id: 'b', sent_at: at(5) })],
    )
    expect(merged.map(({ id, outcome }) => `${id} ${outcome}`)).toEqual(['a ok', 'b timeout'])
    const many = Array.from({ length: resultsPerMonitorMax + 1 }, (_, index) =>
      sampleResult({ id: `${index}`, sent_at: at(index) }),
    )
    expect(mergeResults([], many)).toHaveLength(resultsPerMonitorMax)
  })
})

describe('sort orders', () => {
  it('put the worst first', () => {
    const monitors = [
      sampleMonitor({ id: '1', decision: 'up' }),
      sampleMonitor({ id: '2', decision: 'down' }),
      sampleMonitor({ id: '3', decision: 'slow' }),
    ]
    expect(monitorsInOrder(monitors).map(({ decision }) => decision)).toEqual(['down', 'slow', 'up'])
  })
  it('put the newest first', () => {
    const state = play(
      loaded({
        incidents: [
          sampleIncident(),
          sampleIncident({ id: 'i2', opened_at: at(1) }),
          sampleIncident({ id: 'i3', resolved_at: at(2) }),
        ],
      }),
    )
    expect(openIncidents(state, nightMs).map(({ id }) => id)).toEqual(['i2', 'i1'])
    expect(
      notificationsInOrder([
        sampleNotification(),
        sampleNotification({ id: 's2', accepted_at: null, first_due_at: at(5) }),
      ]).map(({ id }) => id),
    ).toEqual(['s2', 's1'])
  })
  it('find monitors by every word of a search', () => {
    const sydney = sampleMonitor({ id: 'm2', name: 'Sydney', customer_name: 'Acme', decision: 'down' })
    const monitors = [sampleMonitor({ name: 'Perth' }), sydney]
    const state = play(loaded({ monitors, incidents: [sampleIncident({ monitor_id: 'm2' })] }))
    const found = (search: string, standing: MonitorQuery['standing'] = null) =>
      searchMonitors(state, { search, standing }, nightMs).map(({ name }) => name)
    expect(found('')).toEqual(['Sydney', 'Perth'])
    expect(found('acme DOWN')).toEqual(['Sydney'])
    expect(found(' <Scout@Example.com.> perth')).toEqual(['Perth'])
    expect(found('#k7qx')).toEqual(['Sydney'])
    expect(found('', 'up')).toEqual(['Perth'])
  })
})
