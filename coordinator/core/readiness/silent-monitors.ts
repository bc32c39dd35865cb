/** What the safety net has found. The list has no such item otherwise. */
import { withFacts } from '../operations/partial-facts.ts'
import { silentMonitors } from '../warnings/kinds/installation/silence.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

const shown = 5

export function unreportedOutages(facts: ReadinessFacts): ReadinessItem | null {
  const all = facts.silent_monitors
  if (all.length === 0) return null
  const first = all.slice(0, shown)
  const faults = silentMonitors.observe(withFacts(facts, { silent_monitors: first }))
  const finding = faults.map(({ facts: { name, text } }) => `${name}: ${text}`).join(' ')
  return item('silent_monitors', 'Safety net', 'failing', finding, {
    consequence: 'There may be an outage that nobody has been told of.',
    steps: [step(silentMonitors.advice)],
    concerns: {
      count: all.reduce((sum, { count }) => sum + count, 0),
      first: first.map(({ monitor_id: id, monitor_name: name }) => ({ kind: 'monitor', id, name })),
    },
  })
}
