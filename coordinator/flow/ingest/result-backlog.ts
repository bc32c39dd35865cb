/**
 * Lets ingest go before evaluation while probes have more results than fit into their batches. A probe
 * reports in order, so until then no customer's result can overtake another's.
 */
import { resultsPerBatchMax } from '../../../common/limits.ts'
import { type Runtime, sleep } from '../../../common/runtime.ts'

/** Short enough for evaluation to keep a part of the time, however long the probes are behind. */
export const giveWayMs = 400

export class ResultBacklog {
  readonly #runtime: Runtime
  #untilMs = Number.NEGATIVE_INFINITY

  constructor(runtime: Runtime) {
    this.#runtime = runtime
  }

  noteBatch(results: number): void {
    if (results >= resultsPerBatchMax) this.#untilMs = this.#runtime.monotonicMs() + giveWayMs
  }

  async giveWay(): Promise<void> {
    const waitMs = this.#untilMs - this.#runtime.monotonicMs()
    if (waitMs > 0) await sleep(this.#runtime, waitMs)
  }
}
