/**
 * Fair ordering for a queue of due rows that all customers share.
 *
 * Work is claimed oldest first. A customer that has used its share of a round is skipped until the others
 * have had theirs, so no customer waits behind a whole backlog and no worker is idle. A round is one pass
 * along the index of due times. Each coordinator keeps its own counts.
 */

type Clock = { monotonicMs(): number }

/**
 * What is left of a round: work due from `fromMs` on, except that of the `skipped` customers. With
 * `ageMsMax`, only what has become due within that time.
 */
export type Scope = { fromMs: number; skipped: readonly string[]; ageMsMax: number | null }

/** A round ends after this many shares without a further skip, so that a backlog is never starved. */
const sharesPerRoundMax = 10
/** Skipping a backlog scans all of it. For this multiple of the scan time, only new work can overtake it. */
const restFactor = 10
const restMsMax = 10_000
/** Work becomes visible only when its transaction commits, which is after its due time. */
const commitMsMax = 1_000

export class Turns {
  readonly #share: number
  readonly #clock: Clock
  readonly #served = new Map<string, number>()
  readonly #skipped = new Set<string>()
  #fromMs = 0
  #servedSinceSkip = 0
  #longestSearchMs = 0
  #passedMs = 0
  #restUntilMs = Number.NEGATIVE_INFINITY

  /** `share`: how many rows a customer gets in a round. */
  constructor(share: number, clock: Clock) {
    this.#share = share
    this.#clock = clock
  }

  /** `find` locks the oldest due rows within the scope, or in the whole queue if the scope is null. */
  async claim<Row extends { customer_id: string | null }>(
    find: (scope: Scope | null) => PromiseLike<Row[]>,
    dueMsOf: (row: Row) => number,
  ): Promise<Row[]> {
    let rows: Row[] = []
    if (this.#skipped.size > 0) {
      const startedMs = this.#clock.monotonicMs()
      const ageMsMax = startedMs < this.#restUntilMs ? startedMs - this.#passedMs + commitMsMax : null
      rows = await find({ fromMs: this.#fromMs, skipped: [...this.#skipped], ageMsMax })
      if (ageMsMax === null)
        this.#longestSearchMs = Math.max(this.#longestSearchMs, this.#clock.monotonicMs() - startedMs)
      if (rows.length === 0) {
        this.#passedMs = startedMs
        this.#endRound()
      }
    }
    if (rows.length === 0) rows = await find(null)
    for (const row of rows) if (row.customer_id !== null) this.#count(row.customer_id, dueMsOf(row))
    if (rows.length === 0 || this.#servedSinceSkip >= sharesPerRoundMax * this.#share) this.#endRound()
    return rows
  }

  #count(customerId: string, dueMs: number): void {
    const served = (this.#served.get(customerId) ?? 0) + 1
    this.#served.set(customerId, served)
    this.#fromMs = dueMs
    if (this.#skipped.size > 0) this.#servedSinceSkip += 1
    if (served < this.#share) return
    this.#skipped.add(customerId)
    this.#servedSinceSkip = 0
  }

  #endRound(): void {
    const restMs = Math.min(restFactor * this.#longestSearchMs, restMsMax)
    this.#restUntilMs = Math.max(this.#restUntilMs, this.#clock.monotonicMs() + restMs)
    this.#served.clear()
    this.#skipped.clear()
    this.#servedSinceSkip = 0
    this.#longestSearchMs = 0
  }
}
