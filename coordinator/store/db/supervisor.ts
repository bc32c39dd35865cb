/**
 * Keeps the pools of one process usable. Every second it checks that a write succeeds, and it replaces
 * connections that have gone silent or lead to the wrong server. New connections resolve the address again,
 * so they find a new primary behind it.
 */
import { errorMessage } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { DatabaseProblem } from '../../core/operations/self-monitoring.ts'
import type { SqlPool } from './connection.ts'
import { problemOf } from './errors.ts'
import type { Listener } from './listener.ts'
import { checkWrite } from './write-check.ts'

export type Supervised = { workPools: readonly SqlPool[]; checkPool: SqlPool; listener: Listener }

const tickMs = 1_000
/** One lost connection or slow commit is no reason to abort all transactions. */
const reconnectAfterMs = 10_000
const checkMsMax = 2_000
/** How long a disk-full error is remembered, because small writes may succeed between failing ones. */
const diskFullForMs = 15_000

export class Supervisor {
  readonly #supervised: Supervised
  readonly #runtime: Runtime
  readonly #logger: Logger
  #cancelTick = () => {}
  #writing: Promise<void> | null = null
  /** Why the latest check failed or is late. */
  #checkError: unknown = null
  #uncheckedForMs = 0
  #diskFull: { error: unknown; untilMs: number } | null = null
  #isSuspended = false
  /** Identifies the server that the latest successful check reached. */
  #server: string | null = null

  constructor(supervised: Supervised, runtime: Runtime, logger: Logger) {
    this.#supervised = supervised
    this.#runtime = runtime
    this.#logger = logger
    this.#schedule()
  }

  /** Based on the latest check and on errors that the pools have seen. */
  problem(): DatabaseProblem | null {
    const error = this.#error()
    return error === null ? null : problemOf(error)
  }

  /** Checks now, or joins the check that is under way. Returns why this process cannot write, or null. */
  async check(): Promise<unknown> {
    await this.#checkWithinDeadline()
    return this.#error()
  }

  stop(): void {
    this.#cancelTick()
  }

  #error(): unknown {
    this.#takePoolErrors()
    const isFull = this.#diskFull !== null && this.#runtime.monotonicMs() < this.#diskFull.untilMs
    return this.#checkError ?? (isFull ? this.#diskFull?.error : null)
  }

  #schedule(): void {
    this.#cancelTick = this.#runtime.setTimer(tickMs, () => {
      this.#schedule()
      this.#tick()
    })
  }

  #tick(): void {
    const { workPools, checkPool, listener } = this.#supervised
    this.#uncheckedForMs += tickMs
    if (this.#uncheckedForMs >= reconnectAfterMs) {
      this.#uncheckedForMs = 0
      this.#reconnect([checkPool, listener.pool, ...workPools], this.#checkError)
    }
    const overdue = [listener.pool, ...workPools].filter((pool) => pool.advanceDeadlines(tickMs))
    this.#reconnect(overdue, 'a database statement timed out')
    void listener.refresh()
    void this.check()
  }

  #takePoolErrors(): void {
    for (const pool of this.#supervised.workPools) {
      const error = pool.takeError()
      if (error === null) continue
      if (problemOf(error) === 'disk_full')
        this.#diskFull = { error, untilMs: this.#runtime.monotonicMs() + diskFullForMs }
      // The check has reached a healthy server, but this pool has not.
      else if (this.#checkError === null) this.#reconnect([pool], error)
    }
  }

  #reconnect(pools: readonly SqlPool[], reason: unknown): void {
    if (pools.length === 0) return
    this.#logger.warn({ reason: errorMessage(reason) }, 'reconnecting to the database')
    for (const pool of pools)
      if (!this.#isSuspended || !this.#supervised.workPools.includes(pool)) pool.reconnect()
  }

  /** A write that misses the deadline keeps running, and no second one is queued behind it. */
  #checkWithinDeadline(): Promise<void> {
    this.#writing ??= this.#write().finally(() => {
      this.#writing = null
    })
    const { promise, resolve } = Promise.withResolvers<void>()
    const cancel = this.#runtime.setTimer(checkMsMax, () => {
      this.#checkError ??= new Error(`no answer within ${checkMsMax / 1000} s`)
      resolve()
    })
    void this.#writing.then(resolve)
    return promise.finally(cancel)
  }

  async #write(): Promise<void> {
    const { workPools, checkPool, listener } = this.#supervised
    const former = this.#server
    try {
      this.#server = await checkWrite(checkPool)
    } catch (error) {
      this.#checkError = error
      if (problemOf(error) !== 'wrong_session' || this.#isSuspended) return
      // Single statements do not verify their session, so none may run until a new session has been verified.
      this.#isSuspended = true
      this.#logger.error(errorMessage(error))
      for (const pool of workPools) pool.disconnect()
      return
    }
    this.#checkError = null
    this.#uncheckedForMs = 0
    // The other pools may still be connected to the former primary, where they would hang or miss NOTIFYs.
    if (former !== null && former !== this.#server)
      this.#reconnect([listener.pool, ...workPools], 'the primary has changed or was restarted')
    if (this.#isSuspended) for (const pool of workPools) pool.reconnect()
    this.#isSuspended = false
  }
}
