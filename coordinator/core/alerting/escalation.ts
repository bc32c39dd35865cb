/** The order and timing of an escalation policy's steps, which repeat in rounds. */

export type StepTargets = { contact_ids: string[]; schedule_ids?: string[] }
export type PolicyStep = StepTargets & { after_s: number }
export type EscalationPolicy = { steps: PolicyStep[]; repeat: number; repeat_until_acknowledged?: boolean }
export type StepCursor = { step: number; round: number; due_ms: number }

export const targetIdsOf = ({ contact_ids, schedule_ids = [] }: StepTargets): string[] =>
  contact_ids.concat(schedule_ids)

export type TakenStep = Pick<StepCursor, 'step' | 'round'> & { taken_ms: number }

/** The pause between two rounds, in addition to the first step's own delay. */
export const roundGapS = 15 * 60
/** After this many rounds, a policy that repeats until acknowledged slows down to one round an hour. */
const quickRounds = 4
const slowRoundS = 3600

/** Null if the policy has no steps. */
export function firstStep(policy: EscalationPolicy, openedMs: number): StepCursor | null {
  const [first] = policy.steps
  return first === undefined ? null : { step: 0, round: 0, due_ms: openedMs + first.after_s * 1000 }
}

/**
 * The step after the one taken at `takenMs`, or null if the policy is exhausted. Each delay counts from the
 * previous step, so after coordinator downtime the remaining steps do not all fire at once.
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

/** The steps taken so far, each with the latest round in which it was taken. */
export function takenSteps(
  { steps }: EscalationPolicy,
  last: Pick<StepCursor, 'step' | 'round'>,
): ({ step: number; round: number } & StepTargets)[] {
  return steps.flatMap(({ after_s: _, ...targets }, step) => {
    const round = step <= last.step ? last.round : last.round - 1
    return round < 0 ? [] : [{ step, round, ...targets }]
  })
}
