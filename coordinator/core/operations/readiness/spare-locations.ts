/** What the loss of one probe would cost. It is advice, because nothing is wrong yet. */
import { several } from '../../text/numbers.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step, suggestion } from './item.ts'
import { concerning, connected, shown } from './probes.ts'

const id = 'spare_locations'

export function spareLocations(facts: ReadinessFacts): ReadinessItem | null {
  // For a single probe, `independent_probes` says all there is to say.
  if (connected(facts).length < 2 || facts.monitors.count === 0) return null
  const costOf = (probe: { id: string }) => facts.quorum_risks.get(probe.id) ?? 0
  const needed = facts.probes.filter((probe) => costOf(probe) > 0).toSorted((a, b) => costOf(b) - costOf(a))
  if (needed.length === 0) return item(id, 'ok', 'No quorum depends on a single probe.')
  const each = needed.slice(0, shown).map((probe) => `${probe.name} (${several(costOf(probe), 'monitor')})`)
  return suggestion(id, `Monitors would lose their quorum without ${each.join(' or ')}.`, {
    consequence: 'While such a probe is away, an outage gives at most MAYBE DOWN.',
    steps: [step('Add a probe in another region and network that can run the same tests.')],
    concerns: concerning(needed),
  })
}
