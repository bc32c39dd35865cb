import type { Outcome } from '../../../common/wire/results.ts'
import type { SelfCheck } from '../evaluation/self-checks/record.ts'
import { cameBack, referenceAnswers } from '../evaluation/self-checks/references.ts'

/**
 * Whether a reference server counts as answering after this self-check, or null if that stays as it is.
 * `previous`: the outcome of the probe's self-check before it, with the same server.
 *
 * One lost self-check does not make it dead. The probe's inbox may have broken a moment after another reply
 * got in, and no later self-check would then count against the probe.
 */
export function referenceStateAfter(
  selfCheck: Pick<SelfCheck, 'outcome' | 'beside'>,
  previous: Outcome | null,
): boolean | null {
  const answers = referenceAnswers(selfCheck)
  return answers === false && previous !== null && cameBack(previous) ? null : answers
}
