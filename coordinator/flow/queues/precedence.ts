/**
 * Lets the steps before and after evaluation go first while they are behind. Each wait is limited, so that
 * evaluation keeps a part of the time however long that lasts.
 */
import { resultsPerBatchMax } from '../../../common/limits.ts'
import { type Runtime, sleep } from '../../../common/runtime.ts'

export const forResultsMs = 400
export const forAlertsMs = 2_000
/** A shorter backlog of alerts is over sooner if the outage is confirmed first, and is alerted in one go. */
export const alertLateMs = 30_000

export class Precedence {
  readonly #runtime: Runtime
  #resultsUntilMs = Number.NEGATIVE_INFINITY
  #alertsUntilMs = Number.NEGATIVE_INFINITY

  constructor(runtime: Runtime) {
    this.#runtime = runtime
  }

  get areAlertsLate(): boolean {
    return this.#runtime.monotonicMs() < this.#alertsUntilMs
  }

  /** A probe reports in order, so while its batches are full, no customer's result can overtake another's. */
  noteBatch(results: number): void {
    if (results >= resultsPerBatchMax) this.#resultsUntilMs = this.#runtime.monotonicMs() + forResultsMs
  }

  /** One customer's first alert matters more than another's further confirmations. */
  noteFirstAlert(waitedMs: number): void {
    if (waitedMs >= alertLateMs) this.#alertsUntilMs = this.#runtime.monotonicMs() + forAlertsMs
  }

  async giveWay(): Promise<void> {
    const waitMs = Math.max(this.#resultsUntilMs, this.#alertsUntilMs) - this.#runtime.monotonicMs()
    if (waitMs > 0) await sleep(this.#runtime, waitMs)
  }
}
