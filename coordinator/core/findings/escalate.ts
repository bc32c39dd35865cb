/**
 * A severe warning can run through the steps of a policy like an outage. It opens no incident, so it never
 * counts against uptime.
 */
import { type EscalationPolicy, firstStep, type StepCursor } from '../escalation.ts'
import type { Maintenance } from '../maintenance.ts'
import type { Finding } from './finding.ts'
import { deliverabilityKinds } from './kinds/deliverability.ts'
import { afterMaintenanceMs } from './notify.ts'

export type EscalatingPolicy = EscalationPolicy & { escalate_warnings: boolean }

export const escalates = (finding: Finding, policy: EscalatingPolicy): boolean =>
  policy.escalate_warnings &&
  finding.kind in deliverabilityKinds &&
  finding.urgency !== 'normal' &&
  finding.closed_ms === null

/** More steps will follow unless somebody acts. */
export const isEscalating = (finding: Finding): boolean =>
  finding.closed_ms === null && isUnanswered(finding) && finding.escalation?.next != null

const isUnanswered = ({ muted_ms, acknowledged_ms }: Finding): boolean =>
  muted_ms === null && acknowledged_ms === null

/** `take`: the step to send now. `next`: the one that the escalation is at; null once it is exhausted. */
export type Turn = { take: StepCursor | null; next: StepCursor | null; wait_ms?: number }

export function nextTurn(
  finding: Finding,
  policy: EscalationPolicy,
  maintenance: Maintenance | null,
  nowMs: number,
): Turn {
  const next = finding.escalation === null ? firstStep(policy, nowMs) : finding.escalation.next
  // As in an outage, nobody else is woken while the tests do not show the problem.
  if (next === null || !isUnanswered(finding) || finding.unobserved_since_ms !== null)
    return { take: null, next }
  if (maintenance !== null) return { take: null, next, wait_ms: afterMaintenanceMs(maintenance, nowMs) }
  if (next.due_ms > nowMs) return { take: null, next, wait_ms: next.due_ms }
  return { take: next, next }
}
