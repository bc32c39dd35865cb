/**
 * Who is paged when: the steps of a policy, one after the other, in rounds, until somebody acknowledges the
 * incident or it ends.
 */

export type StepTargets = { contact_ids: string[]; schedule_ids?: string[] }
export type PolicyStep = StepTargets & { after_s: number }
export type EscalationPolicy = { steps: PolicyStep[]; repeat: number }
export type StepCursor = { step: number; round: number; due_ms: number }

/** The last step of an incident that paged somebody. */
export type TakenStep = Pick<StepCursor, 'step' | 'round'> & { taken_ms: number }

/** The wait between the last step of a round and the first of the next, on top of the first step's own. */
export const roundGapS = 15 * 60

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
  if (first === undefined || cursor.round >= policy.repeat) return null
  return { step: 0, round: cursor.round + 1, due_ms: takenMs + (roundGapS + first.after_s) * 1000 }
}

/** The step names a schedule, and reaches nobody at this moment. */
export const isGap = (step: StepTargets | undefined, recipients: readonly unknown[]): boolean =>
  recipients.length === 0 && (step?.schedule_ids ?? []).length > 0

/** Like `stepAfter`, but nobody waits for an answer from a gap. A new round still has its pause. */
export function stepAfterTaking(
  policy: EscalationPolicy,
  cursor: Pick<StepCursor, 'step' | 'round'>,
  recipients: readonly unknown[],
  takenMs: number,
): StepCursor | null {
  const next = stepAfter(policy, cursor, takenMs)
  const fallsThrough = next?.round === cursor.round && isGap(policy.steps[cursor.step], recipients)
  return fallsThrough ? { ...next, due_ms: takenMs } : next
}

/** Read from the pages that were written, in the order of their steps; null: there is none. */
export function lastTaken(
  paged: readonly { step: number; round: number; written_ms: number }[],
): TakenStep | null {
  const last = paged.at(-1)
  const first = paged.find(({ step, round }) => step === last?.step && round === last.round)
  return first === undefined ? null : { step: first.step, round: first.round, taken_ms: first.written_ms }
}

/**
 * When a policy changes during an escalation: the steps of the new one whose turn has already been, each with
 * the round in which it was.
 */
export function passedSteps(
  { steps }: EscalationPolicy,
  last: Pick<StepCursor, 'step' | 'round'>,
): ({ step: number; round: number } & StepTargets)[] {
  return steps.flatMap(({ after_s: _, ...targets }, step) => {
    const round = step <= last.step ? last.round : last.round - 1
    return round < 0 ? [] : [{ step, round, ...targets }]
  })
}
