import type { Runtime } from '../../../common/runtime.ts'

/** A map that forgets each entry a fixed time after it was set. */
export class Recent<T> {
  /** Oldest first. */
  readonly #entries = new Map<string, { value: T; untilMs: number }>()
  readonly #runtime: Runtime
  readonly #keptMs: number

  constructor(runtime: Runtime, keptMs: number) {
    this.#runtime = runtime
    this.#keptMs = keptMs
  }

  get(key: string): T | undefined {
    for (const [oldest, { untilMs }] of this.#entries) {
      if (untilMs > this.#runtime.monotonicMs()) break
      this.#entries.delete(oldest)
    }
    return this.#entries.get(key)?.value
  }

  set(key: string, value: T): void {
    this.#entries.delete(key)
    this.#entries.set(key, { value, untilMs: this.#runtime.monotonicMs() + this.#keptMs })
  }
}
