/** Whom a step of a policy reaches now. */
import type { PolicyStep } from '../../core/escalation.ts'
import type { Recipient } from '../../store/alerts/incident-steps.ts'
import type { Operations } from '../../store/flow-store.ts'

/** `ownerId`: the customer or the team that the policy belongs to. */
export const recipientsOfStep = (
  tx: Operations,
  ownerId: string,
  step: Omit<PolicyStep, 'after_s'> | undefined,
): Promise<Recipient[]> => tx.readRecipients(ownerId, step?.contact_ids ?? [])
