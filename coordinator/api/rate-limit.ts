/** Token buckets in memory, one per name: `burst` at once, then `perSecond`. */

type Bucket = { tokens: number; atMs: number }

/** There are only as many names as keys or monitors. This is a safeguard for the day when that changes. */
const bucketsMax = 20_000

export class TokenBuckets {
  readonly #burst: number
  readonly #perSecond: number
  readonly #buckets = new Map<string, Bucket>()

  constructor(limit: { burst: number; perSecond: number }) {
    this.#burst = limit.burst
    this.#perSecond = limit.perSecond
  }

  /** Takes a token, or tells in how many seconds there will be one. `nowMs` is of a monotonic clock. */
  take(name: string, nowMs: number): { taken: true } | { taken: false; retryAfterS: number } {
    const known = this.#buckets.get(name)
    const refilled =
      known === undefined ? this.#burst : known.tokens + ((nowMs - known.atMs) / 1000) * this.#perSecond
    const tokens = Math.min(this.#burst, refilled)
    if (tokens < 1)
      return { taken: false, retryAfterS: Math.max(1, Math.ceil((1 - tokens) / this.#perSecond)) }
    // A map keeps the order of insertion, so its first bucket is the one that was used longest ago.
    this.#buckets.delete(name)
    if (this.#buckets.size >= bucketsMax) this.#buckets.delete(this.#buckets.keys().next().value ?? '')
    this.#buckets.set(name, { tokens: tokens - 1, atMs: nowMs })
    return { taken: true }
  }
}
