/** The standby of DATABASE_READ_URL. Without that setting the list has no such item. */

import { replicaUnused } from '../warnings/kinds/installation/replica.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function readReplica(facts: ReadinessFacts): ReadinessItem | null {
  if (facts.replica === null) return null
  const title = 'Read replica'
  const [fault] = replicaUnused.observe(facts)
  if (fault === undefined) return item('read_replica', title, 'ok', 'Charts and reports are read from it.')
  return item('read_replica', title, 'warning', fault.facts.text, {
    consequence: 'Charts and reports are read from the primary, which slows it down. Alerts still work.',
    steps: [step(replicaUnused.advice)],
  })
}
