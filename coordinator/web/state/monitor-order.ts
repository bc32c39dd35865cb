import type { Monitor } from '../api/resources.ts'
import { uptimeOf } from '../text/availability.ts'
import { groupKey } from './select.ts'
import { readSorting, sortedBy } from './sorting.ts'
import type { Summaries } from './summaries.ts'

export const sortColumns = ['name', 'customer', 'status', 'uptime', 'latency'] as const
export type SortColumn = (typeof sortColumns)[number]
export type Order = { column: SortColumn; isReversed: boolean }

export const readOrder = (text = ''): Order => readSorting(text, sortColumns, 'status')

/** The median round-trip time of the locations' latest tests. Null if none passed. */
export function latencyOf({ verdicts, pause }: Monitor): number | null {
  if (pause) return null
  const times = verdicts.flatMap(({ rtt_ms }) => rtt_ms ?? []).sort((a, b) => a - b)
  return times[Math.floor(times.length / 2)] ?? null
}

const { compare } = new Intl.Collator('en', { numeric: true })

/** `monitors` must be sorted worst first. Monitors without a value come last in both directions. */
function inOrder(
  monitors: readonly Monitor[],
  { column, isReversed }: Order,
  summaries: Summaries,
): readonly Monitor[] {
  const sign = isReversed ? -1 : 1
  if (column === 'status') return isReversed ? monitors.toReversed() : monitors
  if (column === 'name') return sortedBy(monitors, ({ name }) => name, isReversed)
  if (column === 'customer')
    return monitors.toSorted(
      (a, b) => sign * (compare(a.customer_name, b.customer_name) || compare(a.group, b.group)),
    )
  const figureOf = column === 'latency' ? latencyOf : ({ id }: Monitor) => uptimeOf(summaries.get(id)?.uptime)
  return sortedBy(monitors, figureOf, isReversed)
}

/** By status, a group goes where its worst monitor is. Any other order is kept, and may split a group. */
export function inGroups(monitors: readonly Monitor[], order: Order, summaries: Summaries): Monitor[][] {
  const sorted = inOrder(monitors, order, summaries)
  if (order.column === 'status') return [...Map.groupBy(sorted, groupKey).values()]
  const runs: Monitor[][] = []
  for (const monitor of sorted) {
    const run = runs.at(-1)
    if (run?.[0] && groupKey(run[0]) === groupKey(monitor)) run.push(monitor)
    else runs.push([monitor])
  }
  return runs
}
