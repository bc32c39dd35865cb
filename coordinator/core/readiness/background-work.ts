/** Background work that keeps failing. The list has no such item otherwise. */
import { describeFailingWork } from '../operations/failing-work.ts'
import { faultAdvice } from '../operations/fault-kinds.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function backgroundWork({ failing_work }: ReadinessFacts): ReadinessItem | null {
  if (failing_work.length === 0) return null
  const delaysAlerts = failing_work.some(({ delays_alerts }) => delays_alerts)
  const finding = failing_work
    .map(describeFailingWork)
    .map(({ name, text }) => `${name}: ${text.replace(/\.?$/, '.')}`)
    .join(' ')
  return item('background_work', 'Background work', delaysAlerts ? 'failing' : 'warning', finding, {
    consequence: delaysAlerts
      ? 'An outage that depends on this work may reach nobody. Other work goes on.'
      : 'This work stays undone. Other work goes on.',
    steps: [step(faultAdvice.background_work)],
  })
}
