/**
 * Hands out workers to owners in round-robin order. An owner gets a second worker only if its first is slow
 * and another stays free, so one owner never makes another wait. That rule needs timers, which
 * common/keyed-limiter.ts does not have.
 */
import { MailscoutError } from '../../../common/errors.ts'
import type { Runtime } from '../../../common/runtime.ts'

export const queueLimits = {
  waitingPerOwner: 200,
  waitMs: 60_000,
  /** Starting a worker takes about a second and 100 MB, so it is cheaper to wait for a short task. */
  secondAfterMs: 2_000,
}

type Waiter = { start: () => void; isOverdue: boolean }
type Line = { running: number; waiting: Set<Waiter> }

export class WorkerQueue {
  /** Ordered with the least recently served owner first. */
  readonly #lines = new Map<string, Line>()
  readonly #runtime: Runtime
  #free: number

  constructor(workers: number, runtime: Runtime) {
    this.#free = workers
    this.#runtime = runtime
  }

  /** Resolves with a function that releases the worker. */
  async take(owner: string, signal?: AbortSignal): Promise<() => void> {
    signal?.throwIfAborted()
    const line = this.#lines.get(owner) ?? { running: 0, waiting: new Set() }
    if (line.waiting.size >= queueLimits.waitingPerOwner)
      throw new MailscoutError('RATE_LIMITED', 'Too many large requests are waiting: send fewer at once')
    this.#lines.set(owner, line)
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const waiter = { start: resolve, isOverdue: false }
    const giveUp = () => {
      if (!line.waiting.delete(waiter)) return
      reject(new MailscoutError('NOT_READY', 'All workers are busy: retry in a few seconds'))
    }
    const timers = [
      this.#runtime.setTimer(queueLimits.waitMs, giveUp),
      this.#runtime.setTimer(queueLimits.secondAfterMs, () => {
        waiter.isOverdue = true
        this.#advance()
      }),
    ]
    signal?.addEventListener('abort', giveUp)
    line.waiting.add(waiter)
    this.#advance()
    await promise.finally(() => {
      for (const cancel of timers) cancel()
      signal?.removeEventListener('abort', giveUp)
      this.#advance()
    })
    return () => {
      line.running -= 1
      this.#free += 1
      this.#lines.delete(owner)
      this.#lines.set(owner, line)
      this.#advance()
    }
  }

  #advance(): void {
    for (const [owner, line] of this.#lines) {
      if (line.running + line.waiting.size === 0) this.#lines.delete(owner)
      else if (line.running === 0 && this.#free > 0) this.#startNext(line)
    }
    for (const line of this.#lines.values()) {
      const [first] = line.waiting
      if (line.running === 1 && this.#free > 1 && first?.isOverdue) this.#startNext(line)
    }
  }

  #startNext(line: Line): void {
    const [first] = line.waiting
    if (first === undefined) return
    line.waiting.delete(first)
    line.running += 1
    this.#free -= 1
    first.start()
  }
}
