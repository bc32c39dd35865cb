import type {
  Counts,
  Incident,
  ListedMonitor,
  Monitor,
  Notification,
  Probe,
  Result,
  Warning,
} from '../api/resources.ts'
import type { Summaries } from './summaries.ts'

export type StreamEvent =
  | { kind: 'result'; resource: Result }
  | { kind: 'monitor'; resource: Monitor }
  | { kind: 'incident'; resource: Incident }
  | { kind: 'finding' | 'server_finding' | 'installation_warning'; resource: Warning }
  | { kind: 'page'; resource: Notification }
  | { kind: 'probe'; resource: Probe }

/** The connection to the coordinator. `liveAtMs` is when the state was last known to be current. */
export type Link =
  | { state: 'connecting'; liveAtMs: number | null }
  | { state: 'live'; liveAtMs: number }
  | { state: 'lost'; liveAtMs: number | null; retryAtMs: number; sentence: string }

/** A page of monitors, worst first; `next` is the cursor of the next page, null at the end. */
export type MonitorPage = { monitors: ListedMonitor[]; next: string | null }

export type Snapshot = {
  counts: Counts
  list: MonitorPage
  /** The open incidents, newest first. */
  open: { incidents: Incident[]; complete: boolean }
  notifications: Notification[]
  /** null if this key may not see the probes. */
  probes: Probe[] | null
}

export type Announcement = { serial: number; text: string }

export type State = {
  link: Link
  loaded: boolean
  /** Counts full loads. Results may have been missed before each one, so views reload theirs. */
  loads: number
  /** The coordinator's counts over all monitors, including those that are not loaded. */
  counts: Counts
  /** Monitors that were loaded or arrived as events, by id. */
  monitors: ReadonlyMap<string, Monitor>
  summaries: Summaries
  /** How much of the list of all monitors is loaded, worst first. */
  listed: { ids: ReadonlySet<string>; next: string | null }
  /** The ids of the resources deleted from this browser tab. */
  deleted: ReadonlySet<string>
  incidents: ReadonlyMap<string, Incident>
  moreOpen: boolean
  /** Warnings that have changed since the last complete load. Views load the others themselves. */
  warnings: ReadonlyMap<string, Warning>
  notifications: ReadonlyMap<string, Notification>
  probes: ReadonlyMap<string, Probe> | null
  /** Results by monitor, oldest first; only for monitors that a view of this page asked for. */
  results: ReadonlyMap<string, readonly Result[]>
  /** Events that arrived during a load, which may be newer than its snapshot. Null between loads. */
  duringLoad: readonly StreamEvent[] | null
  lastResultAtMs: number | null
  announcement: Announcement
}

export type Action =
  | { type: 'connecting' }
  | { type: 'load_started' }
  | { type: 'load_failed' }
  | { type: 'loaded'; snapshot: Snapshot }
  | { type: 'live'; nowMs: number }
  | { type: 'lost'; retryAtMs: number; sentence: string }
  | { type: 'events'; events: readonly StreamEvent[]; nowMs: number }
  | { type: 'counted'; counts: Counts; nowMs: number }
  | { type: 'list_continued'; page: MonitorPage }
  /** Monitors that a view loaded, whether or not they are in the list. */
  | { type: 'monitors_loaded'; monitors: readonly ListedMonitor[] }
  | { type: 'summaries_loaded'; monitors: readonly ListedMonitor[] }
  | { type: 'deleted'; id: string }
  | { type: 'results_loaded'; monitorId: string; results: readonly Result[] }
  | { type: 'page_left' }
  | { type: 'incidents_loaded'; incidents: readonly Incident[] }
  | { type: 'notifications_loaded'; notifications: readonly Notification[] }

export const initialState: State = {
  link: { state: 'connecting', liveAtMs: null },
  loaded: false,
  loads: 0,
  counts: { monitors: 0, standings: [] },
  monitors: new Map(),
  summaries: new Map(),
  listed: { ids: new Set(), next: null },
  deleted: new Set(),
  incidents: new Map(),
  moreOpen: false,
  warnings: new Map(),
  notifications: new Map(),
  probes: null,
  results: new Map(),
  duringLoad: null,
  lastResultAtMs: null,
  announcement: { serial: 0, text: '' },
}
