/** The incidents, notices and planned maintenance of a status page, under the monitors' public names. */
import { dayMs, isoTime } from '../../../../common/durations.ts'
import { downtimesOf, isClosed } from '../../../core/history/downtimes.ts'
import type { Past } from '../../../core/history/gaps.ts'
import { groupOverlapping, outageOf } from '../../../core/history/outage.ts'
import { type MaintenanceWindow, nextOccurrence } from '../../../core/monitors/maintenance.ts'
import { type Span, without } from '../../../core/time/spans.ts'
import { asListed, type Listed } from './listings.ts'
import { noticesOf, type Update } from './updates.ts'

export const incidentsShownMax = 50
export const maintenanceAheadDays = 30
export const maintenanceShownMax = 10

type Shown = Listed & { past: Past & { recorded?: Past } }
type Named = { name: string; windows: readonly MaintenanceWindow[] }
/** `end_ms` is infinite while it lasts. */
type Event = Span & {
  kind: 'outage' | 'notice'
  title: string
  monitors: string[]
  is_closed: boolean
  is_upper_bound: boolean
  updates: readonly Update[]
}

/** Ongoing incidents come first, then the newest. `updates` is sorted oldest first. */
export function publicIncidents(monitors: readonly Shown[], updates: readonly Update[], period: Span) {
  const isOver = ({ end_ms }: Span) => Number.isFinite(end_ms)
  return [...detected(monitors, updates, period.end_ms), ...noticesOf(updates).map(asNotice)]
    .filter(({ end_ms }) => end_ms >= period.start_ms)
    .toSorted((a, b) => Number(isOver(a)) - Number(isOver(b)) || b.start_ms - a.start_ms)
    .slice(0, incidentsShownMax)
    .map((event) => ({
      kind: event.kind,
      title: event.title,
      monitors: event.monitors,
      started_at: isoTime(event.start_ms),
      ended_at: isOver(event) ? isoTime(event.end_ms) : null,
      closed: isOver(event) && event.is_closed,
      is_upper_bound: event.is_upper_bound,
      updates: event.updates
        .toSorted((a, b) => b.created_at - a.created_at)
        .map(({ created_at, state, text }) => ({ at: isoTime(created_at), state, text })),
    }))
}

function asNotice(updates: readonly Update[]): Event {
  const first = updates[0]
  const last = updates.at(-1)
  return {
    kind: 'notice',
    title: first?.title ?? '',
    monitors: [],
    is_closed: false,
    is_upper_bound: false,
    start_ms: first?.created_at ?? 0,
    end_ms: last?.state === 'resolved' ? last.created_at : Number.POSITIVE_INFINITY,
    updates,
  }
}

/** The outages, and the incidents in which no test failed or that were corrected to none. */
function partsOf({ incidents, failures, lost, recorded }: Shown['past']) {
  const outages = downtimesOf(incidents, failures, lost).filter((one) => one.incidents.length > 0)
  const joined = new Set(outages.flatMap((one) => one.incidents.map(({ id }) => id)))
  const others = (recorded?.incidents ?? incidents).filter(({ id }) => !joined.has(id))
  return [
    ...outages.map((one) => ({ ...one, hasFailed: true })),
    ...others.map((one) => ({ times: { ...one, last_good_ms: null }, incidents: [one], hasFailed: false })),
  ]
}

/** A failing server takes several monitors down with it, so overlapping incidents are shown as one. */
function detected(monitors: readonly Shown[], updates: readonly Update[], nowMs: number): Event[] {
  const written = Map.groupBy(updates, ({ incident_id }) => incident_id)
  const byMonitor = monitors.map(({ past, ...listed }) =>
    partsOf(past).flatMap((downtime) => {
      const { times, incidents, hasFailed } = downtime
      const { start_ms, is_upper_bound, ...outage } = outageOf(times)
      const end_ms = outage.end_ms ?? Number.POSITIVE_INFINITY
      // From the first failed test, because the last passed one usually lies before the maintenance.
      const soFar = {
        start_ms: times.since_ms,
        end_ms: Math.max(Math.min(end_ms, nowMs), times.since_ms + 1),
      }
      const isOutage = hasFailed && without([soFar], past.maintenance).length > 0
      const updates = incidents.flatMap(({ id }) => written.get(id) ?? [])
      const isConfirmed = isOutage && incidents.some(({ kind }) => kind === 'down')
      const part = { start_ms, end_ms, isOutage, isConfirmed, is_upper_bound, updates }
      // An incident that was planned, or that was no outage, is shown only if it has an update.
      return isOutage || updates.length > 0 ? asListed({ ...part, isClosed: isClosed(downtime) }, listed) : []
    }),
  )
  return groupOverlapping(byMonitor).map((own) => {
    // Not in the order of the page, which an edit changes.
    const inOrder = own.toSorted((a, b) => a.start_ms - b.start_ms || a.name.localeCompare(b.name))
    const names = [...new Set(inOrder.map(({ name }) => name))]
    const isOutage = own.some((part) => part.isOutage)
    const word = own.some((part) => part.isConfirmed) ? 'Outage' : isOutage ? 'Possible outage' : 'Notice'
    const subject = names.length === 1 ? names[0] : `${names.length} services`
    return {
      kind: isOutage ? 'outage' : 'notice',
      title: `${word}: ${subject}`,
      monitors: names,
      // A monitor's later incident shows what became of its earlier one.
      is_closed: names.some((name) => own.findLast((part) => part.name === name)?.isClosed),
      is_upper_bound: own.every((part) => part.is_upper_bound),
      start_ms: Math.min(...own.map(({ start_ms }) => start_ms)),
      end_ms: Math.max(...own.map(({ end_ms }) => end_ms)),
      updates: own.flatMap((part) => part.updates),
    }
  })
}

/** The current or next occurrence of each window, soonest first. */
export function plannedMaintenance(monitors: readonly Named[], nowMs: number) {
  const windows = new Map(monitors.flatMap((monitor) => monitor.windows.map((one) => [one.id, one] as const)))
  return [...windows.values()]
    .flatMap((window) => {
      const next = nextOccurrence(window, nowMs)
      const isNear = next !== null && next.start_ms < nowMs + maintenanceAheadDays * dayMs
      return isNear ? [{ ...next, window }] : []
    })
    .toSorted((a, b) => a.start_ms - b.start_ms)
    .slice(0, maintenanceShownMax)
    .map(({ start_ms, end_ms, window }) => ({
      starts_at: isoTime(start_ms),
      ends_at: isoTime(end_ms),
      announced_at: isoTime(window.valid_from_ms),
      monitors: monitors
        .filter((one) => one.windows.some(({ id }) => id === window.id))
        .map(({ name }) => name),
    }))
}
