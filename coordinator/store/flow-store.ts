/**
 * What judging, escalating and paging ask of the store. They see nothing else of it, so the simulator in
 * `test/sim/flows` runs them on rows in memory.
 */

import { systemRuntime } from '../../common/runtime.ts'
import { claimDuePages } from './alerts/claim.ts'
import * as incidentSteps from './alerts/incident-steps.ts'
import * as outbox from './alerts/outbox.ts'
import { findPhoneLink, insertPhoneLink } from './alerts/phone-links.ts'
import { readSchedules } from './alerts/schedules.ts'
import { mergeWaiting } from './alerts/summaries.ts'
import { announce, type Channels } from './db/announce.ts'
import { databaseNowMs } from './db/clock.ts'
import type { Sql, SqlPool } from './db/connection.ts'
import { shares, Turns } from './db/turns.ts'
import { lockBlindSpell, lockFleet, saveBlindSpell, saveFleetGuard } from './fleet/fleet.ts'
import { listStampedTests } from './history/legs.ts'
import { recordOutageEnd } from './history/outages.ts'
import { readTestEvidence } from './history/results.ts'
import { listNotices } from './incidents/customer-told.ts'
import { loadEvidence } from './incidents/evidence.ts'
import * as incidentLog from './incidents/incident-log.ts'
import { acknowledgeIncident } from './incidents/incidents.ts'
import * as joining from './incidents/joined-incidents.ts'
import * as judging from './incidents/judging.ts'
import { listUnloggedReturns } from './incidents/late-returns.ts'
import * as unconfirmed from './incidents/unconfirmed.ts'
import { holdWindowsOfMonitor, windowHistory } from './monitors/maintenance.ts'
import { assignedProbes } from './monitors/monitors.ts'

/** Each takes the connection of its transaction first, which `transactionOn` fills in. */
const operations = {
  nowMs: databaseNowMs,

  claimDueMonitor: judging.claimDueMonitor,
  lockMonitor: judging.lockMonitor,
  loadEvidence,
  saveJudgement: judging.saveJudgement,
  postponeJudgement: judging.postponeJudgement,
  insertJob: judging.insertJob,
  listNotices,

  codeIsFree: incidentLog.codeIsFree,
  insertIncident: incidentLog.insertIncident,
  confirmIncident: incidentLog.confirmIncident,
  endIncidentSeries: incidentLog.endIncidentSeries,
  setIncidentCause: incidentLog.setIncidentCause,
  closeIncident: incidentLog.closeIncident,
  acknowledgeIncident,
  readIncident: incidentLog.readIncident,
  insertIncidentEvent: incidentLog.insertIncidentEvent,
  readTestEvidence,
  listUnloggedReturns,
  listStampedTests,
  recordOutageEnd,

  claimDueStep: incidentSteps.claimDueStep,
  setNextStep: incidentSteps.setNextStep,
  amendPaging: incidentSteps.amendPaging,
  readPaged: incidentSteps.readPaged,
  holdStep: incidentSteps.holdStep,
  hastenStep: incidentSteps.hastenStep,
  holdWindowsOfMonitor,
  windowHistory,
  readMonitorPolicy: incidentSteps.readMonitorPolicy,
  readRecipients: incidentSteps.readRecipients,
  readSchedules,

  readMembers: joining.readMembers,
  lockMembers: joining.lockMembers,
  joinIncident: joining.joinIncident,
  partIncident: joining.partIncident,
  lockJoined: joining.lockJoined,
  rewordAllClear: joining.rewordAllClear,
  assignedProbes,

  witnessIncident: unconfirmed.witnessIncident,
  countUnjudgedSystems: unconfirmed.countUnjudgedSystems,
  readOperatorPage: unconfirmed.readOperatorPage,
  putOffIncident: unconfirmed.putOffIncident,
  askCustomer: unconfirmed.askCustomer,
  listUnjudged: unconfirmed.listUnjudged,
  listNotWatched: unconfirmed.listNotWatched,

  lockFleet,
  saveFleetGuard,
  lockBlindSpell,
  saveBlindSpell,

  insertPage: outbox.insertPage,
  readInformed: outbox.readInformed,
  cancelPendingPages: outbox.cancelPendingPages,
  cancelUnheardPages: outbox.cancelUnheardPages,
  claimDuePages,
  mergeWaiting,
  noteQueued: outbox.noteQueued,
  acceptPage: outbox.acceptPage,
  postponePage: outbox.postponePage,
  failPage: outbox.failPage,
  cancelPage: outbox.cancelPage,
  insertPhoneLink,
  findPhoneLink,
}

type Bound<F> = F extends (sql: Sql, ...args: infer A) => infer R ? (...args: A) => R : never

/** The operations of one transaction. */
export type Operations = {
  [Name in keyof typeof operations]: Bound<(typeof operations)[Name]>
} & {
  /** Told with the commit; it only shortens a poll. */
  announce<C extends keyof Channels>(
    channel: C,
    ...payload: Channels[C] extends undefined ? [] : [Channels[C]]
  ): Promise<void>
}

export type Store = {
  /** Commits everything that `work` did, or nothing if it throws. */
  transaction<T>(work: (operations: Operations) => Promise<T>): Promise<T>
}

export function flowStore(pool: SqlPool): Store {
  const turns = {
    judgements: new Turns(shares.judgements, systemRuntime),
    steps: new Turns(shares.steps, systemRuntime),
    sms: new Turns(shares.pages, systemRuntime),
    others: new Turns(shares.pages, systemRuntime),
  }
  const inTurn = (sql: Sql): Partial<Operations> => ({
    claimDueMonitor: () => judging.claimDueMonitor(sql, turns.judgements),
    claimDueStep: () => incidentSteps.claimDueStep(sql, turns.steps),
    claimDuePages: (coordinatorId, limit, leaseMs, inHand, lane) =>
      claimDuePages(
        sql,
        coordinatorId,
        limit,
        leaseMs,
        inHand,
        lane,
        typeof lane === 'object' ? turns.others : turns.sms,
      ),
  })
  return {
    transaction: (work) => pool.begin((sql) => work(Object.assign(transactionOn(sql), inTurn(sql)))),
  }
}

/** The operations on a transaction that is open already. */
export function transactionOn(sql: Sql): Operations {
  const bound = Object.entries({ ...operations, announce }).map(([name, operation]) => [
    name,
    (operation as (...args: unknown[]) => unknown).bind(null, sql),
  ])
  return Object.fromEntries(bound)
}
