/**
 * Checks a probe's guarantees under crashes, from its sent messages, its reports and its disk:
 * - Each slot is sent by one test only.
 * - Every sent test is reported, always with the same content.
 * - A lost test is followed by a re-test.
 * - No probe gets so many jobs that it floods the customer's server.
 */
import type { TestOrder } from '../../probe/runner/test-order.ts'
import type { SpoolRecord } from './journal.ts'
import { isLost } from './known-tests.ts'

export type ProbeViolation = {
  kind: 'slot_twice' | 'told_otherwise' | 'untold' | 'retest_lost' | 'flood'
  atMs: number
  what: string
}

/** The most jobs per probe and minute. Each location that starts to fail or pass may trigger the others. */
const jobsMax = 12
const minuteMs = 60_000

export class ProbePromises {
  violations: ProbeViolation[] = []
  readonly #slots = new Map<string, string>()
  readonly #mailed = new Set<string>()
  readonly #told = new Map<string, SpoolRecord['body']>()
  readonly #jobs = new Map<string, number[]>()
  readonly #nowMs: () => number

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Records that a message of this test leaves the probe. */
  mailed(probeId: string, order: TestOrder): void {
    // Retries of a deferred message count as one message.
    const isNew = !this.#mailed.has(order.id)
    this.#mailed.add(order.id)
    if (isNew && order.kind === 'test' && order.cause === 'job') this.#asked(probeId)
    if (order.kind !== 'test' || order.slot === null) return
    const { assignmentId, number, atMs } = order.slot
    for (const name of [`slot ${number} of ${assignmentId}`, `instant ${atMs} of ${probeId}`]) {
      const other = this.#slots.get(name)
      if (other !== undefined && other !== order.id)
        this.#broken('slot_twice', `${name} is mailed by ${other} and ${order.id}`)
      this.#slots.set(name, order.id)
    }
  }

  /** Records a report to the coordinator, which may be a repeat. */
  told(records: readonly SpoolRecord[]): void {
    for (const { kind, id, body } of records) {
      if (kind !== 'result' && kind !== 'control') continue
      const before = this.#told.get(id)
      if (before !== undefined && before !== body)
        this.#compare(id, JSON.stringify(before), JSON.stringify(body))
      this.#told.set(id, body)
    }
  }

  /** On a crash, a just-recorded result of a lost scheduled test must have its re-test in the journal. */
  died(spool: readonly SpoolRecord[], uptimeMs: number, hasSequence: boolean): void {
    for (const { kind, id, body } of spool) {
      if (
        kind !== 'result' ||
        body.cause !== 'slot' ||
        Math.abs((body.finished_uptime_ms ?? 0) - uptimeMs) > 1 ||
        hasSequence
      )
        continue
      if (isLost(body.outcome))
        this.#broken('retest_lost', `${id}: ${body.outcome}, and no re-test stands in the journal`)
    }
  }

  /** Called once everything has settled. */
  rested(): void {
    for (const id of this.#mailed)
      if (!this.#told.has(id)) this.#broken('untold', `${id} was mailed, and nobody was told`)
  }

  forget(): void {
    this.violations = []
    this.#slots.clear()
    this.#mailed.clear()
    this.#told.clear()
    this.#jobs.clear()
  }

  #compare(id: string, before: string, text: string): void {
    if (before !== text) this.#broken('told_otherwise', `${id}: ${before} and then ${text}`)
  }

  #asked(probeId: string): void {
    const nowMs = this.#nowMs()
    const recent = [...(this.#jobs.get(probeId) ?? []).filter((atMs) => atMs > nowMs - minuteMs), nowMs]
    this.#jobs.set(probeId, recent)
    if (recent.length === jobsMax + 1)
      this.#broken('flood', `${probeId} sends ${recent.length} mails that it was asked for in a minute`)
  }

  #broken(kind: ProbeViolation['kind'], what: string): void {
    this.violations.push({ kind, atMs: this.#nowMs(), what })
  }
}
