/** One monitor at the coordinator: its results and assignments in memory, and the production decisions. */

import { isPossibleFailure } from '../../../common/outcomes.ts'
import type { Assignment, JobCause } from '../../../common/wire/assignment.ts'
import type { Overdue, TestResult } from '../../../common/wire/results.ts'
import {
  evaluateMonitor,
  initialMonitorState,
  isSteadilyUp,
} from '../../../coordinator/core/evaluation/evaluate.ts'
import type {
  Evidence,
  LocationEvidence,
  MonitorState,
} from '../../../coordinator/core/evaluation/evidence.ts'
import { deferralOf, relayingOf } from '../../../coordinator/core/evaluation/greylisting.ts'
import {
  passSufficesBeforeMs,
  testsNeededSinceMs,
  troubleSinceMs,
} from '../../../coordinator/core/evaluation/needed-tests.ts'
import { isDelayedResult } from '../../../coordinator/core/evaluation/past-outage.ts'
import { failsWidely } from '../../../coordinator/core/evaluation/self-checks/fails-widely.ts'
import { readSteps } from '../../../coordinator/core/evaluation/self-checks/table.ts'
import { isPass, type TestFact } from '../../../coordinator/core/evaluation/verdict.ts'
import { canRun } from '../../../coordinator/core/fleet/can-run.ts'
import type { TrackRecord } from '../../../coordinator/core/fleet/handover.ts'
import { succession } from '../../../coordinator/core/fleet/succession.ts'
import { isRefusal, type Trials } from '../../../coordinator/core/fleet/trial-states.ts'
import type { Events } from '../events.ts'
import { ToldTests } from '../loaded-tests.ts'
import { carryOut, type Notification } from '../notifications.ts'
import { slotStartedMs } from '../seats.ts'
import type { ProbeRow } from './probe-rows.ts'
import { type Monitor, startMs } from './setting.ts'

export type Seat = Assignment & { probe_id: string; period_s: number; assignedMs: number }

export type MonitorSurroundings = {
  events: Events
  rows: readonly ProbeRow[]
  hasReference: boolean
  incidentSinceMs: (monitor: Monitor) => number | null
  monitorsHeldBy: (probeId: string) => number
  ask: (monitor: Monitor, probeId: string, cause: JobCause) => void
  onAssignments: () => void
  note: (line: () => string) => void
}

type Known = { tests: ToldTests; overdue: Overdue[]; record: TrackRecord }

export class MonitorRow {
  readonly monitor: Monitor
  readonly pages: Notification[] = []
  state: MonitorState = initialMonitorState(startMs)
  /** Including those that have ended. */
  seats: Seat[] = []
  wasBlocked = false
  readonly #around: MonitorSurroundings
  readonly #epochMs: number
  readonly #known: Map<string, Known>
  #trials: Trials = {}
  #awaiting: string[] = []
  #lateSinceMs: number | null = null
  #evaluateMs: number | null = null
  #assignMs: number | null = null

  constructor(monitor: Monitor, epochMs: number, around: MonitorSurroundings) {
    this.monitor = monitor
    this.#epochMs = epochMs
    this.#around = around
    const unknown = () => ({
      tests: new ToldTests(),
      overdue: [],
      record: { passed_ms: 0, failed_ms: 0, asked_ms: 0 },
    })
    this.#known = new Map(around.rows.map(({ probe }) => [probe.id, unknown()]))
  }

  get held(): Seat[] {
    return this.seats.filter(({ last_slot }) => last_slot === null)
  }

  recordOf = (probeId: string): TrackRecord => this.#knownOf(probeId).record
  newestAt = (probeId: string): TestFact | undefined => this.#knownOf(probeId).tests.all.at(-1)?.fact

  addResult(probeId: string, result: TestResult, isTrial: boolean): void {
    const { nowMs } = this.#around.events
    const {
      id,
      cause,
      attempt,
      first_test_id,
      outcome,
      detail,
      started_at: started_ms,
      finished_at: finished_ms,
    } = result
    const own = { ...result, ...detail, stage: detail.stage ?? null, started_ms, finished_ms }
    const fact = {
      ...{ id, cause, attempt, first_test_id, outcome, stage: own.stage, started_ms, finished_ms },
      ...deferralOf({ ...detail, outcome }, detail.server_words ?? '', this.monitor.plan.target),
      ...relayingOf({ ...detail, outcome }),
      ...(detail.short_timeout_s && { followed_up: true as const }),
      reported_ms: nowMs,
      steps: [],
    }
    const { tests, record } = this.#knownOf(probeId)
    tests.add({ fact, own, toldMs: started_ms })
    const newest = isPass(outcome) ? 'passed_ms' : 'failed_ms'
    record[newest] = Math.max(record[newest], started_ms)
    const joins = isPass(outcome) && !record.joined_ms
    if (joins) record.joined_ms = started_ms
    if (!isPass(outcome)) {
      record.failure = { outcome, reason_code: detail.reason_code ?? null }
      if ((record.first_failed_ms ?? 0) <= record.passed_ms) record.first_failed_ms = started_ms
    }
    if (isPossibleFailure(outcome) && isDelayedResult(finished_ms, nowMs))
      this.#lateSinceMs = Math.min(this.#lateSinceMs ?? nowMs, started_ms)
    if (isTrial || joins) this.assignAt(nowMs + 100)
    if (outcome !== 'ok' || !isSteadilyUp(this.state)) this.#evaluateAt(nowMs)
  }

  addOverdue(probeId: string, overdue: Overdue): void {
    this.#knownOf(probeId).overdue.push(overdue)
    this.#evaluateAt(this.#around.events.nowMs)
  }

  probePassed(probeId: string): void {
    if (this.#awaiting.includes(probeId)) this.#evaluateAt(this.#around.events.nowMs)
  }

  assignAt(atMs: number): void {
    if (this.#assignMs !== null && this.#assignMs <= atMs) return
    this.#assignMs = atMs
    this.#around.events.at(atMs + 50, () => this.#assignMs === atMs && this.#assign())
  }

  #evaluateAt(atMs: number): void {
    if (this.#evaluateMs !== null && this.#evaluateMs <= atMs) return
    this.#evaluateMs = atMs
    this.#around.events.at(atMs + 50, () => this.#evaluateMs === atMs && this.#evaluate())
  }

  /** As coordinator/flow/fleet/assign.ts does. */
  #assign(): void {
    const { events, rows, ask, onAssignments, note } = this.#around
    const { monitor, state } = this
    const { nowMs } = events
    const generations = {
      customer_id: monitor.id,
      generation: 1,
      target_generation: 1,
      epoch_ms: this.#epochMs,
    }
    const wanted = { ...monitor.rules, ...generations, plan: monitor.plan, now_ms: nowMs, idle: false }
    const is_troubled = state.incident !== null || state.suspicion !== null
    const records = new Map([...this.#known].map(([id, { record }]) => [id, record]))
    const { given, ended, testsAtOnce, askedIds, trials, review_ms } = succession(
      {
        ...wanted,
        wanted: monitor.rules.vantages,
        is_troubled,
        trials: this.#trials,
        is_watched: state.watched,
        stalled: state.stalled ?? null,
      },
      this.held,
      rows.map((row) => row.candidate(nowMs)),
      state.watched ? records : undefined,
    )
    this.#trials = trials
    this.seats = this.seats.map((seat) => ({ ...seat, ...ended.find(({ id }) => id === seat.id) }))
    for (const one of given)
      this.seats.push({
        ...one,
        id: `${monitor.id}-${this.seats.length}`,
        period_s: monitor.rules.period_s,
        assignedMs: nowMs,
      })
    if (given.length + ended.length > 0) {
      note(() => `${monitor.id} is at ${this.held.map(({ probe_id }) => probe_id)}`)
      onAssignments()
    }
    for (const probeId of [...(testsAtOnce ? given.map(({ probe_id }) => probe_id) : []), ...askedIds]) {
      this.recordOf(probeId).asked_ms = nowMs
      ask(monitor, probeId, 'test_now')
    }
    this.#assignMs = null
    if (review_ms !== null) this.assignAt(review_ms)
  }

  #evaluate(): void {
    const { events, ask, note } = this.#around
    const { monitor, state: before } = this
    const { state, effects, wake_ms, votes, awaiting_proof } = evaluateMonitor(
      before,
      monitor.rules,
      this.#evidence(),
      events.nowMs,
    )
    this.state = state
    this.#awaiting = awaiting_proof
    this.wasBlocked ||= Object.keys(state.blocked).length > 0
    if (state.late === null) this.#lateSinceMs = null
    if (state.decision !== before.decision)
      note(
        () =>
          `${monitor.id} ${state.decision}: ${votes.map(({ probe_id, reason }) => `${probe_id} ${reason}`)}`,
      )
    for (const effect of effects) {
      if (effect.kind === 'ask') ask(monitor, effect.probe_id, effect.cause)
      else {
        const said = carryOut(this, effect, votes, events.nowMs)
        note(() => `${monitor.id} ${said}`)
      }
    }
    const keyOf = ({ stalled }: MonitorState) => stalled?.join()
    if (keyOf(state) !== keyOf(before)) this.assignAt(events.nowMs)
    this.#evaluateMs = null
    if (wake_ms !== null) this.#evaluateAt(wake_ms)
  }

  #evidence(): Evidence {
    const { events, rows, hasReference } = this.#around
    const { nowMs } = events
    const ids = [
      ...this.held.map(({ probe_id }) => probe_id),
      ...Object.values(this.state.suspicion?.substitutes ?? {}),
    ]
    const isSpare = (row: ProbeRow) =>
      !ids.includes(row.probe.id) &&
      !row.isLost(nowMs) &&
      canRun(row.candidate(nowMs), this.monitor.plan) === 'yes'
    return {
      locations: rows.filter(({ probe }) => ids.includes(probe.id)).map((row) => this.#location(row)),
      pool: rows.filter(isSpare).map(({ probe }) => ({ probe_id: probe.id, domain: probe.domain })),
      observing_since_ms: 0,
      late_since_ms: this.#lateSinceMs,
      has_responder: true,
      without_references: !hasReference,
    }
  }

  #location(row: ProbeRow): LocationEvidence {
    const { events, incidentSinceMs, monitorsHeldBy } = this.#around
    const { nowMs } = events
    const { rules, plan, domain } = this.monitor
    const { id } = row.probe
    const { tests, overdue, record } = this.#knownOf(id)
    const seat = this.held.find(({ probe_id }) => probe_id === id)
    const sinceMs = Math.min(
      testsNeededSinceMs(this.state, rules, nowMs),
      this.#lateSinceMs ?? Number.POSITIVE_INFINITY,
    )
    const passBeforeMs = passSufficesBeforeMs(this.state, rules, {
      nowMs,
      sinceMs,
      lateSinceMs: this.#lateSinceMs,
    })
    const monitor = {
      ...plan,
      domain,
      port: null,
      trouble_since_ms: troubleSinceMs(this.state, rules, { nowMs, sinceMs }),
    }
    const fails_widely = failsWidely({ contradicted: row.contradicted, monitors_held: monitorsHeldBy(id) })
    const probeRecord = { ...row.recordFor(incidentSinceMs), fails_widely }
    tests.prove((test) => readSteps({ test, record: probeRecord, monitor }))
    return {
      probe_id: id,
      region: id,
      domain: row.probe.domain,
      planned: seat !== undefined,
      lost: row.isLost(nowMs),
      assigned_ms: seat?.assignedMs ?? nowMs,
      tests: tests.read({
        nowMs,
        lacksMs: 0,
        sinceMs,
        passBeforeMs,
        periodS: rules.period_s,
        timeoutS: rules.timeout_s,
      }),
      overdue: overdue
        .filter(({ at }) => at > nowMs - (rules.timeout_s + 60) * 1000)
        .map(({ test_id, started_at }) => ({ test_id, started_ms: started_at })),
      connected_ms: row.connectedMs,
      slot_started_ms: seat === undefined ? null : slotStartedMs(seat, nowMs, 0),
      passed_ms: record.passed_ms || null,
      address_since_ms: null,
      joined_ms: record.joined_ms ?? null,
      ...(isRefusal(this.#trials[id]) && { is_refused: true }),
      rejected_by: row.rejectedBy,
      monitors_held: monitorsHeldBy(id),
    }
  }

  #knownOf = (probeId: string) => this.#known.get(probeId) as Known
}
