/** Probes that take their assignments and jobs from the database, and test made-up mail servers. */
import { type Runtime, uuidv7 } from '../../../common/runtime.ts'
import { firstSlotFrom, type Rate, slotStartMs } from '../../../common/timetable.ts'
import type { TestPlan } from '../../../common/wire/assignment.ts'
import type { ResultBatch } from '../../../common/wire/documents.ts'
import type { Health, Outcome, TestResult } from '../../../common/wire/results.ts'
import { startUptimeOf, uptimeOf } from '../evaluation/uptime.ts'

/** `allows`: the regions whose probes it lets in, by default all. `failure`: how its tests fail instead. */
export type MailServer = {
  address: string
  isUp: boolean
  allows?: string[] | undefined
  failure?: Ending
}
export type Ending = Pick<TestResult, 'outcome' | 'detail'>

type Given = { generation: number; plan: TestPlan }
export type Orders = {
  assignments: (Given & Omit<Rate, 'period_s'> & { first_slot: number; last_slot: number | null })[]
  jobs: { id: string; plan: TestPlan }[]
}

type Order = Pick<TestResult, 'cause' | 'generation'> & Partial<TestResult>
type Test = { result: TestResult; plan: TestPlan; server: MailServer }

export const hostOf = ({ target }: Pick<TestPlan, 'target'>): string => {
  const { host, address } = target as { host?: string; address?: string }
  return host ?? address?.split('@')[1] ?? ''
}

export class ClockedProbe {
  readonly id: string
  readonly region: string
  isOnline = true
  /** While connected, it runs no test, fails every test and self-check, or reports nothing. */
  trouble: 'abstains' | 'fails' | 'mute' | null = null
  /** Set for a probe that checks itself against its peers: what it reports, and how its own side ends a test. */
  own: { health(): Partial<Health>; ending(server: MailServer): Ending | undefined } | undefined
  readonly #runtime: Runtime
  readonly #serverOf: (host: string) => MailServer
  #running: Test[] = []
  /** By monitor, the next test after a failure. */
  readonly #retests = new Map<string, { cause: 'retest' | 'open'; dueMs: number }>()
  #lookedMs: number

  constructor(id: string, region: string, runtime: Runtime, serverOf: (host: string) => MailServer) {
    this.id = id
    this.region = region
    this.#runtime = runtime
    this.#serverOf = serverOf
    this.#lookedMs = runtime.wallMs()
  }

  /** Starts the tests that have become due since the last call. Of a monitor's slots, only the last runs. */
  start({ assignments, jobs }: Orders): void {
    const nowMs = this.#runtime.wallMs()
    const fromMs = this.#lookedMs
    this.#lookedMs = nowMs
    if (!this.isOnline) return
    for (const { id, plan } of jobs) this.#begin(plan, { cause: 'job', generation: null, job_id: id })
    const current = assignments.flatMap((one) => {
      const rate = { ...one, period_s: one.plan.period_s }
      const slot = firstSlotFrom(rate, nowMs + 1) - 1
      const applies = slot >= one.first_slot && slot <= (one.last_slot ?? slot)
      return applies ? { ...one, slot, slot_at: slotStartMs(rate, slot) } : []
    })
    const newest = new Map(
      current.toSorted((a, b) => a.generation - b.generation).map((one) => [one.plan.monitor_id, one]),
    )
    for (const id of this.#retests.keys()) if (!newest.has(id)) this.#retests.delete(id)
    for (const { plan, generation, slot, slot_at } of newest.values()) {
      const retest = this.#retests.get(plan.monitor_id)
      if (retest !== undefined && retest.dueMs <= nowMs) {
        this.#begin(plan, { cause: retest.cause, generation, attempt: 2 })
        this.#retests.set(plan.monitor_id, { cause: 'open', dueMs: nowMs + plan.open_period_s * 1000 })
      }
      if (slot_at > fromMs) this.#begin(plan, { cause: 'slot', generation, slot, slot_at })
    }
  }

  /** The tests that have ended. */
  finish(): Test[] {
    const nowMs = this.#runtime.wallMs()
    const isOver = ({ result, plan }: Test) =>
      result.outcome !== 'timeout' || nowMs >= result.started_at + plan.timeout_s * 1000
    const ended = this.#running.filter(isOver)
    this.#running = this.#running.filter((test) => !isOver(test))
    for (const { result, plan } of ended) {
      Object.assign(result, { finished_at: nowMs }, uptimeOf(result.started_at, nowMs))
      if (result.cause === 'job') continue
      if (result.outcome === 'ok') this.#retests.delete(plan.monitor_id)
      else if (
        result.cause === 'slot' &&
        !(this.own && result.outcome === 'not_run') &&
        !this.#retests.has(plan.monitor_id)
      )
        this.#retests.set(plan.monitor_id, { cause: 'retest', dueMs: nowMs + plan.retest_wait_s * 1000 })
    }
    return this.isOnline && this.trouble !== 'mute' ? ended : []
  }

  /** A failure comes with a self-check. */
  batchOf(results: TestResult[]): ResultBatch {
    const nowMs = this.#runtime.wallMs()
    const selfCheck = (): ResultBatch['controls'][number] => ({
      id: uuidv7(this.#runtime),
      reference: 'scout@reference.example',
      started_at: nowMs,
      returned_at: nowMs,
      finished_at: nowMs,
      outcome: 'ok',
      rtt_ms: 0,
      reached: ['lookup', 'ehlo', 'verified_tls'],
      ...startUptimeOf(nowMs),
      ...(this.trouble === 'fails' && {
        outcome: 'unreachable',
        returned_at: null,
        rtt_ms: null,
        reached: [],
      }),
    })
    const controls = !this.own && results.some(({ outcome }) => outcome !== 'ok') ? [selfCheck()] : []
    return {
      boot_id: 'boot',
      health: { ...health, ...this.own?.health() },
      results,
      overdues: [],
      lates: [],
      controls,
    }
  }

  #begin(plan: TestPlan, order: Order): void {
    const nowMs = this.#runtime.wallMs()
    const server = this.#serverOf(hostOf(plan))
    const own = this.own?.ending(server)
    const passes =
      !own && this.trouble === null && server.isUp && (server.allows?.includes(this.region) ?? true)
    const failure: Outcome =
      server.failure?.outcome ?? (plan.kind === 'roundtrip' ? 'timeout' : 'unreachable')
    const contacted = { mx: hostOf(plan), address: server.address }
    const result: TestResult = {
      id: uuidv7(this.#runtime),
      monitor_id: plan.monitor_id,
      job_id: null,
      attempt: 1,
      first_test_id: null,
      slot: null,
      slot_at: null,
      started_at: nowMs,
      sent_at: nowMs,
      returned_at: passes ? nowMs : null,
      finished_at: nowMs,
      outcome: passes ? 'ok' : this.trouble === 'abstains' ? 'not_run' : failure,
      rtt_ms: passes ? 0 : null,
      stages: [],
      stamp_at: null,
      clock_offset_ms: 0,
      ...uptimeOf(nowMs, nowMs),
      detail: passes ? contacted : { ...contacted, ...server.failure?.detail },
      reached: passes ? ['lookup', 'ehlo', 'verified_tls'] : ['lookup'],
      ...order,
    }
    if (own) Object.assign(result, { outcome: own.outcome, detail: { ...result.detail, ...own.detail } })
    this.#running.push({ result, plan, server })
  }
}

export const health: ResultBatch['health'] = {
  version: '1.0.0',
  inbox_ok: true,
  inbox_detail: '',
  spool_depth: 0,
  tests_running: 0,
  clock_offset_ms: 0,
  clock_error_ms: null,
}
