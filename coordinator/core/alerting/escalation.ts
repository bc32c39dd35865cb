/** The steps of a policy and their times: one after the other, in rounds. */

export type StepTargets = { contact_ids: string[]; schedule_ids?: string[] }
export type PolicyStep = StepTargets & { after_s: number }
export type EscalationPolicy = { steps: PolicyStep[]; repeat: number; repeat_until_acknowledged?: boolean }
export type StepCursor = { step: number; round: number; due_ms: number }

/** The contacts and schedules that a step names. */
export const targetIdsOf = ({ contact_ids, schedule_ids = [] }: StepTargets): string[] =>
  contact_ids.concat(schedule_ids)

/** The last step that was taken. */
export type TakenStep = Pick<StepCursor, 'step' | 'round'> & { taken_ms: number }

/** The wait between the last step of a round and the first of the next, on top of the first step's own. */
export const roundGapS = 15 * 60
/** Repeated until it is acknowledged, a policy starts once an hour after this many rounds. */
const quickRounds = 4
const slowRoundS = 3600

/** The first step of an incident opened at `openedMs`; null: the policy has none. */
export function firstStep(policy: EscalationPolicy, openedMs: number): StepCursor | null {
  const [first] = policy.steps
  return first === undefined ? null : { step: 0, round: 0, due_ms: openedMs + first.after_s * 1000 }
}

/**
 * The step after the one taken at `takenMs`; null: the policy is exhausted. Each wait counts from the step
 * before it, so that a step that was taken late (the coordinator was away) delays the following ones rather
 * than firing them all at once.
 */
export function stepAfter(
  policy: EscalationPolicy,
  cursor: Pick<StepCursor, 'step' | 'round'>,
  takenMs: number,
): StepCursor | null {
  const following = policy.steps[cursor.step + 1]
  if (following !== undefined)
    return { step: cursor.step + 1, round: cursor.round, due_ms: takenMs + following.after_s * 1000 }
  const [first] = policy.steps
  const isEndless = policy.repeat_until_acknowledged === true
  if (first === undefined || (cursor.round >= policy.repeat && !isEndless)) return null
  const round = cursor.round + 1
  const lengthS = policy.steps.reduce((sum, { after_s }) => sum + after_s, 0)
  const gapS = isEndless && round >= quickRounds ? Math.max(roundGapS, slowRoundS - lengthS) : roundGapS
  return { step: 0, round, due_ms: takenMs + (gapS + first.after_s) * 1000 }
}

/** The steps whose turn has been, each with the latest round in which it was. */
export function passedSteps(
  { steps }: EscalationPolicy,
  last: Pick<StepCursor, 'step' | 'round'>,
): ({ step: number; round: number } & StepTargets)[] {
  return steps.flatMap(({ after_s: _, ...targets }, step) => {
    const round = step <= last.step ? last.round : last.round - 1
    return round < 0 ? [] : [{ step, round, ...targets }]
  })
}
