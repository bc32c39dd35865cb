/** For tests that are not about the table: the steps of a failure whose last one is in this state. */
import type { StepState } from '../../../coordinator/core/evaluation/self-checks/steps.ts'

export const inbox = {
  works: [{ step: 'inbox', state: 'works', source: 'reference' }],
  workedLater: [{ step: 'inbox', state: 'works', source: 'pass_elsewhere', is_later: true }],
  unknown: [{ step: 'inbox', state: 'unknown', source: 'none' }],
  lostSelfCheck: [{ step: 'inbox', state: 'broken', source: 'reference' }],
  contradicted: [{ step: 'inbox', state: 'broken', source: 'contradiction' }],
  impaired: [{ step: 'inbox', state: 'broken', source: 'impairment' }],
} as const satisfies Record<string, readonly StepState[]>

/** The step that decides: the first that does not work or is suspect, or else the last. As in `inbox works reference`. */
export function decidingStep(steps: readonly StepState[] = []): string {
  const found =
    steps.find(({ state }) => state !== 'works') ?? steps.find(({ if_alone }) => if_alone) ?? steps.at(-1)
  if (found === undefined) return ''
  return [
    found.step,
    found.state,
    found.source,
    ...(found.if_alone ? [`(${found.if_alone} if alone)`] : []),
  ].join(' ')
}
