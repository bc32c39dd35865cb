/** "Call the next person": makes the next step of the escalation due now. */
import type { StepCursor } from '../../core/escalation.ts'
import { stepsFrom } from '../../core/next-call.ts'
import type { Operations } from '../../store/flow-store.ts'
import type { IncidentRow } from '../../store/incidents/incident-log.ts'
import type { Transaction } from '../context.ts'
import { recipientsOfStep } from './step-recipients.ts'
import { logIncidentEvent } from './write-pages.ts'

/** `due_ms`: when the step is due anyway. */
export type NextCall = StepCursor & {
  names: string[]
  /** Maintenance holds the step, so nobody is called before `due_ms`. */
  held: boolean
}

/** The next step that calls somebody with another phone than this; null if nobody is left. */
export async function findNextCall(
  tx: Operations,
  incident: IncidentRow,
  phone: string,
): Promise<NextCall | null> {
  const { customer_id, monitor_id, next_step, next_round, next_step_at, held } = incident
  if (next_step === null || next_round === null || next_step_at === null) return null
  const policy = await tx.readMonitorPolicy(customer_id, monitor_id)
  if (policy === null) return null
  const next = { step: next_step, round: next_round, due_ms: next_step_at }
  for (const { step, round, due_ms, ...targets } of stepsFrom(policy, next)) {
    const others = (await recipientsOfStep(tx, customer_id, targets)).filter(
      ({ address }) => address !== phone,
    )
    const names = [...new Set(others.map(({ contact_name }) => contact_name))]
    if (names.length > 0) return { step, round, due_ms, names, held }
  }
  return null
}

/**
 * `call`: the step that the person was shown. False if it was taken since, or if the escalation has
 * stopped.
 */
export async function callNext(
  tx: Transaction,
  incident: IncidentRow,
  { phone, by }: { phone: string; by: string },
  call: { step: number; round: number },
): Promise<boolean> {
  const next = await findNextCall(tx, incident, phone)
  const { customer_id, id, next_step, next_round } = incident
  if (next === null || next_step === null || next_round === null) return false
  if (next.step !== call.step || next.round !== call.round) return false
  if (!(await tx.hastenStep(customer_id, id, { step: next_step, round: next_round }, call))) return false
  await logIncidentEvent(tx, incident, await tx.nowMs(), 'next_called', { by, to: next.names })
  await tx.announce('live', { kind: 'incident', customer_id, id })
  return true
}
