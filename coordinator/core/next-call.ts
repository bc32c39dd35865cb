/** Whom to call next, for a person who cannot look after the incident himself. */
import { type EscalationPolicy, type StepCursor, type StepTargets, stepAfter } from './escalation.ts'

/**
 * The steps from the next one on, each once, with the time at which it would come by itself. After them the
 * same people come again.
 */
export function stepsFrom(policy: EscalationPolicy, next: StepCursor): (StepCursor & StepTargets)[] {
  const steps: (StepCursor & StepTargets)[] = []
  for (let cursor: StepCursor | null = next; cursor !== null && steps.length < policy.steps.length; ) {
    const { after_s: _, ...targets } = policy.steps[cursor.step] ?? { after_s: 0, contact_ids: [] }
    steps.push({ ...cursor, ...targets })
    cursor = stepAfter(policy, cursor, cursor.due_ms)
  }
  return steps
}
