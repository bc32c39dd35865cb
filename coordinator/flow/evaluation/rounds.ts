/**
 * Forms batches from the due monitors. In a round, every customer with due work gets a turn. Confirmations in
 * progress can lead to an alert at once, so they have their own rounds, and fill most of a batch.
 */

import type { OfMonitor } from '../../store/db/batch.ts'
import type { Sql } from '../../store/db/connection.ts'
import { listRound, markRequested } from '../../store/evaluation/evaluation-queue.ts'

/** Large enough to amortize the statements, and small enough to hold locks and the thread only briefly. */
export const monitorsAtOnce = 100
/** A batch keeps this many places for other monitors, so that first failures and recoveries never starve. */
export const othersMin = 20

export class EvaluationRounds {
  #confirming: OfMonitor[] = []
  #others: OfMonitor[] = []
  #refilling: Promise<void> | null = null

  /** Begins a new round wherever the last one is used up. Concurrent callers share it. */
  refill(sql: Sql): Promise<void> {
    this.#refilling ??= this.#list(sql).finally(() => {
      this.#refilling = null
    })
    return this.#refilling
  }

  get isEmpty(): boolean {
    return this.#confirming.length + this.#others.length === 0
  }

  /** A monitor may have been evaluated since it was listed. */
  take(): OfMonitor[] {
    const confirming = this.#confirming.splice(0, monitorsAtOnce - Math.min(othersMin, this.#others.length))
    return [...confirming, ...this.#others.splice(0, monitorsAtOnce - confirming.length)]
  }

  async #list(sql: Sql): Promise<void> {
    await markRequested(sql)
    if (this.#confirming.length === 0) this.#confirming = [...(await listRound(sql, true))]
    if (this.#others.length === 0) this.#others = [...(await listRound(sql, false))]
  }
}
