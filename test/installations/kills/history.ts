/**
 * What a run has observed from the outside, and interval arithmetic on it. All times are ms of this machine's
 * clock.
 */

export type Interval = { fromMs: number; toMs: number }

/** One run of a process: when it started, became ready and ended. */
export type Life = { startedMs: number; readyMs: number | null; endedMs: number | null }

export type PolicyStep = { after_s: number }
export type Policy = { steps: readonly PolicyStep[]; repeat: number }

export type WatchedMonitor = {
  id: string
  name: string
  /** The name of the mail system that it watches. */
  system: string
  periodMs: number
  /** The maximum time to alert, as the API shows it. */
  boundMs: number
  policy: Policy
}

/** A result that a coordinator acknowledged on the wire. */
export type Acknowledged = { id: string; monitorId: string; atMs: number }

export type SeenResult = {
  id: string
  monitorId: string
  probeId: string
  cause: string
  slotMs: number | null
  outcome: string
}

export type IncidentEvent = {
  type: string
  atMs: number
  detail: { step?: number; round?: number } & Record<string, unknown>
}

export type SeenIncident = {
  id: string
  monitorId: string
  code: string
  kind: 'down' | 'unconfirmed'
  sinceMs: number
  openedMs: number
  resolvedMs: number | null
  /** It may continue the escalation of the incident before it, and its recovery notification waits. */
  flapping: boolean
  events: readonly IncidentEvent[]
}

export type SeenNotification = {
  id: string
  incidentId: string
  kind: string
  step: number
  round: number
  to: string
  state: string
  /** When the row was written. */
  writtenMs: number
}

/** One request at the SMS gateway. */
export type Sms = {
  atMs: number
  pageId: string
  to: string
  text: string
  behaviour: 'accept' | 'accept-then-hang' | 'refuse'
  /** Whether the SMS would have reached the phone. */
  sent: boolean
}

/** One request at the webhook receiver. `taken`: it did not answer with an error. */
export type Hook = { id: string; type: string; incidentId: string; taken: boolean }

export type History = {
  endedMs: number
  coordinators: Readonly<Record<string, readonly Life[]>>
  database: readonly Life[]
  /** By probe id. */
  probes: Readonly<Record<string, readonly Life[]>>
  monitors: readonly WatchedMonitor[]
  /** By mail system: when its mail failed. */
  outages: Readonly<Record<string, readonly Interval[]>>
  acknowledged: readonly Acknowledged[]
  /** Records that a coordinator rejected permanently. */
  refused: readonly { id: string; code: string; detail: string }[]
  /** In the order of the API response, so that duplicates show. */
  results: readonly SeenResult[]
  incidents: readonly SeenIncident[]
  /** SMS notifications only. */
  pages: readonly SeenNotification[]
  sms: readonly Sms[]
  hooks: readonly Hook[]
  /** Processes that exited without being killed. */
  unexpectedEnds: readonly string[]
}

export const repeatMark = '(repeat) '
export const isRepeat = (sms: Sms): boolean => sms.text.startsWith(repeatMark)

/** The interval from ready to exit, for each run of the process. */
export const readyTimes = (lives: readonly Life[], endMs: number): Interval[] =>
  lives.flatMap(({ readyMs, endedMs }) =>
    readyMs === null ? [] : [{ fromMs: readyMs, toMs: endedMs ?? endMs }],
  )

/** Merges intervals that overlap or touch. */
export function union(intervals: readonly Interval[]): Interval[] {
  const merged: Interval[] = []
  for (const next of intervals.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = merged.at(-1)
    if (last !== undefined && next.fromMs <= last.toMs) last.toMs = Math.max(last.toMs, next.toMs)
    else merged.push({ ...next })
  }
  return merged
}

export function intersect(some: readonly Interval[], others: readonly Interval[]): Interval[] {
  return union(
    some.flatMap((one) =>
      others.flatMap((other) => {
        const fromMs = Math.max(one.fromMs, other.fromMs)
        const toMs = Math.min(one.toMs, other.toMs)
        return fromMs < toMs ? [{ fromMs, toMs }] : []
      }),
    ),
  )
}

/** The gaps between the intervals. */
export const gaps = (intervals: readonly Interval[]): Interval[] =>
  intervals
    .slice(1)
    .map((next, index) => ({ fromMs: intervals[index]?.toMs ?? next.fromMs, toMs: next.fromMs }))

/** When a coordinator and the database were both ready, so that due work had to be done. */
export function serviceTimes({ coordinators, database, endedMs }: History): Interval[] {
  const anyCoordinator = union(Object.values(coordinators).flatMap((lives) => readyTimes(lives, endedMs)))
  return intersect(anyCoordinator, union(readyTimes(database, endedMs)))
}

/**
 * The longest uninterrupted period of service between the two times, in which due work could have been done.
 */
export const longestServed = (service: readonly Interval[], fromMs: number, toMs: number): number =>
  Math.max(0, ...intersect(service, [{ fromMs, toMs }]).map((piece) => piece.toMs - piece.fromMs))

export const totalWithin = (intervals: readonly Interval[], fromMs: number, toMs: number): number =>
  intersect(intervals, [{ fromMs, toMs }]).reduce((sum, piece) => sum + piece.toMs - piece.fromMs, 0)

/** The share of time with service, from when service first began to the end of the run. */
export function servedShare(history: History): number {
  const service = serviceTimes(history)
  const fromMs = service[0]?.fromMs ?? 0
  return totalWithin(service, fromMs, history.endedMs) / (history.endedMs - fromMs)
}

export const overlaps = (interval: Interval, fromMs: number, toMs: number): boolean =>
  interval.fromMs <= toMs && interval.toMs >= fromMs

/** The value below which this share of the values lies; null if there are none. */
export function quantile(values: readonly number[], share: number): number | null {
  const sorted = values.toSorted((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? null
}
