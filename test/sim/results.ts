/**
 * The stored test results: an in-memory version of coordinator/store/ingest/ingest.ts and the queries of
 * store/evaluation/evidence.ts.
 */

import { domainOf } from '../../common/mail/headers.ts'
import { isPossibleFailure } from '../../common/outcomes.ts'
import type { LateReturn, Outcome, TestResult } from '../../common/wire/results.ts'
import { domainOfTarget } from '../../coordinator/core/evaluation/contradiction.ts'
import type { Evidence, LocationEvidence, MonitorState } from '../../coordinator/core/evaluation/evidence.ts'
import { deferralOf } from '../../coordinator/core/evaluation/greylisting.ts'
import { passSufficesBeforeMs, testsNeededSinceMs } from '../../coordinator/core/evaluation/needed-tests.ts'
import { isDelayedResult } from '../../coordinator/core/evaluation/past-outage.ts'
import {
  type NewestReturn,
  noOtherTests,
  type OwnTest,
  type SelfCheck,
} from '../../coordinator/core/evaluation/self-checks/record.ts'
import { sameMomentMs } from '../../coordinator/core/evaluation/self-checks/references.ts'
import { needsSteps, readSteps } from '../../coordinator/core/evaluation/self-checks/table.ts'
import { isPass } from '../../coordinator/core/evaluation/verdict.ts'
import { estimateOffsetMs } from '../../coordinator/core/fleet/probe-clock.ts'
import type { TimedTest } from '../../coordinator/core/history/outage-end.ts'
import type { TestEvidence } from '../../coordinator/core/incidents/failure-table.ts'
import { admitResult } from '../../coordinator/core/ingest/admission.ts'
import { referenceStateAfter } from '../../coordinator/core/ingest/reference-state.ts'
import type { LateReturnRow } from '../../coordinator/store/incidents/late-returns.ts'
import type { SimBatch, SimJob, Surroundings } from './coordination.ts'
import type { SpoolRecord } from './journal.ts'
import { type ToldTest, ToldTests } from './loaded-tests.ts'
import type { SimProbe } from './probe.ts'
import { lostMs, type Seats, slotBefore, slotStartedMs } from './seats.ts'
import { wholeSecond } from './signatures.ts'

type Known = {
  tests: ToldTests
  /**
   * Messages to other systems have returned or been lost, so the tests' health evidence must be recomputed.
   */
  healthChanged: boolean
  ids: Set<string>
  overdue: { test_id: string; started_at: number; at: number; ingestedMs: number }[]
  selfChecks: (SelfCheck & { id: string })[]
  /** Replies for other monitors, which are not simulated. One arrives whenever a self-check could pass. */
  returns: NewestReturn[]
  passedMs: number
}

/** What a batch contained, as far as it can trigger an evaluation. */
export type News = {
  /** It has a new result or late reply. */
  told: boolean
  /** It has a result other than `ok`, or an overdue report. */
  troubled: boolean
  /** The probe has passed a self-check. */
  proved: boolean
}

const otherCustomer = 'other.example'
const poolFreshMs = 45_000
/** Server responses are read when an incident opens, so those of the newest failing tests are enough. */
const detailsKept = 200

export class Results {
  readonly #around: Surroundings
  readonly #known = new Map<string, Known>()
  readonly #details = new Map<string, TestEvidence>()
  readonly #lateReturns = new Map<string, LateReturnRow>()
  /** Reference servers that answer no probe, as the store records them. All others have answered. */
  readonly #dead = new Set<string>()
  #lateSinceMs: number | null = null
  #returnedLate = false

  constructor(around: Surroundings) {
    this.#around = around
    for (const probe of around.probes) {
      this.#known.set(probe.id, {
        tests: new ToldTests(),
        healthChanged: false,
        ids: new Set(),
        overdue: [],
        selfChecks: [],
        returns: [],
        passedMs: Number.NEGATIVE_INFINITY,
      })
    }
  }

  /** Skips healthy tests: each location's newest test has passed. */
  fold(seats: Seats): void {
    const nowMs = this.#around.events.nowMs
    this.#details.clear()
    this.#lateReturns.clear()
    this.#dead.clear()
    for (const known of this.#known.values()) {
      known.overdue = []
      known.selfChecks = []
      known.returns = []
      known.tests = new ToldTests()
      known.ids.clear()
    }
    for (const { probeId, assignment } of seats.all) {
      if (probeId === this.#around.lostProbe) continue
      const known = this.#knownOf(probeId)
      const probe = this.#around.probes.find(({ id }) => id === probeId)
      const wallMs = probe?.clock.wallMs(nowMs) ?? nowMs
      const startedMs = slotBefore(assignment, wallMs) - wallMs + nowMs
      const finished_ms = Math.min(nowMs, startedMs + 3000)
      const id = `${probeId}-healthy-${startedMs}`
      const uptime = { boot_id: null, started_uptime_ms: 0, finished_uptime_ms: 0 }
      const times = { started_ms: startedMs, finished_ms }
      const own = { outcome: 'ok' as const, stage: null, ...uptime, ...times }
      const fact = {
        id,
        cause: 'slot' as const,
        attempt: 1,
        first_test_id: null,
        outcome: own.outcome,
        stage: null,
        ...times,
        steps: [],
      }
      known.tests.add({ fact, toldMs: wallMs - nowMs + startedMs, own })
      known.passedMs = startedMs
    }
  }

  ingest(
    probe: SimProbe,
    { records, sealedAtMs }: SimBatch,
    seats: Seats,
    jobs: ReadonlyMap<string, SimJob>,
  ): News {
    const news: News = { told: false, troubled: false, proved: false }
    const lacksMs = this.#lackMs(probe, sealedAtMs)
    for (const record of records) {
      if (record.kind === 'result') {
        const { clock_offset_ms } = record.body
        this.#addResult(
          probe,
          { ...record.body, clock_offset_ms: clock_offset_ms ?? lacksMs },
          seats,
          jobs,
          news,
        )
      }
      if (record.kind === 'overdue') {
        const { test_id, started_at, at } = record.body
        const { overdue } = this.#knownOf(probe.id)
        const nowMs = this.#around.events.nowMs
        if (!overdue.some((known) => known.test_id === test_id))
          overdue.push({ test_id, started_at, at, ingestedMs: nowMs })
        news.troubled = true
      }
      if (record.kind === 'late' && this.#addLateReturn(probe, record.body)) news.told = true
      if (record.kind === 'control' && this.#addControl(probe, record.body)) news.proved = true
    }
    return news
  }

  /** Whether the probe has passed a test since `sinceMs`. */
  hasPassed = (probeId: string, sinceMs: number): boolean => this.#knownOf(probeId).passedMs >= sinceMs

  testsOf = (probeId: string): readonly ToldTest[] => this.#knownOf(probeId).tests.all

  evidence(state: MonitorState, seats: Seats, observing_since_ms: number, testsSinceMs?: number): Evidence {
    const { events, probes, lastSeenMs } = this.#around
    const substitutes = Object.values(state.suspicion?.substitutes ?? {})
    const voting = probes.filter(
      (probe) => substitutes.includes(probe.id) || seats.of(probe.id) !== undefined,
    )
    const asked = [
      testsSinceMs,
      testsNeededSinceMs(state, this.#around.rules, events.nowMs),
      this.#lateSinceMs ?? undefined,
    ]
    const sinceMs = Math.min(...asked.filter((ms) => ms !== undefined))
    const passBeforeMs = passSufficesBeforeMs(state, this.#around.rules, {
      nowMs: events.nowMs,
      sinceMs,
      lateSinceMs: this.#lateSinceMs,
    })
    return {
      locations: voting.map((probe) => this.#location(probe, seats, sinceMs, passBeforeMs)),
      pool: probes
        .filter((probe) => !voting.includes(probe) && events.nowMs - lastSeenMs(probe.id) <= poolFreshMs)
        .map((probe) => ({ probe_id: probe.id, domain: probe.domain })),
      observing_since_ms,
      ...(this.#around.withoutReferences && { without_references: true }),
      late_since_ms: this.#lateSinceMs,
    }
  }

  /** Called after an evaluation. */
  judged(state: MonitorState): void {
    if (state.late === null) this.#lateSinceMs = null
  }

  /** Hands the value over to a store that keeps it with the monitor. */
  takeLateSinceMs(): number | null {
    const lateSinceMs = this.#lateSinceMs
    this.#lateSinceMs = null
    return lateSinceMs
  }

  takeReturnedLate(): boolean {
    const returnedLate = this.#returnedLate
    this.#returnedLate = false
    return returnedLate
  }

  lateReturns = (testIds: readonly string[]): LateReturnRow[] =>
    testIds.flatMap((id) => this.#lateReturns.get(id) ?? [])

  /** The newest tests of these probes. */
  sentBy = (probeIds: readonly string[]): { probe_id: string; started_ms: number; outcome: Outcome }[] =>
    probeIds.flatMap((probe_id) =>
      this.#knownOf(probe_id).tests.all.map(({ fact: { started_ms, outcome } }) => ({
        probe_id,
        started_ms,
        outcome,
      })),
    )

  /** As coordinator/store/incidents/outage-ends.ts reads them. */
  timedTests = (probeIds: readonly string[]): TimedTest[] =>
    probeIds.flatMap((probe_id) =>
      this.#knownOf(probe_id).tests.all.map(({ fact, acceptedMs = null, failedAttempt = null }) => ({
        probe_id,
        outcome: fact.outcome,
        started_ms: fact.started_ms,
        accepted_ms: acceptedMs,
        arrived_ms: isPass(fact.outcome)
          ? fact.finished_ms
          : (this.#lateReturns.get(fact.id)?.returned_at ?? null),
        is_access_failure: false,
        failed_attempt: failedAttempt,
      })),
    )

  /** What a diagnosis needs, by test id. */
  details = (testIds: readonly string[]): Map<string, TestEvidence> =>
    new Map(
      testIds.flatMap((id) => {
        const detail = this.#details.get(id)
        return detail === undefined ? [] : [[id, detail] as const]
      }),
    )

  #location(probe: SimProbe, seats: Seats, sinceMs: number, passBeforeMs: number | null): LocationEvidence {
    const { events, rules, lastSeenMs, connectedMs } = this.#around
    const nowMs = events.nowMs
    const seat = seats.of(probe.id)
    const known = this.#knownOf(probe.id)
    const toldSinceMs = nowMs - (rules.timeout_s + 60) * 1000
    const { passedMs } = known
    if (known.healthChanged) known.tests.prove((own) => this.#stepsOf(own, known))
    known.healthChanged = false
    const lacksMs = this.#lackMs(probe, wholeSecond(probe.clock.wallMs(nowMs)))
    const overdue = known.overdue.filter(
      ({ at, ingestedMs }) => Math.min(at + lacksMs, ingestedMs) > toldSinceMs,
    )
    known.overdue = known.overdue.filter(({ ingestedMs }) => ingestedMs > toldSinceMs)
    return {
      probe_id: probe.id,
      region: probe.region,
      domain: probe.domain,
      planned: seat !== undefined,
      lost: nowMs - lastSeenMs(probe.id) > lostMs,
      assigned_ms: seat?.assignedMs ?? nowMs,
      tests: known.tests.read({
        nowMs,
        lacksMs,
        sinceMs,
        passBeforeMs,
        periodS: rules.period_s,
        timeoutS: rules.timeout_s,
      }),
      overdue: overdue.map(({ test_id, started_at, ingestedMs }) => ({
        test_id,
        started_ms: Math.min(
          started_at + lacksMs,
          ingestedMs - Math.min(rules.slow_s, rules.overdue_s ?? rules.slow_s) * 1000,
        ),
      })),
      connected_ms: connectedMs(probe.id),
      slot_started_ms: seat === undefined ? null : slotStartedMs(seat.assignment, nowMs, lacksMs),
      passed_ms: Number.isFinite(passedMs) ? passedMs : null,
      address_since_ms: null,
      // Every probe has passed its trial before the first problem. The shared worlds run the trials.
      joined_ms: 0,
      monitors_held: 1,
    }
  }

  #stepsOf(test: OwnTest, { selfChecks, returns }: Known) {
    const { kind, target } = this.#around.plan
    return readSteps({
      test,
      record: { ...noOtherTests, selfChecks, returns, impaired: [], peer_message_ms: 0 },
      monitor: { kind, target, domain: domainOfTarget(target), port: null, trouble_since_ms: 0 },
    })
  }

  #addResult(
    probe: SimProbe,
    result: TestResult,
    seats: Seats,
    jobs: ReadonlyMap<string, SimJob>,
    news: News,
  ): void {
    const known = this.#knownOf(probe.id)
    if (known.ids.has(result.id)) return
    const admission = admitResult(result, seats.holdingsOf(probe.id), jobs, this.#around.events.nowMs)
    if ('code' in admission) {
      this.#around.note(() => `refused ${result.id} of ${probe.id}: ${admission.code}`)
      return
    }
    known.ids.add(result.id)
    const { givenMs = Number.NEGATIVE_INFINITY } = jobs.get(result.job_id ?? '') ?? {}
    const toldByMs = Math.min(result.clock_offset_ms ?? 0, this.#around.events.nowMs - result.finished_at)
    const rightMs = Math.max(toldByMs, givenMs - result.started_at)
    const { id, cause, attempt, first_test_id, outcome, boot_id, started_uptime_ms, finished_uptime_ms } =
      result
    const started_ms = result.started_at + rightMs
    const finished_ms = result.finished_at + rightMs
    const { stage = null } = result.detail
    const uptime = { boot_id, started_uptime_ms, finished_uptime_ms }
    const own = { ...result.detail, outcome, stage, started_ms, finished_ms, ...uptime }
    const fact = {
      id,
      cause,
      attempt,
      first_test_id,
      started_ms,
      finished_ms,
      outcome,
      stage,
      steps: [],
      reported_ms: this.#around.events.nowMs,
      ...deferralOf(own, result.detail.server_words ?? '', this.#around.plan.target),
      ...(result.detail.short_timeout_s && { followed_up: true as const }),
    }
    const acceptedMs = result.sent_at === null ? null : result.sent_at + rightMs
    const failed = result.detail.other_failed_attempt ?? result.detail.last_failed_attempt
    const failedAttempt = failed ? { outcome: failed.outcome, started_ms: failed.started_at + rightMs } : null
    known.tests.add({ fact, toldMs: result.started_at, own, acceptedMs, failedAttempt })
    known.healthChanged ||= needsSteps(own)
    if (isPossibleFailure(outcome) && isDelayedResult(finished_ms, this.#around.events.nowMs))
      this.#lateSinceMs = Math.min(this.#lateSinceMs ?? Number.POSITIVE_INFINITY, started_ms)
    news.told = true
    if (outcome !== 'ok') news.troubled = true
    if (outcome === 'ok' || outcome === 'slow') known.passedMs = Math.max(known.passedMs, result.started_at)
    else {
      this.#keepDetail(result)
      // Replies for other monitors may have arrived meanwhile.
      const agoMs = 10_000
      if (this.#around.busy && this.#around.sideWorks(probe.id, finished_ms - agoMs))
        noteReturn(known, {
          domain: otherCustomer,
          boot_id,
          started_uptime_ms: finished_uptime_ms - agoMs,
          reached: null,
        })
    }
  }

  /** Records a late reply to a test that was reported earlier. Returns true if it is new. */
  #addLateReturn({ id: probe_id, region }: SimProbe, { test_id, rtt_ms }: LateReturn): boolean {
    const test = this.#knownOf(probe_id).tests.all.find(({ fact }) => fact.id === test_id)?.fact
    const detail = this.#details.get(test_id)
    if (test === undefined || detail === undefined || this.#lateReturns.has(test_id)) return false
    const returned_at = test.started_ms + rtt_ms
    this.#lateReturns.set(test_id, { test_id, probe_id, region, returned_at, rtt_ms, stamp_at: null })
    this.#details.set(test_id, { ...detail, late: { rtt_ms, legs: null } })
    this.#returnedLate = true
    return true
  }

  #keepDetail({ id, outcome, detail }: TestResult): void {
    this.#details.set(id, { outcome, detail, late: null })
    if (this.#details.size > detailsKept)
      for (const old of [...this.#details.keys()].slice(0, detailsKept / 2)) this.#details.delete(old)
  }

  /** Returns true if the self-check is new and passed. */
  #addControl(probe: SimProbe, test: Extract<SpoolRecord, { kind: 'control' }>['body']): boolean {
    const known = this.#knownOf(probe.id)
    if (known.ids.has(test.id)) return false
    known.ids.add(test.id)
    const { id, reference, outcome, boot_id, started_uptime_ms } = test
    const domain = domainOf(reference)
    const otherReturned =
      this.#around.busy &&
      this.#around.sideWorks(probe.id, probe.clock.trueOfMonotonic(started_uptime_ms) + sameMomentMs)
    known.healthChanged = true
    const told = {
      outcome,
      beside: isPass(outcome) || !otherReturned ? [] : [otherCustomer],
      reached: test.reached ?? null,
    }
    known.selfChecks.push({
      id,
      reference,
      domain,
      boot_id,
      started_uptime_ms,
      ...told,
      dead: this.#dead.has(reference),
    })
    const previous = known.selfChecks.findLast(
      (other) =>
        other.reference === reference &&
        other.boot_id === boot_id &&
        other.started_uptime_ms < started_uptime_ms,
    )
    const answers = referenceStateAfter(told, previous?.outcome ?? null)
    if (answers === true) this.#dead.delete(reference)
    if (answers === false) this.#dead.add(reference)
    if (isPass(outcome)) noteReturn(known, { domain, boot_id, started_uptime_ms, reached: null })
    return isPass(outcome)
  }

  /** The error of the probe's clock, as the probe knows it or as ingest estimates it. */
  #lackMs(probe: SimProbe, sealedAtMs: number): number {
    const { nowMs } = this.#around.events
    return probe.clock.reading(nowMs)?.offsetMs ?? estimateOffsetMs({ sealedAtMs, receivedAtMs: nowMs }) ?? 0
  }

  #knownOf(probeId: string): Known {
    const known = this.#known.get(probeId)
    if (known === undefined) throw new RangeError(`Nothing is known of ${probeId}`)
    return known
  }
}

/** As in the store, only the newest of each domain is kept. */
function noteReturn(known: Known, back: NewestReturn): void {
  const older = known.returns.find(({ domain }) => domain === back.domain)
  if (older?.boot_id === back.boot_id && older.started_uptime_ms >= back.started_uptime_ms) return
  known.healthChanged = true
  known.returns = [back, ...known.returns.filter((other) => other !== older)]
}
