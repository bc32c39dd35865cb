/**
 * File calls on paths that the user chose. Such a path may be on a mount that has stopped answering, and a
 * call there cannot be cancelled: it keeps one of libuv's four threads, which DNS and crypto need too.
 */
import { formatDuration, secondMs } from '../durations.ts'
import { type Runtime, systemRuntime } from '../runtime.ts'

const runningMax = 3
const defaultMsMax = 10 * secondMs

export class HungFolderError extends Error {}

type Limits = { msMax?: number; signal?: AbortSignal }
type Call = { folder: string; run(): Promise<void>; lateAfterMs: number | null }

/** Each folder gets one thread at a time, and one thread always stays free. */
export class FileCalls {
  readonly #runtime: Runtime
  readonly #waiting = new Set<Call>()
  readonly #running = new Map<string, Call>()

  constructor(runtime: Runtime) {
    this.#runtime = runtime
  }

  get isBusy(): boolean {
    return this.#running.size > 0
  }

  /**
   * `work` makes its calls one after the other. It may still finish after this has given up.
   *
   * @throws HungFolderError after `msMax`, or at once while earlier work in the folder is that late.
   */
  run<T>(folder: string, work: () => Promise<T>, { msMax = defaultMsMax, signal }: Limits = {}): Promise<T> {
    const hung = (ms: number) => new HungFolderError(`${folder} has not answered for ${formatDuration(ms)}`)
    const lateAfterMs = this.#running.get(folder)?.lateAfterMs ?? null
    if (lateAfterMs !== null) return Promise.reject(hung(lateAfterMs))
    if (signal?.aborted) return Promise.reject(signal.reason)
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const call: Call = { folder, run: () => Promise.try(work).then(resolve, reject), lateAfterMs: null }
    const abort = () => reject(signal?.reason)
    signal?.addEventListener('abort', abort, { once: true })
    const cancel = this.#countDown(msMax, () => {
      call.lateAfterMs = msMax
      reject(hung(msMax))
    })
    this.#waiting.add(call)
    this.#startWaiting()
    return promise.finally(() => {
      cancel()
      signal?.removeEventListener('abort', abort)
      this.#waiting.delete(call)
    })
  }

  #startWaiting(): void {
    for (const call of this.#waiting) {
      if (this.#running.size >= runningMax) return
      if (this.#running.has(call.folder)) continue
      this.#waiting.delete(call)
      this.#running.set(call.folder, call)
      void call.run().then(() => {
        this.#running.delete(call.folder)
        this.#startWaiting()
      })
    }
  }

  /** In steps, so that the time for which the process was suspended does not count. */
  #countDown(ms: number, onEnd: () => void): () => void {
    let cancel = () => {}
    const step = (leftMs: number) => {
      if (leftMs <= 0) onEnd()
      else cancel = this.#runtime.setTimer(secondMs, () => step(leftMs - secondMs))
    }
    step(ms)
    return () => cancel()
  }
}

/** The thread pool belongs to the process, so this does too. */
export const fileCalls = new FileCalls(systemRuntime)
