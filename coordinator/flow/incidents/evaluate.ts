/**
 * Evaluates a batch of monitors, in one transaction:
 *
 *   claim and lock ─► read all votes ─► core decides on each ─► incidents and jobs ─► commit
 */

import { reportFailure } from '../../background.ts'
import { evaluate, isSteadilyUp } from '../../core/evaluation/evaluate.ts'
import type { Evaluation, VoteView } from '../../core/evaluation/evidence.ts'
import { steadilyDownUntilMs } from '../../core/evaluation/long-outage.ts'
import { isPass } from '../../core/evaluation/verdict.ts'
import { announceAll } from '../../store/db/announce.ts'
import { type OfMonitor, preferIndexes } from '../../store/db/batch.ts'
import { isConnectionError, isDuplicate, isLostRace } from '../../store/db/errors.ts'
import { readMonitors, type SavedEvaluation, saveEvaluations } from '../../store/incidents/evaluation.ts'
import { claimMonitors, postponeEvaluation } from '../../store/incidents/evaluation-queue.ts'
import { loadEvidence, type WithEvidence } from '../../store/incidents/evidence.ts'
import { type DatabaseContext, inTransaction, type Transaction } from '../context.ts'
import { learnOverdue, testEarly } from '../monitors/follow-ups.ts'
import { applyEffects } from './effects.ts'
import { noteLateReturns } from './late-returns.ts'
import { Rounds } from './rounds.ts'

/** Delay after an evaluation has thrown, so that the monitor does not block the others. */
const pauseAfterErrorMs = 60_000

type Failure = { monitor: OfMonitor; error: unknown }
type Outcome = { evaluated: number; failures: Failure[] }

/** Evaluates the next batch of due monitors. Returns false if none is due, and throws if all of them fail. */
export async function evaluateNext(context: DatabaseContext, rounds = new Rounds()): Promise<boolean> {
  await context.reportBacklog?.giveWay()
  await rounds.refill(context.database.system)
  for (let batch = rounds.take(); batch.length > 0; batch = rounds.take()) {
    const { evaluated, failures } = await evaluateOrSplit(context, batch)
    const thrown = evaluated === 0 ? failures.pop() : undefined
    for (const { monitor, error } of failures)
      reportFailure(context.logger, 'judge', error, { monitor: monitor.monitor_id })
    if (thrown !== undefined) throw thrown.error
    if (evaluated > 0) return true
  }
  return false
}

/** Bisects a batch that fails, until the monitor that causes it is isolated. */
async function evaluateOrSplit(context: DatabaseContext, batch: readonly OfMonitor[]): Promise<Outcome> {
  let claimed: readonly OfMonitor[] = []
  try {
    await inTransaction(context, async (tx) => {
      await preferIndexes(tx.sql)
      claimed = await claimMonitors(tx.sql, batch)
      if (claimed.length > 0) await evaluateMonitors(tx, claimed)
    })
    return { evaluated: claimed.length, failures: [] }
  } catch (error) {
    const [monitor] = claimed
    if (monitor === undefined || isConnectionError(error)) throw error
    if (claimed.length > 1) {
      const first = await evaluateOrSplit(context, claimed.slice(0, claimed.length / 2))
      const second = await evaluateOrSplit(context, claimed.slice(claimed.length / 2))
      return {
        evaluated: first.evaluated + second.evaluated,
        failures: [...first.failures, ...second.failures],
      }
    }
    // After a lost race, the monitor is not the problem and stays due.
    if (!isLostRace(error) && !isDuplicate(error, 'incidents_open_code'))
      await postponeEvaluation(context.database.system, monitor, pauseAfterErrorMs)
    return { evaluated: 0, failures: [{ monitor, error }] }
  }
}

type Evaluated = WithEvidence & ReturnType<typeof evaluate>

async function evaluateMonitors(tx: Transaction, claimed: readonly OfMonitor[]): Promise<void> {
  const { sql } = tx
  const loaded = await loadEvidence(sql, await readMonitors(sql, claimed), {
    withoutReferences: tx.settings.references.length === 0,
    returnDomains: tx.returnDomains ?? [],
  })
  const all = loaded.map(({ monitor, evidence }): Evaluated => {
    return { monitor, evidence, ...evaluate(monitor.state, monitor.rules, evidence, monitor.now_ms) }
  })
  const incidentOf = await applyEffects(tx, all)
  await noteLateReturns(
    tx,
    all.flatMap(({ monitor }) => {
      // A late reply often arrives together with the passes that end its incident.
      const id = incidentOf(monitor) ?? monitor.incident_id
      return monitor.returned_late && id !== null ? { monitor, id } : []
    }),
  )
  await saveEvaluations(
    sql,
    all.map((one) => toSave(one, incidentOf(one.monitor))),
  )
  await learnOverdue(
    sql,
    all.filter(showsReplyTimes).map(({ monitor }) => monitor),
  )
  const mail_system_ids = all
    .filter(serviceBeginsToFail)
    .flatMap(({ monitor }) => monitor.mail_system_id ?? [])
  if (mail_system_ids.length > 0) await testEarly(tx, { mail_system_ids })
  await announceDecisions(
    tx,
    all.filter(({ monitor, state }) => state.decision !== monitor.state.decision),
  )
}

function toSave(evaluated: Evaluated, incidentId: string | null): SavedEvaluation {
  const { monitor, evidence, state, awaiting_proof, wake_ms } = evaluated
  const downUntilMs = steadilyDownUntilMs(state, monitor.rules, evidence, monitor.now_ms)
  return {
    monitor,
    state,
    incidentId,
    quiet: downUntilMs !== null || isSteadilyUp(state),
    awaitingSelfCheck: downUntilMs === null ? awaiting_proof : [],
    evaluateAtMs: downUntilMs ?? wake_ms,
  }
}

const showsReplyTimes = ({ monitor, evidence, state }: Evaluated): boolean =>
  Boolean(monitor.rules.overdue_s) &&
  state.suspicion === null &&
  evidence.locations.some(({ tests: [test] }) => test !== undefined && isPass(test.outcome))

/** Ignores failures that may be the probe's own, or one broken probe would trigger tests of all systems. */
const serviceBeginsToFail = (evaluated: Evaluated): boolean =>
  evaluated.monitor.port !== null &&
  ['up', 'slow', 'suspected'].includes(evaluated.monitor.state.decision) &&
  decidingVotes(evaluated).some(({ reason }) => reason === 'failed' || reason === 'retest_awaited')

/**
 * The votes that opened or resolved an incident. By then `votes` may be empty, because it belongs to the next
 * confirmation round.
 */
const decidingVotes = ({ effects, votes }: Evaluation): VoteView[] =>
  effects.flatMap((effect) => ('votes' in effect && effect.votes.length > 0 ? [effect.votes] : [])).at(-1) ??
  votes

async function announceDecisions({ sql, logger }: Transaction, changed: readonly Evaluated[]): Promise<void> {
  await announceAll(
    sql,
    'live',
    changed.map(({ monitor }) => ({
      kind: 'monitor',
      customer_id: monitor.customer_id,
      id: monitor.monitor_id,
    })),
  )
  for (const evaluated of changed) {
    const { monitor, state } = evaluated
    logger.info(
      {
        monitor: monitor.monitor_id,
        from: monitor.state.decision,
        to: state.decision,
        reason: state.reason,
        votes: decidingVotes(evaluated),
      },
      'decision',
    )
  }
}
