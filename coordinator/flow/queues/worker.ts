/** Decides when the lanes of one queue run, and measures for how long the queue has made no progress. */
import type { Runtime } from '../../../common/runtime.ts'
import type { Due } from '../../store/queues/due-rows.ts'

export const pollMs = 1_000
const pauseAfterErrorMs = 500
/** For work that is due, but locked by another transaction. */
const pauseMsMin = 5

export type WorkerOptions = {
  runtime: Runtime
  signal: AbortSignal
  /** They are independent, so slow work blocks only one. */
  lanes(): number
  /** Does one batch, and returns whether to go on at once. */
  runBatch(): Promise<boolean>
  /** Without it, the next work waits for the poll. */
  nextDue: (() => Promise<Due | null>) | undefined
  onError(error: unknown): void
}

export class Worker {
  readonly #options: WorkerOptions
  readonly #lanes = new Set<Promise<void>>()
  #wakeCount = 0
  #timer: { atMs: number; cancel: () => void } | null = null
  #stalledMs = 0

  constructor(options: WorkerOptions) {
    this.#options = options
  }

  /** Counted in polls rather than read from a clock, so that a suspended process has not stalled. */
  get stalledMs(): number {
    return this.#stalledMs
  }

  countPoll(): void {
    this.#stalledMs += pollMs
  }

  noteProgress(): void {
    this.#stalledMs = 0
  }

  /** `lagMs`: what the poll has found (store/queues/due-rows.ts). */
  observe(lagMs: number | null): void {
    if (lagMs !== null && lagMs >= 0) {
      this.wake()
      return
    }
    if (this.#lanes.size < this.#options.lanes()) this.noteProgress()
    if (lagMs !== null && this.#options.nextDue !== undefined) this.#wakeIn(-lagMs)
  }

  /** Looks for work now. */
  wake(): void {
    this.#wakeCount += 1
    while (this.#lanes.size < this.#options.lanes() && !this.#options.signal.aborted) {
      const lane: Promise<void> = this.#runLane(() => this.#lanes.delete(lane))
      this.#lanes.add(lane)
    }
  }

  /** After the signal has aborted: resolves once the running batches are done. */
  async stopped(): Promise<void> {
    this.#timer?.cancel()
    await Promise.all(this.#lanes)
  }

  get #hasSpareLane(): boolean {
    return this.#lanes.size > this.#options.lanes()
  }

  /** `leave` is called in the same turn as the last look at `#wakeCount`, so that no wake-up is lost. */
  async #runLane(leave: () => void): Promise<void> {
    const { signal } = this.#options
    let seen: number
    do {
      seen = this.#wakeCount
      await this.#drain()
    } while (seen !== this.#wakeCount && !signal.aborted && !this.#hasSpareLane)
    leave()
  }

  async #drain(): Promise<void> {
    const { signal, runBatch, nextDue, onError } = this.#options
    try {
      while (!signal.aborted && (await runBatch()) && !this.#hasSpareLane);
      if (nextDue === undefined || signal.aborted) return
      const due = await nextDue()
      // Work that is due but cannot be claimed is no progress: another transaction holds its lock.
      if (due === null || due.due_ms > due.now_ms) this.noteProgress()
      if (due !== null) this.#wakeIn(Math.max(pauseMsMin, due.due_ms - due.now_ms))
    } catch (error) {
      if (signal.aborted) return
      onError(error)
      if (nextDue !== undefined) this.#wakeIn(pauseAfterErrorMs)
    }
  }

  /** The next poll takes care of anything later. */
  #wakeIn(delayMs: number): void {
    const { runtime, signal } = this.#options
    const atMs = runtime.monotonicMs() + delayMs
    if (signal.aborted || delayMs > 2 * pollMs || (this.#timer !== null && this.#timer.atMs <= atMs)) return
    this.#timer?.cancel()
    const cancel = runtime.setTimer(delayMs, () => {
      this.#timer = null
      this.wake()
    })
    this.#timer = { atMs, cancel }
  }
}
