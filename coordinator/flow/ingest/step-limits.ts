/** Limits how long results wait for a step after ingest that hangs. */
import type { Runtime } from '../../../common/runtime.ts'
import { TimeLimitError, withTimeLimit } from '../time-limit.ts'

export const stepMsMax = 5_000
/** Fewer may be a slow moment of the database, to which retries would only add. */
export const timeoutsMax = 3
export const restMs = 30_000

export class StepLimits {
  readonly #runtime: Runtime
  /** By step, its timeouts in a row. */
  readonly #timeouts = new Map<string, { count: number; lastMs: number }>()

  constructor(runtime: Runtime) {
    this.#runtime = runtime
  }

  /** A step that keeps hanging fails at once for a while, or each batch would wait and hold a connection. */
  async run<T>(step: string, work: () => Promise<T>): Promise<T> {
    const runtime = this.#runtime
    const { count = 0, lastMs = 0 } = this.#timeouts.get(step) ?? {}
    if (count >= timeoutsMax && runtime.monotonicMs() < lastMs + restMs) throw new TimeLimitError(stepMsMax)
    try {
      const result = await withTimeLimit(runtime, stepMsMax, work())
      this.#timeouts.delete(step)
      return result
    } catch (error) {
      if (error instanceof TimeLimitError)
        this.#timeouts.set(step, { count: count + 1, lastMs: runtime.monotonicMs() })
      throw error
    }
  }
}
