/**
 * Escalating an incident by the team's policy, beside the customer's own. Opening, confirming and ending an
 * incident only make it due here, so neither escalation can hold up or stop the other.
 */
import { minuteMs } from '../../../common/durations.ts'
import { closings } from '../../core/alerts/alert.ts'
import { firstStep, stepAfterTaking } from '../../core/escalation.ts'
import { maintenanceOver } from '../../core/maintenance.ts'
import { teamId } from '../../core/team.ts'
import type { Sql } from '../../store/db/connection.ts'
import { transactionOn } from '../../store/flow-store.ts'
import {
  cancelTeamPages,
  claimDueTeamIncident,
  noteTeamAlerted,
  readEnding,
  readTeamInformed,
  setTeamDue,
  setTeamStep,
  type TeamIncident,
} from '../../store/incidents/team.ts'
import { firstRecipients, recipientsOfStep } from '../alerts/step-recipients.ts'
import { readHold } from '../alerts/steps.ts'
import { troubleAlert } from '../alerts/trouble-alert.ts'
import { factsOf, logIncidentEvent } from '../alerts/write-pages.ts'
import type { DatabaseContext, Transaction } from '../context.ts'
import { announceCancelled, notifyTeam } from './notify.ts'

/** What holds a step can end early, such as a maintenance window. */
const lookAgainMs = minuteMs / 2

/** False if nothing is due. */
export const escalateTeamNext = (context: DatabaseContext): Promise<boolean> =>
  context.database.system.begin(async (sql) => {
    const incident = await claimDueTeamIncident(sql)
    if (incident === undefined) return false
    const tx = { ...context, ...transactionOn(sql) }
    if (incident.resolved_at !== null) await tellEnd(tx, sql, incident, incident.resolved_at)
    else if (await isWaiting(tx, incident)) await setTeamDue(sql, incident.id, incident.now_ms + lookAgainMs)
    else if (incident.team_acknowledged_at === null) await takeStep(tx, sql, incident)
    else await remind(tx, sql, incident, incident.team_acknowledged_at)
    return true
  })

async function isWaiting(tx: Transaction, incident: TeamIncident): Promise<boolean> {
  const { kind, witnessed_at, held, next_step_at, now_ms } = incident
  // Until then an unconfirmed incident is a matter for the operator's own destinations.
  const isDoubtful = kind === 'unconfirmed' && now_ms < (witnessed_at ?? now_ms) + tx.operatorWaitMs
  const isInMassOutage = held && next_step_at !== null && next_step_at > now_ms
  const isUnwitnessed = kind === 'unconfirmed' && witnessed_at === null
  if (incident.team_policy === null || incident.is_back || isDoubtful || isUnwitnessed) return true
  return isInMassOutage || (await readHold(tx, incident, now_ms)) !== null
}

async function takeStep(tx: Transaction, sql: Sql, incident: TeamIncident): Promise<void> {
  const { id, customer_id, team_policy: policy, team_step: step, team_round: round, now_ms } = incident
  if (policy === null) return
  if (step === null) return await setTeamStep(sql, id, firstStep(policy, now_ms))
  const recipients = await recipientsOfStep(tx, teamId, policy.steps[step])
  if (recipients.length > 0) {
    const alert = await troubleAlert(tx, incident, now_ms)
    await notifyTeam(tx, incident, { kind: 'down', alert, step, round }, recipients)
    await noteTeamAlerted(sql, id)
  }
  // The customer reads this log, so it names nobody.
  await logIncidentEvent(tx, incident, now_ms, recipients.length > 0 ? 'team_alerted' : 'team_unreached', {
    step,
    round,
  })
  await setTeamStep(sql, id, stepAfterTaking(policy, { step, round }, recipients, now_ms))
  await tx.announce('live', { kind: 'incident', customer_id, id })
}

async function remind(tx: Transaction, sql: Sql, incident: TeamIncident, acknowledged_ms: number) {
  const by = incident.team_acknowledged_by ?? 'somebody'
  const alert = { type: 'reminder', ...factsOf(incident, incident.vantages), by, acknowledged_ms } as const
  await notifyTeam(tx, incident, { kind: 'reminder', alert }, await readTeamInformed(sql, incident.id))
  await setTeamDue(sql, incident.id, null)
}

async function tellEnd(tx: Transaction, sql: Sql, incident: TeamIncident, resolvedMs: number): Promise<void> {
  await setTeamDue(sql, incident.id, null)
  if (resolvedMs === incident.opened_at) return await tellPastOutage(tx, incident)
  await announceCancelled(tx, await cancelTeamPages(sql, incident.id, true))
  const by = await readEnding(sql, incident, Object.keys(closings) as (keyof typeof closings)[])
  const facts = factsOf(incident, [])
  const alert =
    by === undefined
      ? ({ type: 'resolved', ...facts, resolved_ms: incident.first_pass_at ?? resolvedMs } as const)
      : ({ type: 'closed', ...facts, resolved_ms: resolvedMs, by } as const)
  await notifyTeam(tx, incident, { kind: 'resolved', alert }, await readTeamInformed(sql, incident.id))
}

/** It was over before it was detected. */
async function tellPastOutage(tx: Transaction, incident: TeamIncident): Promise<void> {
  const { customer_id, monitor_id, since_at, first_pass_at, opened_at, team_policy } = incident
  const ended_ms = first_pass_at ?? opened_at
  const windows = await tx.windowHistory(customer_id, monitor_id, since_at, ended_ms)
  if (maintenanceOver(windows, { start_ms: since_at, end_ms: ended_ms }) !== null) return
  const alert = { type: 'past', ...factsOf(incident, incident.vantages), ended_ms } as const
  await notifyTeam(tx, incident, { kind: 'past', alert }, await firstRecipients(tx, teamId, team_policy))
}
