/** Customers whose tests are skipped, or will be, at the hourly cap of a probe's relay. */
import { capOf } from '../quotas/relay-cap.ts'
import { relayCapped } from '../warnings/kinds/probe/relay-capped.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, some, step } from './item.ts'
import { byName, probesWith } from './observed.ts'

const shown = 5

export function relayCaps(facts: ReadinessFacts): ReadinessItem | null {
  const capped = probesWith(relayCapped, facts)
    .toSorted(byName)
    .flatMap((probe) => (probe.relay_cap === null ? [] : { probe, ...probe.relay_cap }))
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
  return item('relay_cap', 'Relay cap', capped.length > 0 ? 'failing' : 'warning', warning, {
    consequence: 'Tests beyond the cap are skipped, so an outage is noticed late or not at all.',
    steps: [
      step('Give those round trips and mailbox checks longer intervals.'),
      step(
        "Or, if the account's provider allows more, raise the cap on the probe's page, or on its host:",
        'Setting',
        'MAILSCOUT_RELAY_PER_HOUR=120',
      ),
    ],
    concerns: {
      count: distinct.length,
      first: first.map(({ customer }) => ({ kind: 'customer', ...customer })),
    },
  })
}
