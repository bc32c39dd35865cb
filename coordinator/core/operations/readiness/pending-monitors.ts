/** Monitors that have never passed a test. They alert nobody, and their warning goes only to their policy. */
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, some, step } from './item.ts'

export function pendingMonitors({ long_pending: { count, first } }: ReadinessFacts): ReadinessItem {
  if (count === 0) return item('pending_monitors', 'ok', 'No monitor has been pending for over a day.')
  const names = some(
    first.map(({ name, customer }) => `${name} (${customer})`),
    count,
  )
  return item('pending_monitors', 'warning', `Pending for over a day: ${names}.`, {
    consequence: 'A monitor sends no alerts until one of its tests has passed.',
    steps: [
      step(
        'Open the monitor and check its latest results. Correct the target or the password, install the ' +
          'responder, or pause the monitor.',
      ),
    ],
    concerns: { count, first: first.map(({ id, name }) => ({ kind: 'monitor', id, name })) },
  })
}
