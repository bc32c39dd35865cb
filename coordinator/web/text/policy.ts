/** An escalation policy in words. */
import { targetIdsOf } from '../../core/alerting/escalation.ts'
import type { EscalationPolicy } from '../api/resources.ts'
import { seconds } from './time.ts'

export const delayText = (afterS: number): string => (afterS === 0 ? 'at once' : `after ${seconds(afterS)}`)

/** `Ann at once, then Bob after 10 min`. The delays count from the start of the incident. */
export function policyLine(
  { steps }: Pick<EscalationPolicy, 'steps'>,
  known: readonly { id: string; name: string }[],
): string {
  let afterS = 0
  const lines = steps.map((step) => {
    afterS += step.after_s
    const names = targetIdsOf(step).map((id) => known.find((one) => one.id === id)?.name ?? '…')
    return `${names.join(' and ')} ${delayText(afterS)}`
  })
  return lines.join(', then ')
}

/** A step's place in the ladder. Its delay counts from the step before. */
export function stepTitle(index: number, afterS: number): string {
  if (index === 0) return afterS === 0 ? 'At once' : `After ${seconds(afterS)}`
  return afterS === 0 ? 'At the same time' : `${seconds(afterS)} later, if not acknowledged`
}
