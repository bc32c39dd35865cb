/**
 * Limits how many tasks run at once, for each key and in total. A key's tasks start in order. Of several
 * keys, the one with the fewest running tasks goes next, and equals take turns.
 */
import { FairShare } from './fair-share.ts'

/** A missing limit does not apply. */
export type Limits = {
  runningMax?: number
  runningPerKeyMax?: number
  /** At this limit, a new task displaces one of the key with the most (see fair-share.ts). */
  waitingMax?: number
  waitingPerKeyMax?: number
}

/** `decide` is called once: with true when the task may start, or with false if it is displaced. */
type Waiter<Key> = { key: Key; decide: (mayStart: boolean) => void }

const unlimited = Number.POSITIVE_INFINITY

function throwFull(): never {
  throw new Error('too many are waiting')
}

/** It keeps nothing for an idle key, so keys may be short-lived objects. */
export class KeyedLimiter<Key = string> {
  readonly #limits: Required<Limits>
  readonly #share = new FairShare<Waiter<Key>, Key>()
  /** Ordered with the key whose turn is next first. */
  readonly #waiting = new Map<Key, Set<Waiter<Key>>>()
  readonly #running = new Map<Key, number>()
  #runningCount = 0

  constructor(limits: Limits) {
    this.#limits = {
      runningMax: unlimited,
      runningPerKeyMax: unlimited,
      waitingMax: unlimited,
      waitingPerKeyMax: unlimited,
      ...limits,
    }
  }

  /** `work` never starts before this returns. If it is refused or displaced, `ifFull` runs instead. */
  async run<T>(key: Key, work: () => Promise<T>, ifFull: () => T = throwFull): Promise<T> {
    if (!(await this.#enter(key))) return ifFull()
    try {
      return await work()
    } finally {
      this.#leave(key)
    }
  }

  #enter(key: Key): boolean | Promise<boolean> {
    const { runningMax, runningPerKeyMax, waitingMax, waitingPerKeyMax } = this.#limits
    const mayStart = this.#runningCount < runningMax && this.#runningOf(key) < runningPerKeyMax
    if (!mayStart && (this.#waiting.get(key)?.size ?? 0) >= waitingPerKeyMax) return false
    if (this.#share.size >= waitingMax) {
      const displaced = this.#share.displacedBy(key)
      if (displaced === undefined) return false
      this.#endWait(displaced, false)
    }
    if (mayStart) {
      this.#count(key, 1)
      return true
    }
    return new Promise((decide) => {
      const waiter = { key, decide }
      this.#share.add(key, waiter)
      this.#waiting.set(key, (this.#waiting.get(key) ?? new Set()).add(waiter))
    })
  }

  #leave(key: Key): void {
    // Below the total limit, other keys wait only for their own tasks. There may be thousands of them.
    const candidates = this.#runningCount < this.#limits.runningMax ? [key] : this.#waiting.keys()
    this.#count(key, -1)
    const next = this.#nextOf(candidates)
    if (next === undefined) return
    this.#count(next.key, 1)
    this.#endWait(next, true)
  }

  #nextOf(keys: Iterable<Key>): Waiter<Key> | undefined {
    let next: Waiter<Key> | undefined
    let fewest = this.#limits.runningPerKeyMax
    for (const key of keys) {
      if (this.#runningOf(key) >= fewest) continue
      fewest = this.#runningOf(key)
      next = this.#waiting.get(key)?.values().next().value
    }
    return next
  }

  /** Also moves the waiter's key to the end. */
  #endWait(waiter: Waiter<Key>, mayStart: boolean): void {
    const { key } = waiter
    const waiters = this.#waiting.get(key)
    this.#share.delete(key, waiter)
    this.#waiting.delete(key)
    if (waiters?.delete(waiter) && waiters.size > 0) this.#waiting.set(key, waiters)
    waiter.decide(mayStart)
  }

  #runningOf(key: Key): number {
    return this.#running.get(key) ?? 0
  }

  #count(key: Key, change: 1 | -1): void {
    const running = this.#runningOf(key) + change
    if (running === 0) this.#running.delete(key)
    else this.#running.set(key, running)
    this.#runningCount += change
  }
}
