/**
 * Claims and handles the batches of one queue. A batch that throws is halved until the item at fault is
 * alone. That item is postponed, and the others are done.
 */
import { errorMessage, isMailscoutError } from '../../../common/errors.ts'
import type { Sql } from '../../store/db/connection.ts'
import { isDatabaseUnavailable } from '../../store/db/errors.ts'
import { listDueKeys, selectionOf } from '../../store/queues/due-rows.ts'
import { forgetFailures, saveFailure, wholeQueue } from '../../store/queues/failures.ts'
import { Turns } from '../../store/queues/turns.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { HandOff, type Queue } from './queue.ts'

export type BatchEvents = {
  signal: AbortSignal
  /** An item has been done, or handed to the background. */
  onProgress(): void
  /** An item in the background has been done, which may make room for another. */
  onRoom(): void
  /** `key` is missing if no single item is responsible. */
  onError(error: unknown, key?: string): void
}

type Work = HandOff['work']

/** As many as the largest batch. */
const suspectsMax = 500

/** The database or the worker processes are unavailable, so any other item would have failed too. */
const isNoFaultOfItem = (error: unknown): boolean =>
  isDatabaseUnavailable(error) || isMailscoutError(error, 'NOT_READY')

export class Batches<Item> {
  readonly #context: DatabaseContext
  readonly #queue: Queue<Item>
  readonly #events: BatchEvents
  readonly #turns: Turns | undefined
  readonly #background = new Map<readonly Item[], Promise<void>>()
  readonly #failingVitals = new Set<string>()
  /** Saves a statement for each batch while nothing fails. */
  #mayHaveFailures = true

  constructor(context: DatabaseContext, queue: Queue<Item>, events: BatchEvents) {
    this.#context = context
    this.#queue = queue
    this.#events = events
    this.#turns = queue.share === undefined ? undefined : new Turns(queue.share, context.runtime)
  }

  get inHand(): Item[] {
    return [...this.#background.keys()].flat()
  }

  get hasFailingVital(): boolean {
    return this.#failingVitals.size > 0
  }

  /** `count`: the queue's failed items, including those that other coordinators have tried. */
  noteFailing(count: number): void {
    this.#mayHaveFailures = count > 0
    if (count === 0) this.#failingVitals.clear()
  }

  /** Does the next batch, and returns whether to go on at once. It throws if no item is responsible. */
  async next(): Promise<boolean> {
    try {
      const isPrepared = (await this.#queue.prepare?.()) ?? true
      const goesOn = isPrepared && (await this.#take(null))
      await this.#succeeded([wholeQueue])
      return goesOn
    } catch (error) {
      if (!this.#events.signal.aborted && !isDatabaseUnavailable(error)) await this.#save(wholeQueue, error)
      throw error
    }
  }

  /** Resolves once the items in the background are done. */
  async settled(): Promise<void> {
    await Promise.all(this.#background.values())
  }

  async #take(only: readonly string[] | null): Promise<boolean> {
    const queue = this.#queue
    const attempt: { batch: readonly Item[] } = { batch: [] }
    try {
      await this.#withClaim(only, attempt)
    } catch (error) {
      if (error instanceof HandOff) this.#detach(attempt.batch, error.work, only !== null)
      else await this.#isolateInClaim(error, attempt.batch, only)
      return true
    }
    const { batch } = attempt
    if (batch.length === 0) return false
    if ('handle' in queue) await this.#succeeded(this.#keysOf(batch))
    else
      for (const item of batch) {
        const work = () => queue.perform(item)
        if (queue.isDetached) this.#detach([item], work, true)
        else await this.#perform([item], work, true)
      }
    this.#events.onProgress()
    return (await queue.goesOn?.(batch)) ?? true
  }

  /** Leaves the batch in `attempt`, also if its handler throws. */
  async #withClaim(only: readonly string[] | null, attempt: { batch: readonly Item[] }): Promise<void> {
    const queue = this.#queue
    const claim = async (sql: Sql) => {
      const selection = selectionOf(sql, queue.rows, { turns: this.#turns, only })
      attempt.batch = await queue.claim(sql, selection, this.inHand)
    }
    if (!('handle' in queue)) return await claim(this.#context.database.system)
    await inTransaction(this.#context, async (tx) => {
      await claim(tx.sql)
      if (attempt.batch.length > 0) await queue.handle(tx, attempt.batch)
    })
  }

  async #isolateInClaim(error: unknown, batch: readonly Item[], only: readonly string[] | null) {
    if (isNoFaultOfItem(error)) throw error
    const keys = batch.length > 0 ? this.#keysOf(batch) : (only ?? (await this.#listSuspects()))
    await this.#isolate(error, keys, only !== null, async (some) => void (await this.#take(some)))
  }

  /** The claim itself has thrown. If it also throws when it can find nothing, no item is responsible. */
  async #listSuspects(): Promise<string[]> {
    await this.#withClaim([], { batch: [] })
    return await listDueKeys(this.#context.database.system, this.#queue.rows, suspectsMax)
  }

  /**
   * The work on `keys` has thrown. `retry` repeats it for some of them, and isolates its own failure. Even a
   * single item is blamed only after an isolated attempt, because the usual one may involve others.
   */
  async #isolate(
    error: unknown,
    keys: readonly string[],
    wasIsolated: boolean,
    retry: (keys: readonly string[]) => Promise<void>,
  ): Promise<void> {
    const [first] = keys
    if (first === undefined || this.#events.signal.aborted || isNoFaultOfItem(error)) throw error
    if (keys.length === 1) return await (wasIsolated ? this.#postpone(first, error) : retry(keys))
    await retry(keys.slice(0, keys.length / 2))
    await retry(keys.slice(keys.length / 2))
  }

  /** Runs work that has no transaction of ours. Returns false if it has thrown. */
  async #perform(batch: readonly Item[], work: Work, isIsolated: boolean): Promise<boolean> {
    let hasFailed = false
    const attempt: Work = async (keys, isAlone) => {
      try {
        await work(keys, isAlone)
      } catch (error) {
        hasFailed = true
        return await this.#isolate(error, keys, isAlone, (some) => attempt(some, true))
      }
      await this.#succeeded(keys)
    }
    await attempt(this.#keysOf(batch), isIsolated)
    const vitals = batch.filter((item) => hasFailed && this.#queue.urgent?.isVital?.(item))
    for (const key of this.#keysOf(vitals)) this.#failingVitals.add(key)
    return !hasFailed
  }

  #detach(batch: readonly Item[], work: Work, isIsolated: boolean): void {
    const { signal, onRoom, onError } = this.#events
    const finish = async () => {
      try {
        // After an error, the poll paces the retry.
        if (await this.#perform(batch, work, isIsolated)) queueMicrotask(onRoom)
      } catch (error) {
        if (!signal.aborted) onError(error)
      } finally {
        this.#background.delete(batch)
      }
    }
    this.#background.set(batch, finish())
  }

  async #postpone(key: string, error: unknown): Promise<void> {
    this.#events.onError(error, key)
    const attempts = await this.#save(key, error)
    // Whatever is wrong with the item may make this throw too.
    if (attempts > 1)
      await this.#queue.onRepeatedFailure?.(key).catch((next: unknown) => this.#events.onError(next, key))
  }

  #save(item: string, error: unknown): Promise<number> {
    const queue = this.#queue
    this.#mayHaveFailures = true
    return saveFailure(this.#context.database.system, {
      ...queue.rows,
      item,
      title: queue.title,
      error: errorMessage(error),
      delaysAlerts: queue.urgent !== undefined,
      waitMsMax: 'leaseMs' in queue ? queue.leaseMs : 0,
    })
  }

  async #succeeded(keys: readonly string[]): Promise<void> {
    for (const key of keys) this.#failingVitals.delete(key)
    if (this.#mayHaveFailures)
      await forgetFailures(this.#context.database.system, this.#queue.rows.queue, keys)
  }

  #keysOf(batch: readonly Item[]): string[] {
    return [...new Set(batch.map((item) => this.#queue.keyOf(item)))]
  }
}
