/** Tracks progress in a mailbox: the last UID read, and which messages to retry or purge. Pure. */

/** After this many failures to record a message it is left in place, or it would be fetched forever. */
export const triesMax = 5
/** The maximum number of messages per round. The rest follow in the next round. */
export const batchMax = 100
/** If a server keeps refusing to purge, only this many messages are remembered. The rest stay there. */
const purgeMax = 1000

export class ImapCursor {
  #uidValidity: bigint | undefined
  #lastUid = 0
  readonly #failures = new Map<number, number>()
  readonly #toPurge = new Set<number>()
  /** The rest of the present sweep, and what earlier sweeps have found not to be ours. */
  #revisits = new Set<number>()
  #foreign = new Set<number>()

  /**
   * Call whenever the mailbox is selected. Returns true if UIDVALIDITY has changed. The UIDs then refer to
   * other messages (RFC 9051 §2.3.1.1), so all state is discarded, most importantly the purge list.
   */
  opened(uidValidity: bigint): boolean {
    const changed = this.#uidValidity !== undefined && this.#uidValidity !== uidValidity
    this.#uidValidity = uidValidity
    if (changed) {
      this.#lastUid = 0
      this.#failures.clear()
      this.#toPurge.clear()
      this.#revisits.clear()
      this.#foreign.clear()
    }
    return changed
  }

  /** The highest UID read, or 0 before the first message. */
  get lastUid(): number {
    return this.#lastUid
  }

  /** The UIDs to fetch: earlier failures first, then the new ones among `found` in order, then a sweep's. */
  pick(found: readonly number[]): number[] {
    // `n:*` includes the last message even if its UID is below n (RFC 9051 §9, seq-range).
    const fresh = [...new Set(found)].filter((uid) => uid > this.#lastUid).sort((a, b) => a - b)
    for (const uid of fresh) this.#revisits.delete(uid)
    return [...this.#failures.keys(), ...fresh, ...this.#revisits.values().take(batchMax)].slice(0, batchMax)
  }

  /** Reads these messages again, whatever their age. */
  sweep(found: readonly number[]): void {
    const uids = new Set(found)
    this.#foreign = this.#foreign.intersection(uids)
    this.#revisits = uids.difference(this.#foreign).difference(this.#toPurge)
  }

  get isSweeping(): boolean {
    return this.#revisits.size > 0
  }

  notOurs(uid: number): void {
    if (this.#revisits.has(uid)) this.#foreign.add(uid)
    this.passed(uid)
  }

  recorded(uid: number): void {
    this.passed(uid)
    if (this.#toPurge.size < purgeMax) this.#toPurge.add(uid)
  }

  /** Only a sweep reads this message again. */
  passed(uid: number): void {
    this.#failures.delete(uid)
    if (!this.#revisits.delete(uid)) this.#lastUid = Math.max(this.#lastUid, uid)
  }

  /** Returns true if the message will not be retried. */
  failed(uid: number): boolean {
    const tries = (this.#failures.get(uid) ?? 0) + 1
    this.passed(uid)
    if (tries >= triesMax) return true
    this.#failures.set(uid, tries)
    return false
  }

  /** At most one batch of the messages that were recorded as ours. */
  purgeable(): number[] {
    return [...this.#toPurge].slice(0, batchMax)
  }

  purged(uids: readonly number[]): void {
    for (const uid of uids) this.#toPurge.delete(uid)
  }
}
