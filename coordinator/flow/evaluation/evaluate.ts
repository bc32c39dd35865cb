/**
 * Evaluates a batch of monitors, in one transaction:
 *
 *   claim and lock ─► read all votes ─► core decides on each ─► incidents and jobs ─► commit
 */

import { sendsMail } from '../../../common/monitor-types/kinds.ts'
import { type Sign, signOfOutage } from '../../core/early-tests/signs.ts'
import { evaluateMonitor, isSteadilyUp } from '../../core/evaluation/evaluate.ts'
import type { Evaluation, MonitorState, VoteView } from '../../core/evaluation/evidence.ts'
import { expectedFailures } from '../../core/evaluation/expected-failures.ts'
import { steadilyDownUntilMs } from '../../core/evaluation/long-outage.ts'
import { isPass } from '../../core/evaluation/verdict.ts'
import { hasPassAfterRejection } from '../../core/loss/rejections.ts'
import { type FailingLocations, followFailingLocations } from '../../core/monitors/failing-locations.ts'
import { announce, announceAll } from '../../store/db/announce.ts'
import type { OfMonitor } from '../../store/db/batch.ts'
import { noteSigns, readOutages } from '../../store/early-tests/signs.ts'
import { readMonitors, type SavedEvaluation, saveEvaluations } from '../../store/evaluation/evaluation.ts'
import { loadEvidence, type WithEvidence } from '../../store/evaluation/evidence.ts'
import { reassignStalled } from '../../store/fleet/assignments.ts'
import { saveFailureRuns } from '../../store/history/failure-runs.ts'
import type { Transaction } from '../context.ts'
import { followCauses } from '../incidents/follow-causes.ts'
import { noteLateReturns } from '../incidents/late-returns.ts'
import { learnOverdue } from '../monitors/follow-ups.ts'
import { applyEffects } from './effects.ts'

type Evaluated = WithEvidence &
  ReturnType<typeof evaluateMonitor> & { failingLocations: FailingLocations | null }

export const readEvidence = async (
  { sql, settings }: Pick<Transaction, 'sql' | 'settings'>,
  monitors: readonly OfMonitor[],
): Promise<WithEvidence[]> =>
  loadEvidence(sql, await readMonitors(sql, monitors), {
    withoutReferences: settings.references.length === 0,
  })

export async function evaluateMonitors(tx: Transaction, claimed: readonly OfMonitor[]): Promise<void> {
  const { sql } = tx
  const loaded = await readEvidence(tx, claimed)
  const all = loaded.map(({ monitor, evidence }): Evaluated => {
    const { rules, now_ms, failing_locations: before } = monitor
    const evaluation = evaluateMonitor(monitor.state, rules, evidence, now_ms)
    const failingLocations = followFailingLocations(before, evaluation.state, rules, evidence, now_ms)
    return { monitor, evidence, ...evaluation, failingLocations }
  })
  const incidentOf = await applyEffects(tx, all)
  const failures = await followCauses(
    tx,
    all.flatMap(({ monitor, state, votes }) => {
      const id = state.incident?.kind === 'down' ? incidentOf(monitor) : null
      return id === null ? [] : { customer_id: monitor.customer_id, id, monitor, votes }
    }),
  )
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
    all.map((one) => ({
      ...toSave(one, incidentOf(one.monitor)),
      failures: failures.get(one.monitor) ?? expectedFailures(one, one.evidence),
    })),
  )
  await saveFailureRuns(
    sql,
    all.flatMap(({ monitor, runs }) => (runs === undefined ? [] : { monitor, ...runs })),
  )
  await reviewPlacement(tx, all)
  await learnOverdue(
    tx,
    all.filter(showsReplyTimes).map(({ monitor }) => monitor),
  )
  await noteSigns(sql, await findSigns(tx, all, incidentOf))
  await announceDecisions(tx, all.filter(looksDifferent))
}

async function findSigns(
  { sql }: Transaction,
  all: readonly Evaluated[],
  incidentOf: (monitor: Evaluated['monitor']) => string | null,
): Promise<Sign[]> {
  const systemIds = all.filter(serviceBeginsToFail).flatMap(({ monitor }) => monitor.mail_system_id ?? [])
  const confirmedIds = all
    .filter(
      ({ monitor, state }) => state.incident?.kind === 'down' && monitor.state.incident?.kind !== 'down',
    )
    .flatMap(({ monitor }) => incidentOf(monitor) ?? [])
  const outages = confirmedIds.length === 0 ? [] : await readOutages(sql, confirmedIds)
  return [
    ...systemIds.map((id): Sign => ({ kind: 'mail_system', id })),
    ...outages.flatMap((outage) => signOfOutage(outage, outage.cause.facts) ?? []),
  ]
}

async function reviewPlacement({ sql }: Transaction, all: readonly Evaluated[]): Promise<void> {
  const idsOf = (some: readonly Evaluated[]) => some.map(({ monitor }) => monitor.monitor_id)
  const keyOf = ({ stalled }: MonitorState) => stalled?.join()
  const hasJoined = ({ monitor, evidence }: Evaluated) =>
    evidence.locations.some(
      ({ probe_id, planned, joined_ms }) => planned && joined_ms !== null && !(probe_id in monitor.joined),
    )
  const changed = all.filter((one) => keyOf(one.state) !== keyOf(one.monitor.state) || hasJoined(one))
  const stalled = all.filter(({ state }) => state.stalled !== undefined)
  if ((await reassignStalled(sql, idsOf(changed), idsOf(stalled))) > 0) await announce(sql, 'assign')
}

const looksDifferent = ({ monitor, state, failingLocations }: Evaluated): boolean =>
  state.decision !== monitor.decision ||
  state.absent !== monitor.state.absent ||
  failingLocations?.regions.join() !== monitor.failing_locations?.regions.join()

function toSave(evaluated: Evaluated, incidentId: string | null): SavedEvaluation {
  const { monitor, evidence, state, awaiting_proof, wake_ms, failingLocations } = evaluated
  const downUntilMs = steadilyDownUntilMs(state, monitor.rules, evidence, monitor.now_ms)
  return {
    monitor,
    state,
    incidentId,
    quiet: downUntilMs !== null || (isSteadilyUp(state) && failingLocations === null),
    failingLocations,
    suggestsWarning: sendsMail(monitor.kind) && incidentId === null && hasPassAfterRejection(evidence),
    awaitingSelfCheck: awaiting_proof,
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
    if (state.decision === monitor.decision) continue
    logger.info(
      {
        monitor: monitor.monitor_id,
        from: monitor.decision,
        to: state.decision,
        reason: state.reason,
        votes: decidingVotes(evaluated),
      },
      'decision',
    )
  }
}
