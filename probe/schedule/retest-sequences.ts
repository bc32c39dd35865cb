/** Stores and schedules the pending re-tests of all monitors. `retest.ts` decides what follows a test. */
import type { TestPlan } from '../../common/wire/assignment.ts'
import type { Journal } from '../runner/journal.ts'
import type { Instant } from '../runner/round-trip-state.ts'
import type { AfterCommit } from '../store.ts'
import { Heap } from './heap.ts'
import { afterBegin, afterTest, type EndedTest, resumed, type Sequence } from './retest.ts'

export class Sequences {
  readonly #journal: Journal
  readonly #byMonitor = new Map<string, Sequence>()
  readonly #queue = new Heap<Sequence>()

  constructor(journal: Journal) {
    this.#journal = journal
  }

  get size(): number {
    return this.#byMonitor.size
  }

  load(bootId: string, now: Instant): void {
    for (const saved of this.#journal.sequences())
      this.#keep(resumed(saved.sequence, saved.bootId === bootId, now))
  }

  /** Call it in the transaction that ends the test. */
  testEnded(test: EndedTest, plan: TestPlan, afterCommit: AfterCommit): void {
    const before = this.#byMonitor.get(test.monitorId)
    this.#change(test.monitorId, before, afterTest(before, test, plan), afterCommit)
  }

  /** Call it in the transaction that begins the test that was due. */
  testBegun(sequence: Sequence, plan: TestPlan, now: Instant, afterCommit: AfterCommit): void {
    this.#change(sequence.monitorId, sequence, afterBegin(sequence, plan, now), afterCommit)
  }

  /** False once a test has passed, or the sequence has moved on. */
  isCurrent(sequence: Sequence): boolean {
    return this.#byMonitor.get(sequence.monitorId) === sequence
  }

  drop(sequence: Sequence): void {
    this.#journal.dropSequence(sequence.monitorId)
    this.#byMonitor.delete(sequence.monitorId)
  }

  /** Dequeues the sequences whose next test is due. The caller must begin, drop or put back each one. */
  takeDue(nowMs: number): Sequence[] {
    const due: Sequence[] = []
    for (let next = this.#queue.popDue(nowMs); next !== undefined; next = this.#queue.popDue(nowMs)) {
      if (this.isCurrent(next)) due.push(next)
    }
    return due
  }

  /** Reschedules a test that could not start for `atMs` (monotonic). */
  putBack(sequence: Sequence, atMs: number): void {
    this.#queue.push(atMs, sequence)
  }

  nextWakeAt(): number | null {
    return this.#queue.peek()?.atMs ?? null
  }

  #change(
    monitorId: string,
    before: Sequence | undefined,
    after: Sequence | undefined,
    afterCommit: AfterCommit,
  ): void {
    if (after === before) return
    if (after === undefined) {
      this.#journal.dropSequence(monitorId)
      afterCommit(() => this.#byMonitor.delete(monitorId))
    } else {
      this.#journal.saveSequence(after)
      afterCommit(() => this.#keep(after))
    }
  }

  #keep(sequence: Sequence): void {
    this.#byMonitor.set(sequence.monitorId, sequence)
    if (sequence.due !== null) this.#queue.push(sequence.due.monotonicMs, sequence)
  }
}
