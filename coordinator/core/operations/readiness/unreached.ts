/** Open incidents whose alerts have not reached all of their recipients. */
import type { UnreachedIncident } from '../../alerting/unreached.ts'
import { item, type ReadinessItem, some, step } from './item.ts'

const shown = 5

export function unreachedAlerts({
  unreached,
}: {
  unreached: readonly UnreachedIncident[]
}): ReadinessItem | null {
  if (unreached.length === 0) return null
  const first = unreached.slice(0, shown)
  const isNobody = unreached.some(({ is_nobody }) => is_nobody)
  const text = some(
    first.map(({ name, reason }) => `“${name}” (${reason})`),
    unreached.length,
  )
  return item('unreached_alerts', isNobody ? 'failing' : 'warning', `Not delivered: ${text}.`, {
    consequence: isNobody
      ? 'There is an outage that nobody has been told of.'
      : 'Not everybody knows of an outage.',
    steps: [step('Fix the contact or the schedule. The alert is then sent at once.')],
    concerns: {
      count: unreached.length,
      first: first.map(({ monitor_id, name }) => ({ kind: 'monitor', id: monitor_id, name })),
    },
  })
}
