/**
 * The store of the flows in memory: the operations of coordinator/store/flow-store.ts, and no more.
 * test/flow/db/contract*.test.ts run one suite against it and against PostgreSQL.
 */
import type { Outcome } from '../../../common/wire/results.ts'
import type { TestEvidence } from '../../../coordinator/core/alerts/diagnosis.ts'
import type { EscalationPolicy } from '../../../coordinator/core/escalation.ts'
import type { Evidence, MonitorRules, MonitorState } from '../../../coordinator/core/judgement/evidence.ts'
import { noticeWindowMs } from '../../../coordinator/core/judgement/flapping.ts'
import type { MaintenanceWindow, Schedule } from '../../../coordinator/core/maintenance.ts'
import type { Recipient } from '../../../coordinator/store/alerts/incident-steps.ts'
import type { NewPage } from '../../../coordinator/store/alerts/outbox.ts'
import type { Operations, Store } from '../../../coordinator/store/flow-store.ts'
import type { IncidentRow } from '../../../coordinator/store/incidents/incident-log.ts'
import type { ClaimedMonitor } from '../../../coordinator/store/incidents/judging.ts'
import type { LateReturnRow } from '../../../coordinator/store/incidents/late-returns.ts'
import { fleetOperations, quietFleet, type StoredFleet, theFleet } from './fleet-row.ts'
import { Heartbeats } from './heartbeats.ts'
import { incidentOperations, mailIsGone } from './incident-rows.ts'
import { noMailSystems } from './mail-systems.ts'
import { isTold, noticesOf, pageOperations } from './page-rows.ts'
import { isFree, Ongoing, Rows } from './rows.ts'
import { unconfirmedOperations } from './unconfirmed-rows.ts'

export type StoredMonitor = Omit<ClaimedMonitor, 'now_ms'> & {
  quiet: boolean
  awaiting_proof: string[]
  judge_at: number | null
}

export type StoredIncident = IncidentRow & {
  last_good_at: number | null
  acknowledged_by: string | null
  last_fail_at: number | null
  first_pass_at: number | null
}

/** A test and its outcome, its times put right. `sent_ms`: when its mail was accepted, if known. */
export type SentTest = { probe_id: string; started_ms: number; sent_ms?: number; outcome: Outcome }

export type StoredPage = NewPage & {
  customer_id: string
  incident_id: string
  state: 'pending' | 'sending' | 'accepted' | 'failed' | 'cancelled'
  attempts: number
  claimed_by: string | null
  claimed_until: number | null
  doubts: number
  queued_by: string[]
  gateway: string | null
  last_error: string | null
  created_at: number
}

export type StoredEvent = Parameters<Operations['insertIncidentEvent']>[0]
export type StoredJob = Parameters<Operations['insertJob']>[0]

/** What the flows read but never write. */
export type StoreGiven = {
  nowMs: () => number
  evidence: (monitor: ClaimedMonitor, observingSinceMs: number) => Omit<Evidence, 'told_ms' | 'incident_told'>
  details: (testIds: readonly string[]) => Map<string, TestEvidence>
  lateReturns: (testIds: readonly string[]) => LateReturnRow[]
  sentBy: (probeIds: readonly string[]) => SentTest[]
  policy: () => EscalationPolicy | null
  /** By contact id. */
  recipients: ReadonlyMap<string, Recipient[]>
  windows: () => MaintenanceWindow[]
}

/** What a commit tells of. */
export type Commit = { announced: string[]; jobs: StoredJob[]; events: StoredEvent[] }

export class MemoryStore implements Store {
  readonly monitors = new Rows<StoredMonitor>()
  readonly incidents = new Rows<StoredIncident>()
  readonly pages = new Rows<StoredPage>()
  /** Page ids by what makes a page unique. */
  readonly pageKeys = new Rows<string>()
  /** Page ids by the hash of the token. */
  readonly phoneLinks = new Rows<string>()
  readonly fleet = new Rows<StoredFleet>()
  readonly heartbeats: Heartbeats
  readonly events: StoredEvent[] = []
  readonly given: StoreGiven
  readonly #onCommit: (commit: Commit) => void

  constructor(given: StoreGiven, onCommit: (commit: Commit) => void = () => {}) {
    this.given = given
    this.heartbeats = new Heartbeats(given.nowMs)
    this.fleet.committed.set(theFleet, quietFleet)
    this.#onCommit = onCommit
  }

  async transaction<T>(work: (tx: Operations) => Promise<T>): Promise<T> {
    const { ongoing, operations } = this.begin()
    try {
      const value = await work(operations)
      ongoing.commit()
      return value
    } catch (error) {
      ongoing.rollback()
      throw error
    }
  }

  begin(): { ongoing: Ongoing; operations: Operations } {
    const ongoing = new Ongoing(this.given.nowMs())
    const commit: Commit = { announced: [], jobs: [], events: [] }
    ongoing.onCommit(() => {
      this.events.push(...commit.events)
      this.#onCommit(commit)
    })
    return { ongoing, operations: this.#operations(ongoing, commit) }
  }

  /**
   * Marks like ingest does, after a judgement that is under way. `lateSinceMs`: the start of failures that
   * were reported late.
   */
  async mark(
    monitorId: string,
    atMs: number,
    lateSinceMs: number | null = null,
    returnedLate = false,
  ): Promise<void> {
    while (this.monitors.holders.has(monitorId)) await isFree(this.monitors, monitorId)
    const monitor = this.monitors.committed.get(monitorId)
    if (monitor === undefined) return
    const judge_at = earliest([monitor.judge_at, atMs])
    const late_since_ms = earliest([monitor.late_since_ms, lateSinceMs])
    const returned_late = monitor.returned_late || returnedLate
    this.monitors.committed.set(monitorId, { ...monitor, judge_at, late_since_ms, returned_late })
  }

  /** Removes what is over, but keeps notices that still count. */
  tidyUp(): void {
    const countedMs = this.given.nowMs() - noticeWindowMs
    for (const [id, { resolved_at }] of this.incidents.committed)
      if (resolved_at !== null && resolved_at <= countedMs) this.incidents.committed.delete(id)
    for (const [id, { state, created_at }] of this.pages.committed)
      if (state !== 'pending' && state !== 'sending' && created_at <= countedMs)
        this.pages.committed.delete(id)
    for (const [hash, id] of this.phoneLinks.committed)
      if (!this.pages.committed.has(id)) this.phoneLinks.committed.delete(hash)
    this.pageKeys.committed.clear()
    this.events.length = 0
    this.heartbeats.tidyUp()
  }

  nextJudgementDue = (): number | null =>
    earliest([...this.monitors.committed.values()].map(({ judge_at }) => judge_at))
  nextStepDue = (): number | null =>
    earliest(
      [...this.incidents.committed.values()].map((incident) =>
        mailIsGone(incident, this.monitors.committed.get(incident.monitor_id)) ? incident.next_step_at : null,
      ),
    )
  nextPageDue = (): number | null =>
    earliest(
      [...this.pages.committed.values()].map(({ state, due_at, claimed_until }) =>
        state === 'pending' ? due_at : state === 'sending' ? claimed_until : null,
      ),
    )

  /** When a page can next be claimed. Like `nextPageDue`, but earlier if its sender is certain to be gone. */
  nextPageClaimable = (): number | null =>
    earliest(
      [...this.pages.committed.values()].map(({ state, due_at, claimed_until, claimed_by }) => {
        if (state === 'pending') return due_at
        if (state !== 'sending' || claimed_until === null || claimed_by === null) return null
        return Math.min(claimed_until, this.heartbeats.goneMs(claimed_by))
      }),
    )

  #operations(tx: Ongoing, commit: Commit): Operations {
    const { given, monitors } = this
    const claimed = (monitorId: string): ClaimedMonitor | null => {
      const row = tx.read(monitors, monitorId)
      if (row === undefined) return null
      const { quiet: _, awaiting_proof: __, judge_at: ___, ...monitor } = row
      return { ...monitor, now_ms: given.nowMs() }
    }
    return {
      nowMs: async () => given.nowMs(),
      announce: async (channel, ..._payload) => {
        commit.announced.push(channel)
      },
      claimDueMonitor: async () => {
        const due = tx
          .all(monitors)
          .filter(({ judge_at }) => judge_at !== null && judge_at <= tx.startedMs)
          .sort((a, b) => (a.judge_at ?? 0) - (b.judge_at ?? 0))
        const free = due.find(({ monitor_id }) => tx.tryLock(monitors, monitor_id))
        return free === undefined ? null : claimed(free.monitor_id)
      },
      lockMonitor: async (_customerId, monitorId) => {
        await tx.lock(monitors, monitorId)
        return claimed(monitorId)
      },
      loadEvidence: async (monitor) => ({
        ...given.evidence(monitor, this.heartbeats.observingSinceMs(tx.startedMs)),
        told_ms: noticesOf(this, tx, monitor.monitor_id),
        incident_told: isTold(this, tx, monitor.incident_id),
      }),
      saveJudgement: async ({ monitor_id }, { state, incidentId, quiet, awaitingProof, judgeAtMs }) => {
        const saved = {
          state,
          incident_id: incidentId,
          quiet,
          awaiting_proof: awaitingProof,
          judge_at: judgeAtMs,
        }
        await tx.update(
          monitors,
          monitor_id,
          () => true,
          (row) => ({
            ...row,
            ...saved,
            returned_late: false,
            late_since_ms: state.late === null ? null : row.late_since_ms,
          }),
        )
      },
      postponeJudgement: async ({ monitor_id }, delayMs) => {
        await tx.update(
          monitors,
          monitor_id,
          () => true,
          (row) => ({ ...row, judge_at: tx.startedMs + delayMs }),
        )
      },
      insertJob: async (job) => {
        commit.jobs.push(job)
      },
      insertIncidentEvent: async (event) => {
        commit.events.push(event)
      },
      readTestEvidence: async (_customerId, testIds) => given.details(testIds),
      listUnloggedReturns: async (_customerId, incidentId) => {
        const logged = [...this.events, ...commit.events].flatMap(({ type, incident_id, detail }) =>
          type === 'returned_late' && incident_id === incidentId ? [detail.test_id] : [],
        )
        const testIds =
          tx.read(this.incidents, incidentId)?.vantages.flatMap(({ test_id }) => test_id ?? []) ?? []
        return given.lateReturns(testIds).filter(({ test_id }) => !logged.includes(test_id))
      },
      // Responders' clocks are not modelled, so legs stay unknown.
      listStampedTests: async () => [],
      readMonitorPolicy: async () => given.policy(),
      readRecipients: async (_customerId, contactIds) =>
        contactIds.flatMap((id) => given.recipients.get(id) ?? []),
      holdWindowsOfMonitor: async () =>
        given
          .windows()
          .filter(
            ({ valid_until_ms, schedule }) => valid_until_ms === null && !isOver(schedule, tx.startedMs),
          ),
      windowHistory: async (_customerId, _monitorId, fromMs, toMs) =>
        given
          .windows()
          .filter(
            ({ schedule, valid_from_ms, valid_until_ms }) =>
              valid_from_ms < toMs && (valid_until_ms ?? toMs) > fromMs && !isOver(schedule, fromMs),
          ),
      listNotices: async ({ monitor_id }) => noticesOf(this, tx, monitor_id),
      ...fleetOperations(this, tx, () => [...this.events, ...commit.events]),
      ...incidentOperations(this, tx),
      ...noMailSystems,
      ...pageOperations(this, tx),
      ...unconfirmedOperations(this, tx),
    }
  }
}

const isOver = (schedule: Schedule, atMs: number): boolean =>
  schedule.kind === 'once' && schedule.ends_ms <= atMs

export const storedMonitor = (
  name: { customer_id: string; monitor_id: string },
  rules: MonitorRules,
  state: MonitorState,
): StoredMonitor => ({
  ...name,
  name: 'Mail of Example',
  mail_system_id: null,
  target_domain: 'customer.example',
  port: null,
  target_generation: 1,
  state,
  incident_id: null,
  late_since_ms: null,
  returned_late: false,
  rules,
  quiet: true,
  awaiting_proof: [],
  judge_at: null,
})

const earliest = (times: (number | null)[]): number | null =>
  times.reduce((first, time) => (time === null || (first !== null && first <= time) ? first : time), null)
