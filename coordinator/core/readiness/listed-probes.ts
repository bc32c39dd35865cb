/** Probes whose address is on one of the blocklists that the operator has switched on. */

import { probeListed } from '../warnings/kinds/probe/listed.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'
import { byName, probesWith } from './observed.ts'

const shown = 5

export function listedProbes(facts: ReadinessFacts): ReadinessItem | null {
  const listed = probesWith(probeListed, facts).toSorted(byName)
  if (listed.length === 0) return null
  const first = listed.slice(0, shown)
  const finding = first.map(({ name, listings }) => `${name}: ${listings}`).join(' ')
  return item('listed_probes', 'Probes on blocklists', 'warning', finding, {
    consequence: 'Mail servers that use such a list reject the probe, and rejected tests do not count.',
    steps: [step("Ask for removal on the list's website, or give the probe another IP address.")],
    concerns: { count: listed.length, first: first.map(({ id, name }) => ({ kind: 'probe', id, name })) },
  })
}
