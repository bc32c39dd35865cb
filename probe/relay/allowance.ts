/**
 * Rate-limits relayed messages per customer. All customers share the account's quota, so each gets a token
 * bucket that holds an hour's worth. Times are monotonic.
 */
import { hourMs } from '../../common/durations.ts'

/** Routine tests cannot use this share, so a customer at the limit can still have a failure confirmed. */
const reservedShare = 1 / 3

export class Allowance {
  readonly #perHour: number
  /** When each bucket will be full again. */
  readonly #fullAtMs = new Map<string, number>()

  constructor(perHour: number) {
    this.#perHour = perHour
  }

  /** Returns false if the customer's allowance is used up. */
  take(customer: string, { isRoutine }: { isRoutine: boolean }, nowMs: number): boolean {
    const fullAtMs = Math.max(nowMs, this.#fullAtMs.get(customer) ?? 0) + hourMs / this.#perHour
    if (Math.floor(fullAtMs - nowMs) > hourMs * (isRoutine ? 1 - reservedShare : 1)) return false
    this.#fullAtMs.set(customer, fullAtMs)
    return true
  }
}
