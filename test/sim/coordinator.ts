/**
 * A simulated coordinator that runs the production evaluation. Its database state is kept in memory and
 * survives its crashes. Each evaluation is one transaction.
 */

import {
  evaluateMonitor,
  initialMonitorState,
  isSteadilyUp,
} from '../../coordinator/core/evaluation/evaluate.ts'
import type { EvaluationEffect, MonitorState, VoteView } from '../../coordinator/core/evaluation/evidence.ts'
import { isPass } from '../../coordinator/core/evaluation/verdict.ts'
import { outageEndOf } from '../../coordinator/core/history/outage-end.ts'
import { leadingFailures } from '../../coordinator/core/incidents/cause.ts'
import { hasChanged } from '../../coordinator/core/incidents/failure-change.ts'
import type { SimBatch, SimJob, Surroundings } from './coordination.ts'
import { Jobs } from './jobs.ts'
import { Losses } from './losses.ts'
import type { StatedEnd } from './notifications.ts'
import type { SimProbe } from './probe.ts'
import { Results } from './results.ts'
import { Seats } from './seats.ts'

const reviewMs = 10_000
/**
 * Long before a problem period begins, so that none of its results seem to date from coordinator downtime.
 */
const alwaysMs = 86_400_000

const wellState = (nowMs: number): MonitorState => ({
  ...initialMonitorState(nowMs),
  watched: true,
  decision: 'up',
  reason: 'all_well',
})

const outcomeOfCause = (votes: readonly VoteView[]): string => leadingFailures(votes)[0]?.outcome ?? ''

export class SimCoordinator {
  readonly seats: Seats
  isUp = true
  losses: Losses
  readonly #around: Surroundings
  readonly #results: Results
  readonly #jobs: Jobs
  #state: MonitorState
  #startedMs: number
  #evaluateAtMs: number | null = null
  #evaluateEvent = 0
  #awaitingSelfCheck = new Set<string>()
  #causeOutcome = ''

  constructor(around: Surroundings, holders: readonly SimProbe[]) {
    this.#around = around
    this.#startedMs = around.events.nowMs - alwaysMs
    this.#state = wellState(around.events.nowMs)
    this.#results = new Results(around)
    this.#jobs = new Jobs(around)
    this.seats = new Seats(around, holders)
    this.losses = this.#newLosses()
  }

  get decision(): string {
    return this.#state.decision
  }

  get isQuiet(): boolean {
    return isSteadilyUp(this.#state)
  }

  /** `slow` counts as settled, because a server that is always slow keeps that status. */
  get isSettled(): boolean {
    return isSteadilyUp(this.decision === 'slow' ? { ...this.#state, decision: 'up' } : this.#state)
  }

  crash(): void {
    this.isUp = false
  }

  start(): void {
    this.isUp = true
    this.#startedMs = this.#around.events.nowMs
    const dueMs = this.#evaluateAtMs
    this.#evaluateAtMs = null
    if (dueMs !== null) this.#planEvaluation(Math.max(dueMs, this.#startedMs))
    this.reviewSoon()
  }

  /** Skips healthy tests: each location's newest test has passed, and earlier faults leave no state. */
  fold(): void {
    this.#jobs.clear()
    this.losses.stop()
    this.losses = this.#newLosses()
    this.#results.fold(this.seats)
    this.#startedMs = Math.min(this.#startedMs, this.#around.events.nowMs - alwaysMs)
    this.#evaluate()
  }

  ingest(probe: SimProbe, batch: SimBatch): void {
    const { told, troubled, proved } = this.#results.ingest(probe, batch, this.seats, this.#jobs.given)
    this.losses.ingest(probe, batch, this.testsOf(probe.id))
    if (troubled || (told && !this.isQuiet) || (proved && this.#awaitingSelfCheck.has(probe.id)))
      this.#planEvaluation(this.#around.events.nowMs)
  }

  hasPassed = (probeId: string, sinceMs: number): boolean => this.#results.hasPassed(probeId, sinceMs)

  testsOf = (probeId: string) => this.#results.testsOf(probeId)

  jobsFor = (probeId: string): SimJob[] => this.#jobs.waitingFor(probeId)

  reviewSoon(): void {
    this.#around.events.after(reviewMs, () => this.isUp && this.seats.review())
  }

  #newLosses(): Losses {
    return new Losses(this.#around, {
      isUp: () => this.isUp,
      state: () => this.#state,
      evidenceSince: (sinceMs) => this.#results.evidence(this.#state, this.seats, this.#startedMs, sinceMs),
      ask: (probeId) => this.#ask(probeId, 'open'),
    })
  }

  #ask(probeId: string, cause: SimJob['cause']): void {
    this.#jobs.give(`job-${this.#jobs.count + 1}-${this.#around.events.nowMs}`, probeId, cause)
  }

  #evaluate(): void {
    if (!this.isUp) return
    const { events, rules, onEffect, note } = this.#around
    const before = this.#state
    const evidence = this.#results.evidence(before, this.seats, this.#startedMs)
    const { state, effects, wake_ms, votes, awaiting_proof } = evaluateMonitor(
      before,
      rules,
      evidence,
      events.nowMs,
    )
    this.#state = state
    this.#results.judged(state)
    this.#awaitingSelfCheck = new Set(awaiting_proof)
    if (state.decision !== before.decision) note(() => `decision ${state.decision} ${state.reason}`)
    for (const effect of effects) {
      this.losses.noteEffect(effect)
      if (effect.kind === 'ask') this.#ask(effect.probe_id, effect.cause)
      else onEffect(effect, votes, this.#endOf(effect, before))
    }
    this.#followCause(effects, votes)
    this.#evaluateAtMs = null
    if (wake_ms !== null) this.#planEvaluation(wake_ms)
  }

  /** As coordinator/flow/incidents/outage-ends.ts records it. */
  #endOf(effect: EvaluationEffect, { incident }: MonitorState): StatedEnd | undefined {
    const { slow_s } = this.#around.rules
    if (effect.kind === 'resolve_incident' && incident?.kind === 'down') {
      const witnesses = effect.votes.flatMap(({ vote, probe_id }) => (vote === 'pass' ? probe_id : []))
      const facts = { since_ms: incident.since_ms, slow_s, cause_outcome: this.#causeOutcome }
      return { ...outageEndOf(facts, this.#results.timedTests(witnesses)), witnesses }
    }
    if (effect.kind !== 'past_incident') return undefined
    const { since_ms, last_fail_ms, first_pass_ms, back_ms, votes } = effect
    const witnesses = votes.map(({ probe_id }) => probe_id)
    if (back_ms === undefined) return { last_fail_ms, first_pass_ms, witnesses }
    const tests = this.#results
      .timedTests(witnesses)
      .filter(({ outcome, started_ms }) => isPass(outcome) || started_ms <= back_ms)
    const end = outageEndOf({ since_ms, slow_s, cause_outcome: outcomeOfCause(votes) }, tests)
    return { ...end, first_pass_ms: end.first_pass_ms ?? back_ms, witnesses }
  }

  /** As coordinator/flow/incidents/follow-causes.ts does, by outcomes alone. */
  #followCause(effects: readonly EvaluationEffect[], votes: readonly VoteView[]): void {
    for (const effect of effects)
      if (effect.kind === 'open_incident' || effect.kind === 'confirm_incident')
        this.#causeOutcome = outcomeOfCause(effect.votes)
    const failing = votes.flatMap(({ vote, outcome }) => (vote === 'fail' ? (outcome ?? []) : []))
    if (hasChanged(this.#causeOutcome, failing, this.#around.rules.quorum))
      this.#causeOutcome = outcomeOfCause(votes)
  }

  #planEvaluation(atMs: number): void {
    const { events, evaluationMs } = this.#around
    if (this.#evaluateAtMs !== null && this.#evaluateAtMs <= atMs) return
    this.#evaluateAtMs = atMs
    const event = ++this.#evaluateEvent
    events.at(atMs + evaluationMs(), () => {
      if (event === this.#evaluateEvent) this.#evaluate()
    })
  }
}
