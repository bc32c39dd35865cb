/** What the coordinator stores about each probe: an in-memory version of its rows, and of their reviews. */

import { domainOf } from '../../../common/mail/headers.ts'
import { isPossibleFailure } from '../../../common/outcomes.ts'
import type { Health, SelfCheck as ReportedSelfCheck, TestResult } from '../../../common/wire/results.ts'
import {
  type NewestReturn,
  type OtherFailure,
  type ProbeReport,
  probeRecordOf,
  type SelfCheck,
} from '../../../coordinator/core/evaluation/self-checks/record.ts'
import { mailSystemOfHost } from '../../../coordinator/core/evaluation/self-checks/witnesses.ts'
import { isPass } from '../../../coordinator/core/evaluation/verdict.ts'
import { findImpairments } from '../../../coordinator/core/fleet/find-impairments.ts'
import { type ProbeCondition, pastAfter, settle } from '../../../coordinator/core/fleet/impairments.ts'
import type { ProbeCandidate } from '../../../coordinator/core/fleet/succession.ts'
import { lostMs } from '../seats.ts'
import type { Monitor, Probe } from './setting.ts'

type StoredFailure = OtherFailure & { address: string | null; started_ms: number }

export class ProbeRow {
  readonly probe: Probe
  connectedMs: number
  seenMs: number
  contradicted = 0
  rejectedBy = 0
  report: ProbeReport & { health: Partial<Health> } = {
    impairments: [],
    seen: {},
    past: [],
    health: {},
    health_ms: 0,
  }
  /** The newest failure of each monitor. */
  readonly failures = new Map<Monitor, StoredFailure>()
  readonly #returns = new Map<string, NewestReturn>()
  readonly #selfChecks: SelfCheck[] = []

  constructor(probe: Probe, nowMs: number) {
    this.probe = probe
    this.connectedMs = nowMs - 86_400_000
    this.seenMs = nowMs
  }

  isLost = (nowMs: number): boolean => nowMs - this.seenMs > lostMs

  addResult(monitor: Monitor, result: TestResult, isTrial: boolean): void {
    const { outcome, boot_id, started_uptime_ms, started_at: started_ms, detail } = result
    if (isPass(outcome))
      this.#addReturn({ domain: monitor.domain, boot_id, started_uptime_ms, reached: null })
    const isNewest = started_ms > (this.failures.get(monitor)?.started_ms ?? 0)
    const server = {
      domain: mailSystemOfHost(monitor.domain, detail.mx),
      address: detail.address ?? null,
      port: null,
    }
    if (isPossibleFailure(outcome) && !isTrial && isNewest)
      this.failures.set(monitor, { ...server, outcome, boot_id, started_uptime_ms, started_ms })
  }

  /** A reference server that has stopped is never marked as dead here, which is the worse case. */
  addSelfCheck({ reference, outcome, boot_id, started_uptime_ms }: ReportedSelfCheck): void {
    const seen = { domain: domainOf(reference), boot_id, started_uptime_ms, reached: null }
    this.#selfChecks.push({ ...seen, reference, outcome, beside: [], dead: false })
    if (isPass(outcome)) this.#addReturn(seen)
  }

  recordFor(incidentSinceMs: (monitor: Monitor) => number | null) {
    const failures = [...this.failures]
      .filter(([, { outcome }]) => outcome !== 'blocked')
      .map(([monitor, failure]) => ({ ...failure, incident_since_ms: incidentSinceMs(monitor) }))
    const others = {
      selfChecks: this.#selfChecks,
      returns: [...this.#returns.values()],
      greetings: [],
      failures,
    }
    return probeRecordOf(others, this.report)
  }

  candidate(nowMs: number): ProbeCandidate {
    const { id, domain } = this.probe
    const { impairments, health } = this.report
    return {
      ...domain,
      probe_id: id,
      healthy: !this.isLost(nowMs),
      impairments,
      abilities: health.abilities ?? null,
    }
  }

  condition(nowMs: number): ProbeCondition {
    const failures = [...this.failures.values()]
    const newestMs = (...outcomes: string[]) =>
      Math.max(
        0,
        ...failures.flatMap(({ outcome, started_ms }) =>
          outcomes.includes(outcome ?? '') ? started_ms : [],
        ),
      )
    const refused_ms = newestMs('refused', 'deferred', 'blocked')
    return {
      ...this.report,
      id: this.probe.id,
      is_connected: !this.isLost(nowMs),
      connected_ms: this.connectedMs,
      clock_rejected: false,
      runs_twice: false,
      contradicted: this.contradicted,
      refused_ms,
      no_reply_ms: Math.max(refused_ms, newestMs('timeout', 'bounced', 'dns')),
      unconnected: failures.filter(({ outcome }) => outcome === 'unreachable'),
    }
  }

  #addReturn(back: NewestReturn): void {
    const isNewest = back.started_uptime_ms > (this.#returns.get(back.domain)?.started_uptime_ms ?? 0)
    if (isNewest) this.#returns.set(back.domain, back)
  }
}

/** As coordinator/flow/fleet/health.ts does. */
export function reviewImpairments(rows: readonly ProbeRow[], nowMs: number): void {
  const found = findImpairments(rows.map((row) => row.condition(nowMs)))
  for (const row of rows) {
    const next = settle(found.get(row.probe.id) ?? [], row.report.seen, nowMs)
    row.report = { ...row.report, ...next, past: pastAfter(row.report, next.impairments, nowMs) }
  }
}
