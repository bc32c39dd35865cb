/** An outage stays on a status page under the name of its time, whatever becomes of its monitor. */
import { dayMs } from '../../../../common/durations.ts'
import type { Span } from '../../../core/time/spans.ts'
import { daysShown } from './days.ts'

export type Listing = { monitor_id: string; name: string }
/** It ended when the monitor was renamed on the page, taken off it or deleted. */
export type FormerListing = Listing & { until_ms: number }

/** Each adds a monitor's past to the work for the page. */
const formerMax = 100

/** Oldest first. Nobody sees an unpublished page, so its edits leave no trace, and can repair a mistake. */
export function formerListingsAfter(
  former: readonly FormerListing[],
  before: { published: boolean; monitors: readonly Listing[] },
  after: readonly Listing[],
  nowMs: number,
): FormerListing[] {
  const isKept = (old: Listing) =>
    after.some((one) => one.monitor_id === old.monitor_id && one.name === old.name)
  const ended = before.published ? before.monitors.filter((old) => !isKept(old)) : []
  return [...former, ...ended.map((listing) => ({ ...listing, until_ms: nowMs }))]
    .filter(({ until_ms }) => until_ms > nowMs - (daysShown + 1) * dayMs)
    .slice(-formerMax)
}

/** `name` is null if the monitor is no longer on the page. `former` is sorted oldest first. */
export type Listed = { name: string | null; former?: readonly FormerListing[] }

/** An outage has the name at its end. For visitors it ends, without a recovery, when its monitor leaves. */
export function asListed<T extends Span & { isClosed: boolean }>(
  outage: T,
  { name, former = [] }: Listed,
): (T & { name: string })[] {
  const atEnd = former.find(({ until_ms }) => until_ms >= outage.end_ms)?.name ?? name
  if (atEnd !== null) return [{ ...outage, name: atEnd }]
  const last = former.at(-1)
  if (last === undefined || last.until_ms <= outage.start_ms) return []
  return [{ ...outage, name: last.name, end_ms: last.until_ms, isClosed: true }]
}
