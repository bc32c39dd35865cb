/**
 * How many messages each customer may have relayed. The account's quota is shared by all of them, so each
 * gets a token bucket that holds an hour's worth. Times are monotonic.
 */
import { hourMs } from '../../common/durations.ts'

/** Routine tests leave this share, so that a failure can still be confirmed by a customer at the limit. */
const reservedShare = 1 / 3

export class Allowance {
  readonly #perHour: number
  /** When each bucket will be full again. */
  readonly #fullAtMs = new Map<string, number>()

  constructor(perHour: number) {
    this.#perHour = perHour
  }

  /** False if the customer has no message left. */
  take(customer: string, { isRoutine }: { isRoutine: boolean }, nowMs: number): boolean {
    const fullAtMs = Math.max(nowMs, this.#fullAtMs.get(customer) ?? 0) + hourMs / this.#perHour
    if (Math.floor(fullAtMs - nowMs) > hourMs * (isRoutine ? 1 - reservedShare : 1)) return false
    this.#fullAtMs.set(customer, fullAtMs)
    return true
  }
}
