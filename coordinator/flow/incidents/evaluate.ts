/**
 * Evaluates one monitor, in one transaction:
 *
 *   claim and lock ─► read all votes ─► core decides ─► incident and jobs ─► commit
 */

import { jobStartMsMax } from '../../../common/limits.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { evaluate, isSteadilyUp } from '../../core/evaluation/evaluate.ts'
import type { Effect, Evaluation, VoteView } from '../../core/evaluation/evidence.ts'
import { isPass } from '../../core/evaluation/verdict.ts'
import { announce } from '../../store/db/announce.ts'
import { isConnectionError, isLostRace } from '../../store/db/errors.ts'
import type { Turns } from '../../store/db/turns.ts'
import { readTestEvidence } from '../../store/history/results.ts'
import type { ClaimedMonitor } from '../../store/incidents/evaluation.ts'
import {
  claimDueMonitor,
  insertJob,
  postponeEvaluation,
  saveEvaluation,
} from '../../store/incidents/evaluation.ts'
import { loadEvidence } from '../../store/incidents/evidence.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { learnOverdue, testEarly } from '../monitors/follow-ups.ts'
import {
  confirmOpenIncident,
  noteCorroboration,
  openIncident,
  recordPastIncident,
  resolveOpenIncident,
} from './incident.ts'
import { noteLateReturns } from './late-returns.ts'

/** Delay after an evaluation has thrown, so that the monitor does not block the others. */
const pauseAfterErrorMs = 60_000

/** Evaluates the monitor that has been due longest. Returns false if none is due. */
export async function evaluateNext(context: DatabaseContext, turns?: Turns): Promise<boolean> {
  let claimed: ClaimedMonitor | null = null
  try {
    return await inTransaction(context, async (tx) => {
      claimed = await claimDueMonitor(tx.sql, turns)
      if (claimed === null) return false
      await evaluateMonitor(tx, claimed)
      return true
    })
  } catch (error) {
    const monitor: ClaimedMonitor | null = claimed
    // After a connection error or a lost race, the monitor is not the problem and stays due.
    const isMonitorError = !isConnectionError(error) && !isLostRace(error)
    if (monitor !== null && isMonitorError)
      await inTransaction(context, (tx) => postponeEvaluation(tx.sql, monitor, pauseAfterErrorMs))
    throw error
  }
}

export async function evaluateMonitor(tx: Transaction, monitor: ClaimedMonitor): Promise<Evaluation> {
  const evidence = await loadEvidence(tx.sql, monitor, {
    withoutReferences: tx.settings.references.length === 0,
    returnDomains: tx.returnDomains ?? [],
  })
  const evaluation = evaluate(monitor.state, monitor.rules, evidence, monitor.now_ms)
  const incidentId = await applyEffects(tx, monitor, evaluation)
  // A late reply often arrives together with the passes that end its incident.
  const lastIncidentId = incidentId ?? monitor.incident_id
  if (monitor.returned_late && lastIncidentId !== null) await noteLateReturns(tx, monitor, lastIncidentId)
  await saveEvaluation(tx.sql, monitor, {
    state: evaluation.state,
    incidentId,
    quiet: isSteadilyUp(evaluation.state),
    awaitingSelfCheck: evaluation.awaiting_proof,
    evaluateAtMs: evaluation.wake_ms,
  })
  const hasPassed = evidence.locations.some(({ tests: [test] }) => test !== undefined && isPass(test.outcome))
  if (monitor.rules.overdue_s && hasPassed && evaluation.state.suspicion === null)
    await learnOverdue(tx.sql, monitor)
  const { customer_id, mail_system_id } = monitor
  if (mail_system_id !== null && serviceBeginsToFail(monitor, evaluation))
    await testEarly(tx, { customer_id, mail_system_id })
  if (evaluation.state.decision !== monitor.state.decision) {
    tx.logger.info(
      {
        monitor: monitor.monitor_id,
        from: monitor.state.decision,
        to: evaluation.state.decision,
        reason: evaluation.state.reason,
        votes: decidingVotes(evaluation),
      },
      'decision',
    )
    await announce(tx.sql, 'live', {
      kind: 'monitor',
      customer_id: monitor.customer_id,
      id: monitor.monitor_id,
    })
  }
  return evaluation
}

/** Ignores failures that may be the probe's own, or one broken probe would trigger tests of all systems. */
const serviceBeginsToFail = ({ port, state }: ClaimedMonitor, evaluation: Evaluation): boolean =>
  port !== null &&
  ['up', 'slow', 'suspected'].includes(state.decision) &&
  decidingVotes(evaluation).some(({ reason }) => reason === 'failed' || reason === 'retest_awaited')

/**
 * The votes that opened or resolved an incident. By then `votes` may be empty, because it belongs to the next
 * confirmation round.
 */
const decidingVotes = ({ effects, votes }: Evaluation): VoteView[] =>
  effects.flatMap((effect) => ('votes' in effect && effect.votes.length > 0 ? [effect.votes] : [])).at(-1) ??
  votes

/** Applies the effects in order, and returns the id of the incident that is open afterwards. */
async function applyEffects(
  tx: Transaction,
  monitor: ClaimedMonitor,
  evaluation: Evaluation,
): Promise<string | null> {
  let incidentId = monitor.incident_id
  for (const effect of evaluation.effects) {
    switch (effect.kind) {
      case 'ask': {
        const id = uuidv7(tx.runtime)
        const { customer_id, monitor_id } = monitor
        await insertJob(tx.sql, {
          id,
          customer_id,
          monitor_id,
          probe_id: effect.probe_id,
          cause: effect.cause,
          ...(effect.retry_login ? { retry_login: true } : {}),
          expires_in_ms: jobStartMsMax,
        })
        await announce(tx.sql, 'probe', { probe_id: effect.probe_id })
        break
      }
      case 'open_incident':
        incidentId = await openIncident(tx, monitor, effect)
        break
      case 'confirm_incident':
        if (incidentId !== null) await confirmOpenIncident(tx, monitor, incidentId, effect)
        break
      case 'corroborate_incident':
        if (incidentId !== null) await noteCorroboration(tx, monitor, incidentId, effect)
        break
      case 'resolve_incident':
        if (incidentId !== null) await resolveOpenIncident(tx, monitor, incidentId, effect)
        incidentId = null
        break
      case 'past_incident':
        await recordPastIncident(tx, monitor, effect)
        break
      case 'sender_blocked':
        await logBlocked(tx, monitor, effect)
        break
      case 'block_ended': {
        const { customer_id, monitor_id } = monitor
        tx.logger.info({ monitor: monitor_id, probe: effect.probe_id }, 'the probe is no longer rejected')
        await announce(tx.sql, 'live', { kind: 'monitor', customer_id, id: monitor_id })
      }
    }
  }
  return incidentId
}

/** Sends no alert. The log and the monitor's `notice` say that the probe needs to be allowed. */
async function logBlocked(
  tx: Transaction,
  { customer_id, monitor_id }: ClaimedMonitor,
  { probe_id, test_id }: Extract<Effect, { kind: 'sender_blocked' }>,
): Promise<void> {
  const detail = (await readTestEvidence(tx.sql, customer_id, [test_id])).get(test_id)?.detail
  const rejection = { server: detail?.mx, words: detail?.dsn_words ?? detail?.server_words }
  tx.logger.warn(
    { monitor: monitor_id, probe: probe_id, ...rejection },
    'a mail server rejects the probe by policy',
  )
  await announce(tx.sql, 'live', { kind: 'monitor', customer_id, id: monitor_id })
}
