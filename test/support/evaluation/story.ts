/**
 * A harness around the pure evaluation. Probes follow their timetable, re-test and run jobs. The story
 * scripts what happens to messages, and when links and coordinators are offline. Times are seconds since the
 * start. Events are reported as lines:
 *
 *   20:05 suspected test_failed
 *   20:06 ask us, ap
 *   40:31 down quorum_fails
 *   40:31 PAGE customer, since 20:00: eu fail, us fail, ap fail
 */

import { isPossibleFailure } from '../../../common/outcomes.ts'
import { applyVerdicts } from '../../../coordinator/core/evaluation/counting.ts'
import {
  evaluateMonitor,
  evaluateSteps,
  initialMonitorState,
  isSteadilyUp,
  resolveByHand,
} from '../../../coordinator/core/evaluation/evaluate.ts'
import type {
  EvaluationEffect,
  EvaluationReason,
  Evidence,
  MonitorRules,
  MonitorState,
  MonitorStatus,
  VoteView,
} from '../../../coordinator/core/evaluation/evidence.ts'
import { isDelayedResult } from '../../../coordinator/core/evaluation/past-outage.ts'
import type { TestFact } from '../../../coordinator/core/evaluation/verdict.ts'
import { type Ended, evidenceOf, goOn, makeProbe, noteLogin, type Probe } from './probe.ts'
import { ReportedTest } from './reported-test.ts'
import { defaultRules, type Fate, factsOf, fateMs, lateMs, outcomeOf, type Setting } from './setting.ts'
import { ballots, clock, startMs } from './words.ts'

const heartbeatMs = 5000

/** A change of the status or of its reason. */
export type Change = { from: MonitorStatus; to: MonitorStatus; reason: EvaluationReason }

export class Story {
  readonly lines: string[] = []
  readonly rules: MonitorRules
  readonly opened: { at: number; kind: string }[] = []
  readonly changes: Change[] = []
  state: MonitorState
  readonly #setting: Required<Setting>
  readonly #joinedMs = new Map<Probe, number>()
  readonly #probes: Probe[]
  /** By time, and then in the order in which they were planned. */
  readonly #events: { ms: number; run: () => void }[] = []
  #nowMs = startMs
  #wakeMs: number | null = null
  #observingSinceMs = startMs - 86_400_000
  #tests = 0
  #lateSinceMs: number | null = null

  constructor(setting: Setting = {}) {
    const regions = setting.regions ?? ['eu', 'us', 'ap']
    this.rules = {
      ...defaultRules,
      vantages: regions.length,
      quorum: Math.min(2, regions.length),
      ...setting.rules,
    }
    this.#setting = {
      mail: () => 'ok',
      proves: () => true,
      linked: () => true,
      alive: () => true,
      coordinating: () => true,
      failsWidely: () => false,
      retired: () => false,
      listed: () => false,
      isNew: () => false,
      withoutReferences: false,
      pool: [],
      watched: true,
      rules: {},
      domainOf: (region) => ({ region, asn: null, return_domain: `${region}.probe.example` }),
      ...setting,
      regions,
    }
    this.state = {
      ...initialMonitorState(startMs),
      ...(this.#setting.watched ? { watched: true, decision: 'up' as const } : {}),
    }
    this.#probes = [...regions, ...this.#setting.pool].map((region, index) =>
      makeProbe(region, index < regions.length, (this.rules.period_s * index) / regions.length, startMs),
    )
    for (const probe of this.#probes) {
      if (probe.planned) this.#at(startMs + probe.phase * 1000, () => this.#runSlot(probe))
    }
    this.#at(startMs, () => this.#heartbeat(true))
    this.evaluate()
  }

  /** Advances to this second. */
  until(at: number): this {
    const endMs = startMs + at * 1000
    for (;;) {
      const [event] = this.#events
      const wakeMs = this.#coordinating(this.#nowMs) ? this.#wakeMs : null
      const nextMs = Math.min(event?.ms ?? Number.POSITIVE_INFINITY, wakeMs ?? Number.POSITIVE_INFINITY)
      if (nextMs > endMs) break
      const wasCoordinating = this.#coordinating(this.#nowMs)
      this.#nowMs = Math.max(this.#nowMs, nextMs)
      if (!wasCoordinating && this.#coordinating(this.#nowMs)) this.#observingSinceMs = this.#nowMs
      if (event !== undefined && event.ms <= nextMs) {
        this.#events.shift()
        event.run()
      } else this.evaluate()
    }
    this.#nowMs = endMs
    return this
  }

  /** The lines since the last call. */
  told(): string[] {
    return this.lines.splice(0)
  }

  #isPlanned = ({ planned, region }: Probe): boolean =>
    planned && !this.#setting.retired(region, this.second())

  evidence(): Evidence {
    const now = this.#nowMs
    const substitutes = Object.values(this.state.suspicion?.substitutes ?? {})
    const isLost = (probe: Probe) => now - probe.lastSeenMs > 60_000
    return {
      locations: this.#probes
        .filter((probe) => this.#isPlanned(probe) || substitutes.includes(probe.region))
        .map((probe) => ({
          ...evidenceOf(probe, startMs, this.#setting.failsWidely(probe.region, this.second())),
          domain: this.#setting.domainOf(probe.region),
          lost: isLost(probe),
          monitors_held: 4,
          rejected_by: this.#setting.listed(probe.region, this.second()) ? 3 : 0,
          joined_ms: this.#setting.isNew(probe.region) ? (this.#joinedMs.get(probe) ?? null) : 0,
        })),
      pool: this.#probes
        .filter((probe) => !probe.planned && !isLost(probe) && !substitutes.includes(probe.region))
        .map((probe) => ({ probe_id: probe.region, domain: this.#setting.domainOf(probe.region) })),
      observing_since_ms: this.#observingSinceMs,
      late_since_ms: this.#lateSinceMs,
      has_responder: true,
      without_references: this.#setting.withoutReferences,
    }
  }

  evaluate(): void {
    if (!this.#coordinating(this.#nowMs)) return
    const before = this.state
    const evidence = this.evidence()
    const evaluation = evaluateMonitor(before, this.rules, evidence, this.#nowMs)
    this.state = evaluation.state
    if (this.state.late === null) this.#lateSinceMs = null
    this.#wakeMs = evaluation.wake_ms
    this.#noteChange(before, () =>
      evaluateSteps(before, applyVerdicts({ ...before, blocked: {} }, this.rules, evidence, this.#nowMs)).map(
        ({ state }) => state,
      ),
    )
    const asked = evaluation.effects.flatMap((effect) => (effect.kind === 'ask' ? [effect.probe_id] : []))
    if (asked.length > 0) this.#tell(`ask ${asked.join(', ')}`)
    for (const effect of evaluation.effects) this.#perform(effect)
  }

  second = (): number => (this.#nowMs - startMs) / 1000

  /** An unscheduled test that a user requested. */
  testNow(region: string): void {
    this.#giveJob(region, true)
  }

  /** Resolves the incident manually, as flow/incidents/incident.ts does. */
  resolveByHand(): void {
    const before = this.state
    this.state = resolveByHand(before, this.#nowMs)
    this.#noteChange(before, () => [this.state])
    this.evaluate()
  }

  /** An evaluation may make several transitions at one moment. Only the last is reported. */
  #noteChange(before: MonitorState, turns: () => MonitorState[]): void {
    const { decision, reason } = this.state
    if (before.decision === decision && before.reason === reason) return
    let last = before
    for (const next of turns()) {
      if (last.decision !== next.decision || last.reason !== next.reason)
        this.changes.push({ from: last.decision, to: next.decision, reason: next.reason })
      last = next
    }
    if (before.decision !== decision) this.#tell(`${decision} ${reason}`)
  }

  #at(ms: number, run: () => void): void {
    this.#events.splice(this.#events.findLastIndex((event) => event.ms <= ms) + 1, 0, { ms, run })
  }

  #tell(line: string): void {
    this.lines.push(`${clock(this.#nowMs)} ${line}`)
  }

  #perform(effect: EvaluationEffect): void {
    switch (effect.kind) {
      case 'ask':
        this.#giveJob(effect.probe_id, effect.retry_login === true)
        break
      case 'open_incident':
        this.opened.push({ at: this.second(), kind: effect.incident_kind })
        if (effect.incident_kind === 'down') this.#tellCustomer('', effect)
        else this.#tell(`PAGE operator, since ${clock(effect.since_ms)}: ${ballots(effect.votes)}`)
        if (effect.witnessed) this.#tell('witnessed')
        break
      case 'corroborate_incident':
        this.#tell(effect.witnessed ? 'witnessed' : 'witnessed no longer')
        break
      case 'confirm_incident':
        this.#tellCustomer('', effect)
        break
      case 'past_incident':
        this.#tellCustomer(`, over at ${clock(effect.ended_ms)}`, effect)
        break
      case 'sender_blocked':
        this.#tell(`notice ${effect.probe_id} is blocked`)
        break
      case 'block_ended':
        this.#tell(`notice ${effect.probe_id} is blocked no longer`)
        break
      case 'resolve_incident':
        this.#tell('RESOLVED')
    }
  }

  #tellCustomer(how: string, { since_ms, votes }: { since_ms: number; votes: VoteView[] }): void {
    this.#tell(`PAGE customer${how}, since ${clock(since_ms)}: ${ballots(votes)}`)
  }

  #coordinating = (ms: number): boolean => this.#setting.coordinating((ms - startMs) / 1000)
  #linked = (probe: Probe): boolean =>
    this.#coordinating(this.#nowMs) && this.#setting.linked(probe.region, this.second()) && this.#alive(probe)
  #alive = (probe: Probe): boolean => this.#setting.alive(probe.region, this.second())

  /** Every 5 s: records what is online, and delivers queued results. */
  #heartbeat(wasCoordinating: boolean): void {
    const coordinating = this.#coordinating(this.#nowMs)
    if (coordinating && !wasCoordinating) this.evaluate()
    for (const probe of wasCoordinating ? this.#probes.filter(this.#linked) : []) {
      if (this.#nowMs - probe.lastSeenMs > heartbeatMs) probe.connectedMs = this.#nowMs
      probe.lastSeenMs = this.#nowMs
      // A batch is evaluated once, with all its results.
      const troubled = probe.spool.splice(0).filter((deliver) => deliver())
      if (troubled.length > 0) this.evaluate()
    }
    this.#at(this.#nowMs + heartbeatMs, () => this.#heartbeat(coordinating))
  }

  #runSlot(probe: Probe): void {
    probe.slot = this.#nowMs
    this.#at(this.#nowMs + this.rules.period_s * 1000, () => this.#runSlot(probe))
    this.#start(probe, 'slot')
  }

  #giveJob(region: string, logsIn: boolean): void {
    const probe = this.#probes.find((candidate) => candidate.region === region)
    if (probe !== undefined)
      this.#at(this.#nowMs + 1000, () => this.#linked(probe) && this.#start(probe, 'job', logsIn))
  }

  #start(probe: Probe, cause: TestFact['cause'], logsIn = false): void {
    if (!this.#alive(probe)) return
    const startedMs = this.#nowMs
    const met = this.#setting.mail(probe.region, this.second())
    const skips = !logsIn && startedMs < (probe.backoff?.nextAtMs ?? 0) && (met === 'auth' || met === 'ok')
    const fate = skips ? 'not_run' : met
    if (fate === 'auth') this.#tell(`login ${probe.region} fails`)
    // Only one test at a time has the retry.
    if (fate === 'auth' && probe.backoff)
      probe.backoff.nextAtMs = Math.max(probe.backoff.nextAtMs, startedMs + 1000)
    const id = `${probe.region}-${++this.#tests}`
    const tookMs = fateMs(fate, this.rules)
    if (tookMs > this.rules.slow_s * 1000) {
      this.#at(startedMs + this.rules.slow_s * 1000, () => {
        this.#report(probe, () => {
          probe.overdue.push({ test_id: id, started_ms: startedMs })
          return true
        })
      })
    }
    const attempt = cause === 'retest' ? 2 : 1
    const first_test_id = cause === 'retest' ? (probe.sequence?.first ?? null) : null
    this.#at(startedMs + tookMs, () => {
      const test = {
        id,
        cause,
        attempt,
        first_test_id,
        started_ms: startedMs,
        finished_ms: this.#nowMs,
        outcome: outcomeOf[fate],
        ...factsOf[fate],
        ...(skips ? { login_skipped: 'backoff' as const } : {}),
      }
      noteLogin(probe, test, this.rules)
      this.#finish(probe, test, fate)
    })
  }

  #finish(probe: Probe, test: Ended, fate: Fate): void {
    if (!this.#alive(probe)) return
    const passes = test.outcome === 'ok' || test.outcome === 'slow'
    if (passes && !this.#joinedMs.has(probe)) this.#joinedMs.set(probe, test.started_ms)
    if (passes) probe.passedMs = Math.max(probe.passedMs ?? 0, test.started_ms)
    const next = goOn(probe, test, passes, this.rules)
    if (next !== null)
      this.#at(next.atMs, () =>
        next.cause === 'retest' ? this.#start(probe, 'retest') : this.#runOpen(probe),
      )
    const proves = this.#setting.proves(probe.region, this.second())
    const slowMs = test.started_ms + this.rules.slow_s * 1000
    const worked = (atMs: number) => this.#setting.proves(probe.region, (atMs - startMs) / 1000)
    const checks = {
      atEnd: proves,
      slowMs,
      atSlowMark: worked(slowMs),
      byPeers: this.#setting.withoutReferences,
    }
    this.#report(probe, () => {
      probe.tests.push(new ReportedTest({ ...test, reported_ms: this.#nowMs }, fate, checks))
      if (proves && !passes) probe.proofMs = Math.max(probe.proofMs ?? 0, test.finished_ms)
      if (isPossibleFailure(test.outcome) && isDelayedResult(test.finished_ms, this.#nowMs))
        this.#lateSinceMs = Math.min(this.#lateSinceMs ?? test.started_ms, test.started_ms)
      return !isSteadilyUp(this.state) || test.outcome !== 'ok'
    })
    // A late reply is a separate record, which the evaluation does not read.
    if (fate === 'late')
      this.#at(this.#nowMs + lateMs, () => this.#tell(`late ${probe.region}, sent ${clock(test.started_ms)}`))
  }

  #runOpen(probe: Probe): void {
    if (probe.sequence?.next !== 'open') return
    this.#at(this.#nowMs + this.rules.open_period_s * 1000, () => this.#runOpen(probe))
    this.#start(probe, 'open')
  }

  /** `deliver` returns whether the record requires an evaluation of the monitor. */
  #report(probe: Probe, deliver: () => boolean): void {
    if (this.#linked(probe) && probe.spool.length === 0) {
      if (deliver()) this.evaluate()
    } else probe.spool.push(deliver)
  }
}
