/** Whom a step of a policy reaches now: its contacts, and whoever is on call in its schedules. */
import { type EscalationPolicy, isGap, type StepTargets } from '../../core/escalation.ts'
import { onCallAt } from '../../core/on-call/shifts.ts'
import type { Recipient } from '../../store/alerts/incident-steps.ts'
import type { Operations } from '../../store/flow-store.ts'

/** `ownerId`: the customer or the team that the policy belongs to. */
export async function recipientsOfStep(
  tx: Operations,
  ownerId: string,
  { contact_ids, schedule_ids = [] }: StepTargets = { contact_ids: [] },
): Promise<Recipient[]> {
  if (schedule_ids.length === 0) return await tx.readRecipients(ownerId, contact_ids)
  const nowMs = await tx.nowMs()
  const onCall = (await tx.readSchedules(ownerId, schedule_ids)).flatMap((one) => onCallAt(one, nowMs) ?? [])
  return await tx.readRecipients(ownerId, [...contact_ids, ...onCall])
}

/** For what is sent only once: the first step, or the first after it that is not a gap. */
export async function firstRecipients(
  tx: Operations,
  ownerId: string,
  policy: Pick<EscalationPolicy, 'steps'> | null,
): Promise<Recipient[]> {
  for (const step of policy?.steps ?? []) {
    const recipients = await recipientsOfStep(tx, ownerId, step)
    if (!isGap(step, recipients)) return recipients
  }
  return []
}
