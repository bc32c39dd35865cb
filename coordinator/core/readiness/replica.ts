/** The standby of DATABASE_READ_URL. Without that setting the list has no such item. */
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function readReplica({ replica }: ReadinessFacts): ReadinessItem | null {
  if (replica === null) return null
  const title = 'Read replica'
  if (replica.problem === null)
    return item('read_replica', title, 'ok', 'Charts and reports are read from it.')
  return item('read_replica', title, 'warning', `It is not used, because ${replica.problem}.`, {
    consequence: 'Charts and reports are read from the primary, which slows it down. Alerts still work.',
    steps: [step('Check the standby, its replication, and DATABASE_READ_URL.')],
  })
}
