/** Customers whose tests are skipped, or will be, at the hourly cap of a probe's relay. */

import { problemKinds } from '../../fleet/probe-problems/problem.ts'
import { capOf } from '../../monitors/quotas/relay-cap.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, some, step } from './item.ts'
import { problemsFor } from './probe-problems.ts'
import { shown } from './probes.ts'

export function relayCaps(facts: ReadinessFacts): ReadinessItem | null {
  const capped = problemsFor('relay_cap', facts).flatMap(({ probe }) =>
    probe.relay_cap === null ? [] : { probe, ...probe.relay_cap },
  )
  const over = [
    ...capped,
    ...facts.relay_loads.filter((load) => Math.floor(load.per_day) > capOf(load).per_day),
  ]
  const distinct = [...new Map(over.map((one) => [`${one.probe.id} ${one.customer.id}`, one])).values()]
  if (distinct.length === 0) return null
  const first = distinct.slice(0, shown)
  const names = first.map(
    ({ probe, customer, per_hour }) => `${customer.name} at ${probe.name} (${per_hour} an hour)`,
  )
  const warning = `The cap on relayed test messages is reached: ${some(names, distinct.length)}.`
  return item('relay_cap', capped.length > 0 ? 'failing' : 'warning', warning, {
    consequence: problemKinds.relay_capped.consequence,
    steps: [step(problemKinds.relay_capped.remedy, 'Setting', 'MAILSCOUT_RELAY_PER_HOUR=120')],
    concerns: {
      count: distinct.length,
      first: first.map(({ customer }) => ({ kind: 'customer', ...customer })),
    },
  })
}
