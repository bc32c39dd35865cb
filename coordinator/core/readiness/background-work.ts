/** Background work that keeps failing. The list has no such item otherwise. */

import { workFailing } from '../warnings/kinds/installation/background-work.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export function backgroundWork(facts: ReadinessFacts): ReadinessItem | null {
  const faults = workFailing.observe(facts)
  if (faults.length === 0) return null
  const delaysAlerts = facts.failing_work.some(({ delays_alerts }) => delays_alerts)
  const finding = faults.map(({ facts: { name, text } }) => `${name}: ${text.replace(/\.?$/, '.')}`).join(' ')
  return item('background_work', 'Background work', delaysAlerts ? 'failing' : 'warning', finding, {
    consequence: delaysAlerts
      ? 'An outage that depends on this work may reach nobody. Other work goes on.'
      : 'This work stays undone. Other work goes on.',
    steps: [step(workFailing.advice)],
  })
}
