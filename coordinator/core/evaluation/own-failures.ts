/** A location that failed before and after a pass elsewhere has a problem of its own, until it passes. */

import type { Evidence } from './evidence.ts'
import { isPass } from './verdict.ts'

type Test = { probe_id: string; started_ms: number }
export type Pass = Test & { finished_ms: number }

/** A test that was still running at either failure may have waited the outage out. */
export const hasPassBetween = (first: Test, last: Test, passes: readonly Pass[]): boolean =>
  passes.some((pass) => pass.started_ms >= first.started_ms && pass.finished_ms < last.started_ms)

/**
 * Returns the other failures, oldest first. `known` and `last`: by probe, the start of its last own
 * failure. That is remembered, because the tests that showed it soon leave the evidence.
 */
export function withoutOwn<Failure extends Test>(
  failures: readonly Failure[],
  passes: readonly Pass[],
  known: Record<string, number>,
) {
  const ownPasses = (id: string) => passes.filter(({ probe_id }) => probe_id === id)
  const streakOf = ({ probe_id, started_ms }: Test) =>
    `${probe_id} ${ownPasses(probe_id).filter((pass) => pass.started_ms < started_ms).length}`
  const knownTests = Object.entries(known).map(([probe_id, started_ms]) => ({ probe_id, started_ms }))
  const ownStreaks = new Set(knownTests.map(streakOf))
  const sorted = failures.toSorted((a, b) => a.started_ms - b.started_ms)
  for (const [streak, [first, ...later]] of Map.groupBy(sorted, streakOf))
    if (first !== undefined && hasPassBetween(first, later.at(-1) ?? first, passes)) ownStreaks.add(streak)
  const { own = [], others = [] } = Object.groupBy(sorted, (one) =>
    ownStreaks.has(streakOf(one)) ? 'own' : 'others',
  )
  const last = { ...known }
  for (const { probe_id, started_ms } of own) last[probe_id] = Math.max(started_ms, last[probe_id] ?? 0)
  return { others, last }
}

/** A location is forgotten once it has passed, and its own failures have left the evidence. */
export function stillOwn(last: Record<string, number>, { locations }: Evidence): Record<string, number> {
  const kept = locations.flatMap(({ probe_id, tests }) => {
    const lastMs = last[probe_id]
    if (lastMs === undefined) return []
    const isOver =
      tests.some(({ outcome }) => isPass(outcome)) && tests.every(({ started_ms }) => started_ms > lastMs)
    return isOver ? [] : [[probe_id, lastMs] as const]
  })
  return Object.fromEntries(kept)
}
