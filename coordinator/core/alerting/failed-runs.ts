/**
 * A run covers whole groups, so one subject that makes the engine throw would silence all others at its
 * server. Several messages about one group are better than none.
 */
import type { Groupable } from './groups.ts'

/** `has_failed`: the latest run for it threw. */
export type LiveSubject = Groupable & { customer_id: string; has_failed: boolean }

/**
 * The subjects that a run may cover. `isIsolated`: it has just thrown with the whole groups, and it is not
 * known yet because of which subject. Those that are left out get an edit in a run of their own.
 */
export function withoutSuspects(
  live: readonly LiveSubject[],
  requestedIds: ReadonlySet<string>,
  isIsolated: boolean,
): LiveSubject[] {
  // The outages of a flapping monitor only make sense together.
  const monitors = new Set(live.flatMap(({ id, monitor_id }) => (requestedIds.has(id) ? monitor_id : [])))
  return live.filter(({ monitor_id, has_failed }) => monitors.has(monitor_id) || !(isIsolated || has_failed))
}
