/** Which windows cover which monitor, without going through all windows again for each monitor. */
import { type Maintenance, type MaintenanceWindow, maintenanceLookup } from './maintenance.ts'

/** `monitor_ids` null: all monitors of the customer. */
export type CoveringWindow = MaintenanceWindow & { customer_id: string; monitor_ids: string[] | null }
type Monitor = { customer_id: string; id: string }

/** Applies `compute` to a monitor's windows, cached for monitors with the same ones. */
export function byCoverage<W extends CoveringWindow, T>(
  windows: readonly W[],
  compute: (covering: W[], customerId: string) => T,
): (monitor: Monitor) => T {
  const indexesById = new Map<string, number[]>()
  for (const [index, { customer_id, monitor_ids }] of windows.entries())
    for (const id of monitor_ids ?? [customer_id]) {
      if (!indexesById.has(id)) indexesById.set(id, [])
      indexesById.get(id)?.push(index)
    }
  const known = new Map<string, T>()
  return ({ customer_id, id }) => {
    const own = indexesById.get(id) ?? []
    const key = `${customer_id} ${own.join()}`
    if (!known.has(key)) {
      const covering = [...(indexesById.get(customer_id) ?? []), ...own].flatMap(
        (index) => windows[index] ?? [],
      )
      known.set(key, compute(covering, customer_id))
    }
    return known.get(key) as T
  }
}

export function maintenanceByMonitor(
  windows: readonly CoveringWindow[],
  atMs: number,
): (monitor: Monitor) => Maintenance | null {
  const ofCustomers = Map.groupBy(windows, ({ customer_id }) => customer_id)
  const lookups = new Map([...ofCustomers].map(([id, own]) => [id, maintenanceLookup(own, atMs)]))
  return byCoverage(windows, (covering, customerId) => {
    const selected = new Set(covering)
    return lookups.get(customerId)?.((window) => selected.has(window)) ?? null
  })
}
