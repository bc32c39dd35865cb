/** The reducer for the dashboard's state. Pure. */

import type { Incident, Monitor, Result } from '../api/resources.ts'
import { endedAnnouncement, incidentAnnouncements } from '../text/incidents.ts'
import { isUp } from './select.ts'
import type { Action, Announcement, Link, Snapshot, State, StreamEvent } from './state.ts'
import { withSummaries, withTest } from './summaries.ts'

/** Enough for a day of tests every five seconds from one location. Older results are dropped. */
export const resultsPerMonitorMax = 17_280
/** Older notifications are dropped. The incident view loads its own. */
export const notificationsMax = 200
/** A full load drops the others. A view that shows one loads it again. */
export const endedIncidentsMax = 200

export const reduce = (state: State, action: Action): State => withoutDeleted(applyAction(state, action))

/** Runs after every action, because an in-flight event or response may still contain a deleted monitor. */
function withoutDeleted(state: State): State {
  const { deleted, monitors } = state
  if (deleted.size === 0) return state
  const kept = [...monitors.values()].filter((one) => !deleted.has(one.id) && !deleted.has(one.customer_id))
  return kept.length === monitors.size ? state : { ...state, monitors: byId(kept) }
}

/** An answer that was read before an edit may arrive after it, with the old target's status. */
const isBeforeEdit = ({ monitors }: State, { id, edit_generation }: Monitor): boolean =>
  edit_generation < (monitors.get(id)?.edit_generation ?? 0)

function applyAction(state: State, action: Action): State {
  switch (action.type) {
    case 'connecting':
      return { ...state, link: { state: 'connecting', liveAtMs: state.link.liveAtMs } }
    case 'load_started':
      return { ...state, duringLoad: [] }
    case 'load_failed':
      return { ...state, duringLoad: null }
    case 'loaded':
      return applySnapshot(state, action.snapshot)
    case 'live':
      return { ...state, link: { state: 'live', liveAtMs: action.nowMs } }
    case 'lost':
      return {
        ...state,
        duringLoad: null,
        link: {
          state: 'lost',
          liveAtMs: state.link.liveAtMs,
          retryAtMs: action.retryAtMs,
          sentence: action.sentence,
        },
      }
    case 'events':
      return applyEvents(state, action.events, action.nowMs)
    case 'counted':
      return { ...state, counts: action.counts, link: stillLive(state.link, action.nowMs) }
    case 'list_continued': {
      const { monitors, next } = action.page
      const listed = { ids: new Set([...state.listed.ids, ...monitors.map(({ id }) => id)]), next }
      return { ...applyAction(state, { type: 'monitors_loaded', monitors }), listed }
    }
    case 'monitors_loaded':
      return {
        ...state,
        monitors: withAll(
          state.monitors,
          action.monitors.filter((one) => !isBeforeEdit(state, one)),
        ),
        summaries: withSummaries(state, action.monitors),
      }
    case 'summaries_loaded':
      return { ...state, summaries: withSummaries(state, action.monitors) }
    case 'deleted':
      return { ...state, deleted: new Set(state.deleted).add(action.id) }
    case 'results_loaded':
      return { ...state, results: withResults(state.results, action.monitorId, action.results) }
    case 'page_left':
      return state.results.size === 0 ? state : { ...state, results: new Map() }
    case 'incidents_loaded':
      return { ...state, incidents: withAll(state.incidents, action.incidents) }
    case 'notifications_loaded':
      return { ...state, notifications: withAll(state.notifications, action.notifications) }
  }
}

/** Replaces the old snapshot, then replays the events that arrived during the load, as they may be newer. */
function applySnapshot(state: State, snapshot: Snapshot): State {
  const { monitors, next } = snapshot.list
  const known = withFewEnded(state.incidents)
  const before = state.loaded ? known : null
  const loaded: State = {
    ...state,
    loaded: true,
    loads: state.loads + 1,
    counts: snapshot.counts,
    monitors: byId(monitors),
    summaries: withSummaries({ ...state, loads: state.loads + 1 }, monitors),
    listed: { ids: new Set(monitors.map(({ id }) => id)), next },
    incidents: withAll(withoutEnded(known, snapshot.open), snapshot.open.incidents),
    moreOpen: !snapshot.open.complete,
    warnings: new Map(),
    notifications: newestNotifications(withAll(state.notifications, snapshot.notifications)),
    probes: snapshot.probes === null ? null : byId(snapshot.probes),
    duringLoad: null,
    lastResultAtMs: newest(
      state.lastResultAtMs,
      monitors.flatMap((monitor) => monitor.verdicts.map((verdict) => verdict.at)),
    ),
  }
  const current = (state.duringLoad ?? []).reduce(applyEvent, loaded)
  return { ...current, announcement: announce(state.announcement, before, current.incidents) }
}

const stillLive = (link: Link, nowMs: number): Link =>
  link.state === 'live' ? { state: 'live', liveAtMs: nowMs } : link

function applyEvents(state: State, events: readonly StreamEvent[], nowMs: number): State {
  if (events.length === 0) return state
  const applied = events.reduce(applyEvent, state)
  return {
    ...applied,
    duringLoad: state.duringLoad === null ? null : [...state.duringLoad, ...events],
    link: stillLive(applied.link, nowMs),
    announcement: announce(state.announcement, state.loaded ? state.incidents : null, applied.incidents),
  }
}

function applyEvent(state: State, event: StreamEvent): State {
  switch (event.kind) {
    case 'result':
      return applyResult(state, event.resource)
    case 'monitor':
      return applyMonitor(state, event.resource)
    case 'incident':
      return { ...state, incidents: withOne(state.incidents, event.resource) }
    case 'finding':
    case 'server_finding':
    case 'installation_warning':
      return { ...state, warnings: withOne(state.warnings, event.resource) }
    case 'page':
      return { ...state, notifications: newestNotifications(withOne(state.notifications, event.resource)) }
    case 'probe':
      return { ...state, probes: withOne(state.probes ?? new Map(), event.resource) }
  }
}

/**
 * Ignores a monitor that is up and not loaded, or thousands would accumulate here. If the whole list is
 * loaded, though, the monitor must be new and is added.
 */
function applyMonitor(state: State, monitor: Monitor): State {
  const { ids, next } = state.listed
  if (isBeforeEdit(state, monitor)) return state
  if (isUp(monitor) && next !== null && !state.monitors.has(monitor.id)) return state
  const listed =
    next === null && !ids.has(monitor.id) ? { ids: new Set(ids).add(monitor.id), next } : state.listed
  return { ...state, monitors: withOne(state.monitors, monitor), listed }
}

/**
 * Drops incidents that ended while the dashboard was disconnected. A view that shows one reloads it.
 * Incidents older than the loaded ones are kept, because they may still be open.
 */
function withoutEnded(
  known: State['incidents'],
  { incidents, complete }: Snapshot['open'],
): State['incidents'] {
  const open = new Set(incidents.map(({ id }) => id))
  const oldest = incidents.at(-1)?.id ?? ''
  const hasEnded = ({ id, resolved_at }: Incident) =>
    resolved_at === null && !open.has(id) && (complete || id > oldest)
  return new Map([...known].filter(([, incident]) => !hasEnded(incident)))
}

function withFewEnded(known: State['incidents']): State['incidents'] {
  const ended = [...known.values()].filter(({ resolved_at }) => resolved_at !== null)
  const dropped = new Set(ended.slice(0, -endedIncidentsMax))
  return byId([...known.values()].filter((incident) => !dropped.has(incident)))
}

function applyResult(state: State, result: Result): State {
  const watched = state.results.has(result.monitor_id)
  return {
    ...state,
    monitors: withReturn(withoutOverdue(state.monitors, result), result),
    summaries: withTest(state.summaries, result),
    results: watched ? withResults(state.results, result.monitor_id, [result]) : state.results,
    lastResultAtMs: newest(state.lastResultAtMs, [result.returned_at ?? result.sent_at ?? result.started_at]),
  }
}

/** A location stops awaiting an overdue reply when that test or a later one ends. */
function withoutOverdue(monitors: State['monitors'], result: Result): State['monitors'] {
  const monitor = monitors.get(result.monitor_id)
  const isOver = ({ probe_id, overdue_since }: Monitor['verdicts'][number]) =>
    probe_id === result.probe_id && overdue_since !== null && overdue_since <= result.started_at
  if (!monitor?.verdicts.some(isOver)) return monitors
  const verdicts = monitor.verdicts.map((known) =>
    isOver(known) ? { ...known, overdue_since: null } : known,
  )
  return withOne(monitors, { ...monitor, verdicts })
}

/**
 * A returned message determines its location's verdict (core/evaluation/verdict.ts). The verdict is updated
 * here, because the coordinator sends a monitor event only when the status changes. Failures are not applied,
 * because only the coordinator can tell whether they count.
 */
function withReturn(monitors: State['monitors'], result: Result): State['monitors'] {
  const monitor = monitors.get(result.monitor_id)
  const at = result.returned_at
  if (monitor === undefined || at === null || (result.outcome !== 'ok' && result.outcome !== 'slow'))
    return monitors
  const verdict = result.outcome === 'ok' ? ('pass' as const) : ('slow' as const)
  const reason = result.outcome === 'ok' ? 'returned' : 'returned_slow'
  const verdicts = monitor.verdicts.map((known) =>
    known.probe_id === result.probe_id && (known.at === null || Date.parse(known.at) < Date.parse(at))
      ? { ...known, verdict, reason, at, rtt_ms: result.rtt_ms, offline: false }
      : known,
  )
  return withOne(monitors, { ...monitor, verdicts })
}

/** The time at which a result is shown: when its message was sent, or else when the test began. */
export const resultTimeMs = (result: Result): number => Date.parse(result.sent_at ?? result.started_at)

/** Adds or replaces results by id, in order of time, and drops the oldest beyond the limit. */
export function mergeResults(known: readonly Result[], added: readonly Result[]): readonly Result[] {
  const merged = new Map(known.map((result) => [result.id, result]))
  for (const result of added) merged.set(result.id, result)
  return [...merged.values()].sort((a, b) => resultTimeMs(a) - resultTimeMs(b)).slice(-resultsPerMonitorMax)
}

function withResults(all: State['results'], monitorId: string, added: readonly Result[]): State['results'] {
  return new Map(all).set(monitorId, mergeResults(all.get(monitorId) ?? [], added))
}

type Identified = { id: string }
const byId = <T extends Identified>(items: readonly T[]): ReadonlyMap<string, T> =>
  new Map(items.map((item) => [item.id, item]))
const withOne = <T extends Identified>(all: ReadonlyMap<string, T>, item: T) =>
  new Map(all).set(item.id, item)
const withAll = <T extends Identified>(all: ReadonlyMap<string, T>, items: readonly T[]) =>
  new Map([...all, ...byId(items)])

function newestNotifications<T extends { due_at: string }>(
  notifications: Map<string, T>,
): ReadonlyMap<string, T> {
  if (notifications.size <= notificationsMax) return notifications
  return new Map(
    [...notifications].sort(([, a], [, b]) => b.due_at.localeCompare(a.due_at)).slice(0, notificationsMax),
  )
}

function newest(knownMs: number | null, times: readonly (string | null)[]): number | null {
  return times.reduce<number | null>((latestMs, time) => {
    const timeMs = time === null ? Number.NaN : Date.parse(time)
    return Number.isNaN(timeMs) || (latestMs !== null && latestMs >= timeMs) ? latestMs : timeMs
  }, knownMs)
}

/** Announces incidents that opened, were acknowledged or ended. `before` is null for the first snapshot. */
function announce(
  last: Announcement,
  before: ReadonlyMap<string, Incident> | null,
  after: ReadonlyMap<string, Incident>,
): Announcement {
  if (before === null || before === after) return last
  const news = [
    ...[...before.values()].flatMap((incident) =>
      after.has(incident.id) ? [] : [endedAnnouncement(incident)],
    ),
    ...[...after.values()].flatMap((incident) => incidentAnnouncements(before.get(incident.id), incident)),
  ]
  return news.length === 0 ? last : { serial: last.serial + 1, text: news.join(' ') }
}
