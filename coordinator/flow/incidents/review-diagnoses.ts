/**
 * Compares the diagnoses of open incidents with what reporters and other monitors have seen since. This runs
 * apart from the evaluation, so that no report can hold up an alert.
 */

import { isDeepStrictEqual } from 'node:util'
import { publicCause } from '../../core/incidents/cause.ts'
import { causeFor, isNews } from '../../core/incidents/explain.ts'
import { isOtherFault } from '../../core/incidents/failure-change.ts'
import { evaluationDelayS } from '../../core/monitors/time-to-alert/detection-bound.ts'
import { reviewSubjects } from '../../store/alerting/reviews.ts'
import { announce } from '../../store/db/announce.ts'
import { byIndex } from '../../store/db/batch.ts'
import { only } from '../../store/db/listing.ts'
import { readMonitor } from '../../store/evaluation/evaluation.ts'
import { readEvaluationLagS } from '../../store/evaluation/evaluation-queue.ts'
import {
  type DueIncident,
  diagnosisMsMax,
  incidentsAtOnce,
  incidentsToDiagnose,
  lockOpenIncident,
  takeDueDiagnoses,
} from '../../store/incidents/diagnoses.ts'
import { setIncidentCause } from '../../store/incidents/incident-log.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import type { Queue } from '../queues/queue.ts'
import { findCauses } from './cause.ts'
import { logCauseChanges } from './follow-causes.ts'
import { logIncidentEvent } from './incident-log.ts'

/** An interrupted review is made up for by the next one. */
export const diagnosisQueue = (context: DatabaseContext): Queue<DueIncident> => ({
  rows: incidentsToDiagnose,
  title: 'Diagnosis',
  // An outage fills `incidents`, which a plan from a quiet time would scan.
  claim: (_sql, selection) => byIndex(context.database.system, (sql) => takeDueDiagnoses(sql, selection)),
  keyOf: ({ id }) => id,
  leaseMs: diagnosisMsMax,
  async perform(incident) {
    if (incident.has_evidence) await inTransaction(context, (tx) => reviewDiagnosis(tx, incident))
  },
  // Thousands of reviews must not slow the confirmation of the rest of a mass outage.
  goesOn: async (batch) =>
    batch.length === incidentsAtOnce &&
    evaluationDelayS(await readEvaluationLagS(context.database.system)) === 0,
})

async function reviewDiagnosis(
  tx: Transaction,
  incident: { customer_id: string; id: string; monitor_id: string },
): Promise<void> {
  const { customer_id, id, monitor_id } = incident
  const open = await lockOpenIncident(tx.sql, incident)
  const monitor = await readMonitor(tx.sql, customer_id, monitor_id)
  if (open === null || monitor === null) return
  const before = open.cause
  const { cause } = only(await findCauses(tx, [{ monitor, votes: open.vantages, before }]))
  if (isDeepStrictEqual(JSON.parse(JSON.stringify(cause)), before)) return
  await setIncidentCause(tx.sql, customer_id, id, cause)
  const isNewsFor = (isOperator: boolean) => isNews(causeFor(before, isOperator), causeFor(cause, isOperator))
  if (isNewsFor(false))
    await logIncidentEvent(tx, incident, monitor.now_ms, 'diagnosed', { cause: publicCause(cause) })
  else if (isOtherFault(before, cause)) await logCauseChanges(tx, [{ customer_id, id, monitor, cause }])
  if (isNewsFor(false) || isNewsFor(true)) await reviewSubjects(tx.sql, [id])
  await announce(tx.sql, 'live', { kind: 'incident', customer_id, id })
}
