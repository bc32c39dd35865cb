/** In-memory token buckets, one per name. Each holds `burst` tokens and refills at `perSecond`. */

type Bucket = { tokens: number; atMs: number }

/** A safeguard against unbounded memory use. */
const bucketsMax = 20_000

export class TokenBuckets {
  readonly #burst: number
  readonly #perSecond: number
  readonly #buckets = new Map<string, Bucket>()

  constructor(limit: { burst: number; perSecond: number }) {
    this.#burst = limit.burst
    this.#perSecond = limit.perSecond
  }

  /** Takes a token, or returns the seconds until one is available. `nowMs` comes from a monotonic clock. */
  take(name: string, nowMs: number): { taken: true } | { taken: false; retryAfterS: number } {
    const known = this.#buckets.get(name)
    const refilled =
      known === undefined ? this.#burst : known.tokens + ((nowMs - known.atMs) / 1000) * this.#perSecond
    const tokens = Math.min(this.#burst, refilled)
    if (tokens < 1)
      return { taken: false, retryAfterS: Math.max(1, Math.ceil((1 - tokens) / this.#perSecond)) }
    // A Map keeps insertion order, so its first bucket is the least recently used.
    this.#buckets.delete(name)
    if (this.#buckets.size >= bucketsMax) this.#buckets.delete(this.#buckets.keys().next().value ?? '')
    this.#buckets.set(name, { tokens: tokens - 1, atMs: nowMs })
    return { taken: true }
  }
}
