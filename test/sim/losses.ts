/** An in-memory version of coordinator/flow/loss, which runs the production rules. */
import { applyVerdicts } from '../../coordinator/core/evaluation/counting.ts'
import type { EvaluationEffect, Evidence, MonitorState } from '../../coordinator/core/evaluation/evidence.ts'
import { isPass, type TestFact } from '../../coordinator/core/evaluation/verdict.ts'
import { type ExtraTests, nextExtraTest, startExtraTests } from '../../coordinator/core/loss/extra-tests.ts'
import { type SentMessage, statusOfTimeout } from '../../coordinator/core/loss/messages.ts'
import { type LossState, messagesToRead, reviewLoss } from '../../coordinator/core/loss/review.ts'
import type { Span } from '../../coordinator/core/time/spans.ts'
import type { SimBatch, Surroundings } from './coordination.ts'
import type { SimProbe } from './probe.ts'

/** `testIds`: the messages that counted as lost when it opened. */
export type LossWarning = { atMs: number; testIds: string[] }

type Coordinator = {
  isUp(): boolean
  state(): MonitorState
  evidenceSince(sinceMs: number): Evidence
  ask(probeId: string): void
}

const pollMs = 1000
const retryMs = 60_000
const noLimits = { per_day: Number.POSITIVE_INFINITY, per_hour: Number.POSITIVE_INFINITY }

/** Lasts for one problem period. */
export class Losses {
  readonly warnings: LossWarning[] = []
  readonly #around: Surroundings
  readonly #coordinator: Coordinator
  readonly #messages = new Map<string, SentMessage>()
  readonly #incidents: Span[] = []
  #state: LossState = { loss: null, settled_ms: 0 }
  #extra: ExtraTests = { left: 0, asked_ms: [] }
  #dueMs: number | null = null

  constructor(around: Surroundings, coordinator: Coordinator) {
    this.#around = around
    this.#coordinator = coordinator
  }

  stop(): void {
    this.#dueMs = null
  }

  /** `admitted`: the probe's stored tests, with those of this batch. */
  ingest(probe: SimProbe, { records }: SimBatch, admitted: readonly { fact: TestFact }[]): void {
    for (const { kind, body } of records) {
      if (kind === 'late') this.#arriveLate(body.test_id, body.rtt_ms)
      if (kind !== 'result' || this.#messages.has(body.id)) continue
      const test = admitted.findLast(({ fact }) => fact.id === body.id)?.fact
      if (test === undefined || !(isPass(test.outcome) || test.outcome === 'timeout')) continue
      this.#messages.set(test.id, {
        test_id: test.id,
        probe_id: probe.id,
        region: probe.region,
        sent_ms: test.started_ms,
        status: isPass(test.outcome) ? 'arrived' : 'unverified',
        rtt_ms: body.rtt_ms,
        mx: null,
        server: null,
        server_name: null,
      })
      if (test.outcome === 'timeout') this.#plan(this.#around.events.nowMs)
    }
  }

  noteEffect(effect: EvaluationEffect): void {
    const { nowMs } = this.#around.events
    if (effect.kind === 'resolve_incident')
      for (const span of this.#incidents) span.end_ms = Math.min(span.end_ms, nowMs)
    if (effect.kind !== 'open_incident' && effect.kind !== 'past_incident') return
    const end_ms = effect.kind === 'past_incident' ? effect.ended_ms : Number.POSITIVE_INFINITY
    this.#incidents.push({ start_ms: effect.last_good_ms ?? effect.since_ms, end_ms })
  }

  #arriveLate(testId: string, rtt_ms: number): void {
    const message = this.#messages.get(testId)
    if (message === undefined) return
    this.#messages.set(testId, { ...message, status: 'arrived', rtt_ms })
    this.#plan(this.#around.events.nowMs)
  }

  #plan(atMs: number | null): void {
    if (atMs === null || (this.#dueMs !== null && this.#dueMs <= atMs)) return
    this.#dueMs = atMs
    this.#around.events.at(atMs + pollMs, () => {
      if (this.#dueMs !== atMs) return
      this.#dueMs = null
      if (!this.#coordinator.isUp()) this.#plan(atMs + retryMs)
      else if (this.#coordinator.state().incident === null) this.#review()
      else this.#extra.left = 0
    })
  }

  #review(): void {
    const { rules, events, note } = this.#around
    const { nowMs } = events
    const stored = [...this.#messages.values()]
      .sort((a, b) => a.sent_ms - b.sent_ms)
      .slice(-messagesToRead(rules))
    const evidence = this.#coordinator.evidenceSince(
      stored.find(({ status }) => status === 'unverified')?.sent_ms ?? nowMs,
    )
    const { locations } = applyVerdicts(this.#coordinator.state(), rules, evidence, nowMs).evidence
    const verdicts = new Map(locations.flatMap(({ tests }) => tests).map(({ id, verdict }) => [id, verdict]))
    const messages = stored.map((one) =>
      one.status === 'unverified'
        ? { ...one, status: statusOfTimeout(verdicts.get(one.test_id), {}, { seesLateMail: true }) }
        : one,
    )
    const reviewed = reviewLoss(this.#state, rules, { messages, excluded: this.#incidents }, nowMs)
    for (const message of reviewed.messages) this.#messages.set(message.test_id, message)
    if (this.#state.loss === null && reviewed.state.loss !== null) {
      const testIds = reviewed.messages.flatMap(({ status, test_id }) => (status === 'lost' ? test_id : []))
      this.warnings.push({ atMs: nowMs, testIds })
      note(() => `WARNING mail_loss: ${testIds.join(', ')}`)
    }
    this.#state = reviewed.state
    if (reviewed.extra_tests === 'start') this.#extra = startExtraTests(this.#extra, noLimits, nowMs)
    if (reviewed.extra_tests === 'stop') this.#extra.left = 0
    const probeIds = locations.flatMap(({ planned, lost, probe_id }) => (planned && !lost ? probe_id : []))
    const next = nextExtraTest(this.#extra, rules, probeIds, nowMs)
    this.#extra = next.extra
    if (next.probe_id !== null) this.#coordinator.ask(next.probe_id)
    this.#plan(reviewed.wake_ms)
    this.#plan(next.wake_ms)
  }
}
